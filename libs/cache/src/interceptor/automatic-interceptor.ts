import type { CallHandler, ExecutionContext, NestInterceptor } from '@nestjs/common';
import type { Observable } from 'rxjs';

/**
 * The class that the automatic binding adds to the interceptors of a route. That metadata is shared by all applications
 * of the process, but each application resolves the class in its own container. An application that follows a database
 * registers its `CacheInterceptor` under this class. Any other application gets this implementation, which does nothing.
 */
export class AutomaticInterceptor implements NestInterceptor {
  intercept(_context: ExecutionContext, next: CallHandler): Observable<unknown> {
    return next.handle();
  }
}
