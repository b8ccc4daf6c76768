import { type CallHandler, type ExecutionContext, Injectable, type NestInterceptor } from '@nestjs/common';
import type { ProductAnswer } from '@toystore/contracts';
import { matchesEtag } from '@toystore/service/pages';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { map, type Observable } from 'rxjs';
import type { TaggedProduct } from './products.service.js';

/** Sends a product's `ETag`, and responds with 304 if the client already has that version. */
@Injectable()
export class ProductTagInterceptor implements NestInterceptor<TaggedProduct, ProductAnswer | undefined> {
  intercept(context: ExecutionContext, next: CallHandler<TaggedProduct>): Observable<ProductAnswer | undefined> {
    const [request, reply] = context.getArgs<[FastifyRequest, FastifyReply]>();
    return next.handle().pipe(
      map(({ etag, body }) => {
        void reply.header('etag', etag);
        if (!matchesEtag(request.headers['if-none-match'], etag)) return body;
        void reply.code(304);
        return undefined;
      }),
    );
  }
}
