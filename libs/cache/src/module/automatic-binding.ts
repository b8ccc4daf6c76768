import { Injectable, Logger } from '@nestjs/common';
import { INTERCEPTORS_METADATA } from '@nestjs/common/constants.js';
import { HttpAdapterHost, Reflector } from '@nestjs/core';

import { bound } from '../fast-path/route-guards.js';
import { RouteSurvey, type CachedRoute } from '../fast-path/route-survey.js';
import { AutomaticInterceptor, innermostInterceptor } from '../interceptor/automatic-interceptor.js';
import { CacheInterceptor } from '../interceptor/cache.interceptor.js';
import { cachedMetadata } from '../interceptor/cached.decorator.js';
import { isWrapped } from '../interceptor/route-identity.js';
import { CoherentCache } from '../serving/coherent-cache.service.js';

/** Lets `@Cached()` work without `@UseInterceptors(CacheInterceptor)` when the cache has the `database` option. */
@Injectable()
export class AutomaticBinding {
  constructor(
    private readonly cache: CoherentCache,
    private readonly survey: RouteSurvey,
    private readonly adapterHost: HttpAdapterHost,
    private readonly reflector: Reflector,
  ) {}

  /**
   * Adds the cache interceptor to each `@Cached` route, after the global interceptors and before all others. A global
   * binding would make every route run Nest's interceptor chain. Call this before Nest registers the routes.
   */
  bind(): void {
    const { cache, survey } = this;
    if (cache.runtime.database === undefined) return;
    const routes = survey.cachedRoutes().filter(({ caches }) => caches.length === 0);
    const interceptor = new CacheInterceptor(cache, this.adapterHost, this.reflector);
    interceptor.onlyRoutes = new Set(routes.map(({ options }) => options));
    for (const route of routes) {
      route.host?.addInjectable({ provide: AutomaticInterceptor, useValue: interceptor }, 'interceptor');
      for (const handler of handlersOf(route)) prependInterceptor(route.controller, handler);
      const others = survey.ownInterceptorsOf(route);
      if (others.length === 0 || isWrapped(route)) continue;
      if (route.options.public === true) this.lookUpAfter(others, route);
      else
        new Logger('CoherentCache').log(
          `${route.name} is cached with the output of these interceptors, which do not run on a hit: ${others.join(', ')}. To run an interceptor on hits too, list CacheInterceptor after it in @UseInterceptors`,
        );
    }
  }

  /**
   * Lets the route's interceptors run on hits, because all users share its entry, and an interceptor may hide fields
   * from some of them. The cache also stays first, so that it notices their calls of `dependsOn`.
   */
  private lookUpAfter(interceptors: readonly string[], route: CachedRoute): void {
    const { name, options, controller } = route;
    const { routesBehindInterceptors, advice } = this.cache.runtime;
    for (const handler of handlersOf(route)) {
      const others = bound(INTERCEPTORS_METADATA, handler).filter((step) => step !== innermostInterceptor);
      Reflect.defineMetadata(INTERCEPTORS_METADATA, [...others, innermostInterceptor], handler);
    }
    routesBehindInterceptors.set(options, [...(routesBehindInterceptors.get(options) ?? []), controller]);
    advice.interceptorsRunOnHits(options, name, interceptors);
  }
}

/**
 * Returns the functions from which Nest may read the route's metadata. It takes the method from the instance, whose
 * proxy may return a wrapper with a copy of the metadata from the time at which the method was first read. A
 * wrapper that is the instance's own property is left unbound, because it may check the caller and a hit would skip it.
 */
function handlersOf({ host, controller, handler, methodName, options }: CachedRoute): ReadonlySet<object> {
  const instance = Object(host?.controllers.get(controller as never)?.instance) as object;
  const used: unknown = Object.hasOwn(instance, methodName) ? undefined : Reflect.get(instance, methodName);
  const isCopy = typeof used === 'function' && Reflect.getMetadata(cachedMetadata, used) === options;
  return new Set(isCopy ? [handler, used] : [handler]);
}

/** Makes the cache the route's first interceptor. Nest runs a controller's interceptors before its handlers' own. */
function prependInterceptor(controller: object, handler: object): void {
  const target = bound(INTERCEPTORS_METADATA, controller).length > 0 ? controller : handler;
  const others = bound(INTERCEPTORS_METADATA, target).filter((step) => step !== AutomaticInterceptor);
  Reflect.defineMetadata(INTERCEPTORS_METADATA, [AutomaticInterceptor, ...others], target);
}
