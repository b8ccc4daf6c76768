import { type CallHandler, type ExecutionContext, Injectable, type NestInterceptor } from '@nestjs/common';
import { orderRoutes } from '@toystore/contracts';
import { FaultBoard } from '@toystore/service';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { type Observable, tap } from 'rxjs';

/** Lets a test kill the process just before (`before-reply`) or after (`after-reply`) it responds to a placed order. */
@Injectable()
export class ReplyKillPoints implements NestInterceptor {
  constructor(private readonly board: FaultBoard) {}

  intercept(context: ExecutionContext, next: CallHandler<unknown>): Observable<unknown> {
    const http = context.switchToHttp();
    const { method, url } = http.getRequest<FastifyRequest>();
    if (method !== 'POST' || url !== orderRoutes.orders) return next.handle();
    return next.handle().pipe(
      // Only placed orders reach this operator, because rejections are thrown.
      tap((response) => {
        const what = JSON.stringify(response);
        this.board.pass('before-reply', `the response to ${what} was not sent`);
        const reply = http.getResponse<FastifyReply>();
        reply.raw.once('finish', () => this.board.pass('after-reply', `the response to ${what} was sent`));
      }),
    );
  }
}
