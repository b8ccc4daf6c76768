import { type CallHandler, type ExecutionContext, Injectable, type NestInterceptor } from '@nestjs/common';
import { orderRoutes } from '@toystore/contracts';
import { FaultBoard, type StreamedRoutes } from '@toystore/service';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { type Observable, tap } from 'rxjs';
import { placeOrderRoute } from '../place-order.controller.js';

/** The same points around the answer that goes over a stream. */
export function withReplyKillPoints(real: StreamedRoutes, board: FaultBoard): StreamedRoutes {
  const place = real[placeOrderRoute];
  if (place === undefined) return real;
  return {
    ...real,
    [placeOrderRoute]: async (call) => {
      const answer = await place(call);
      const what = JSON.stringify(answer);
      board.pass('before-reply', `${what} is not answered`);
      // What is said in this turn leaves the process before the next one.
      setTimeout(() => board.pass('after-reply', `${what} was answered`), 1);
      return answer;
    },
  };
}

/** The points `before-reply` and `after-reply`, around the answer to an order that was placed. */
@Injectable()
export class ReplyKillPoints implements NestInterceptor {
  constructor(private readonly board: FaultBoard) {}

  intercept(context: ExecutionContext, next: CallHandler<unknown>): Observable<unknown> {
    const http = context.switchToHttp();
    const { method, url } = http.getRequest<FastifyRequest>();
    if (method !== 'POST' || url !== orderRoutes.orders) return next.handle();
    return next.handle().pipe(
      // Only a success comes through here: refusals are thrown.
      tap((answer) => {
        const what = JSON.stringify(answer);
        this.board.pass('before-reply', `${what} is not answered`);
        const reply = http.getResponse<FastifyReply>();
        reply.raw.once('finish', () => this.board.pass('after-reply', `${what} was answered`));
      }),
    );
  }
}
