import {
  type ArgumentsHost,
  type CanActivate,
  Catch,
  type ExceptionFilter,
  type MiddlewareConsumer,
  Module,
  type NestInterceptor,
  type NestModule,
  type PipeTransform,
  type Type,
} from '@nestjs/common';
import { APP_FILTER, APP_GUARD, APP_INTERCEPTOR, APP_PIPE } from '@nestjs/core';

class DeniedError extends Error {}

@Catch(DeniedError)
class DeniedFilter implements ExceptionFilter {
  constructor(private readonly seen: string[]) {}

  catch(_error: DeniedError, host: ArgumentsHost): void {
    this.seen.push('filter');
    host.switchToHttp().getResponse<{ status(code: number): { send(body: object): void } }>().status(418).send({});
  }
}

/** A Nest middleware, guard, interceptor, pipe and filter that record their calls, so tests can check that they run. */
export class PipelineProbe {
  /** The names of the components that ran, such as `guard` and `pipe`, in the order in which they ran. */
  readonly seen: string[] = [];
  /** While true, the guard throws, and the filter responds with 418. */
  denies = false;

  readonly guard: CanActivate = {
    canActivate: () => {
      this.seen.push('guard');
      if (this.denies) throw new DeniedError();
      return true;
    },
  };

  readonly interceptor: NestInterceptor = {
    intercept: (_context, next) => {
      this.seen.push('interceptor');
      return next.handle();
    },
  };

  readonly pipe: PipeTransform = {
    transform: (value: unknown, { type }) => {
      if (type === 'body') this.seen.push('pipe');
      return value;
    },
  };

  readonly filter: ExceptionFilter = new DeniedFilter(this.seen);

  /** Returns a root module that adds the recording middleware, guard, interceptor, pipe and filter to `application`. */
  around(application: Type): Type {
    const { seen } = this;
    @Module({
      imports: [application],
      providers: [
        { provide: APP_GUARD, useValue: this.guard },
        { provide: APP_INTERCEPTOR, useValue: this.interceptor },
        { provide: APP_PIPE, useValue: this.pipe },
        { provide: APP_FILTER, useValue: this.filter },
      ],
    })
    class ProbedModule implements NestModule {
      configure(consumer: MiddlewareConsumer): void {
        const middleware = (_request: unknown, _response: unknown, next: () => void): void => {
          seen.push('middleware');
          next();
        };
        consumer.apply(middleware).forRoutes('{*path}');
      }
    }
    return ProbedModule;
  }
}
