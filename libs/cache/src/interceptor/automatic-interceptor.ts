import type { CallHandler, ExecutionContext, NestInterceptor } from '@nestjs/common';
import type { Observable } from 'rxjs';

/**
 * The placeholder that `AutomaticBinding` adds to a route's interceptor metadata. All applications of the process share
 * that metadata, but each resolves the class in its own container. An application with the `database` option registers
 * its `CacheInterceptor` under this class. Any other application gets this implementation, which does nothing.
 */
export class AutomaticInterceptor implements NestInterceptor {
  intercept(_context: ExecutionContext, next: CallHandler): Observable<unknown> {
    return next.handle();
  }
}

/** The lookup that each request has postponed until it has passed its route's interceptors. */
export const postponedLookUps = new WeakMap<ExecutionContext, (handler: CallHandler) => Observable<unknown>>();

/** `AutomaticBinding` adds this after the interceptors of a public route. It does nothing in other applications. */
export const innermostInterceptor: NestInterceptor = {
  intercept(context: ExecutionContext, next: CallHandler): Observable<unknown> {
    const lookUp = postponedLookUps.get(context);
    // An interceptor that retries wants a new result.
    postponedLookUps.delete(context);
    return lookUp === undefined ? next.handle() : lookUp(next);
  },
};
