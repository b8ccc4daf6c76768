import { type INestApplicationContext, Injectable, Logger, type OnApplicationBootstrap } from '@nestjs/common';
import { HttpAdapterHost, ModuleRef } from '@nestjs/core';
import { CoherentCache, createRawFastPath, FastPathRefusedError, UnknownFastRouteError } from '@quorumkit/cache';
import { productPath } from '@toystore/contracts';
import { productKeyInPath } from '@toystore/domain/products';
import { type FastPath, JsonLogger, RequestLog, ServiceAdapter } from '@toystore/service';

/**
 * Serves cached products before Nest sees the request, provided that no application code is bypassed. As soon as the
 * route has a guard or another interceptor, or the application has middleware, every request goes through Nest instead.
 */
@Injectable()
export class HitPath implements OnApplicationBootstrap {
  private readonly logger = new Logger(HitPath.name);

  constructor(
    private readonly cache: CoherentCache,
    private readonly adapterHost: HttpAdapterHost,
    private readonly moduleRef: ModuleRef,
    private readonly jsonLogger: JsonLogger,
  ) {}

  onApplicationBootstrap(): void {
    const adapter = this.adapterHost.httpAdapter;
    // When Fastify is ready, every guard, interceptor, middleware and hook that will ever run is known.
    if (adapter instanceof ServiceAdapter) adapter.getInstance().addHook('onReady', async () => this.install(adapter));
  }

  private install(adapter: ServiceAdapter): void {
    if (adapter.hasMiddleware) return this.leaveToNest('the application has middleware or a Fastify hook');
    try {
      adapter.useFastPath(this.createFastPath());
    } catch (error) {
      if (error instanceof FastPathRefusedError)
        this.leaveToNest(
          `${error.route} has ${error.skipped.map(({ kind, name }) => `the ${kind} ${name}`).join(', ')}`,
        );
      else if (error instanceof UnknownFastRouteError) this.leaveToNest(`the route is not below ${error.prefix}`);
      else throw error;
    }
  }

  private leaveToNest(reason: string): void {
    this.logger.log(`Cached products are served through Nest instead of the fast path, because ${reason}.`);
  }

  /**
   * @throws FastPathRefusedError if the product route has a step, such as a guard, that the fast path would skip, or
   * UnknownFastRouteError if no cached route matches the product path.
   */
  private createFastPath(): FastPath {
    const log = new RequestLog(this.jsonLogger, 'info');
    // The fast path uses the application only to look up a provider, so a ModuleRef can replace it.
    const before = this.moduleRef as unknown as INestApplicationContext;
    const route = { prefix: productPath(''), key: productKeyInPath, public: true, before };
    if (!log.isEnabled) return createRawFastPath(this.cache, route);
    // A cache hit is served and logged synchronously, so all requests can share this variable.
    let startedAt = 0;
    const serve = createRawFastPath(this.cache, {
      ...route,
      answered: (request, _response, { status, cacheStatus }) =>
        log.record(request, status, performance.now() - startedAt, { cache: cacheStatus }),
    });
    return (request, response) => {
      startedAt = performance.now();
      return serve(request, response);
    };
  }
}
