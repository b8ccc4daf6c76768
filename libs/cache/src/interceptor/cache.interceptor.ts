import { Inject, Injectable, type CallHandler, type ExecutionContext, type NestInterceptor } from '@nestjs/common';
import { ApplicationConfig, HttpAdapterHost, ModulesContainer, Reflector } from '@nestjs/core';
import type { Observable } from 'rxjs';

import { cacheInterceptorMark, RouteSurvey } from './route-survey.js';
import { CoherentCache } from '../serving/coherent-cache.service.js';
import { cachedMetadata, type CachedOptions } from './cached.decorator.js';
import { currentCall, RouteCall } from './route-call.js';

/**
 * Lets {@link Cached} methods use the {@link CoherentCache} for GET and HEAD requests, and does not affect other
 * routes. A hit skips only the method. Guards, interceptors, pipes and serializers run for every request, so bind it
 * anywhere: to a handler, to a controller or globally. It is safe to bind it more than once. If the bindings belong to
 * different caches, the one closest to the handler serves the route. A cache that follows a database binds it
 * automatically.
 *
 * The interceptor adds these headers, and leaves `ETag` and 304 to the framework:
 *
 * - `Age`: the seconds since the entry was loaded, only on responses from the cache. It is left out if the
 *   application sets `max-age`, `s-maxage` or `Expires`, so that clients can reuse a hit for that whole time.
 * - `Cache-Control`: `no-cache`, unless the application has already set that header or `Expires`. A private route
 *   sends `private, no-cache`, unless the application's value has `private` or `no-store`. An outer interceptor can
 *   replace it.
 * - `Cache-Status` (RFC 9211): how the request was served.
 * - `Cache-Groups` (RFC 9875): the entry's groups, only with the option `groupsHeader`.
 *
 * An exception is never cached. A result is neither stored nor shared in these cases:
 *
 * - The method or a step after this interceptor sets a cookie, changes `request.session`, or sets `Cache-Control` to
 *   `no-store`, or to `private` on a route that is not private. `@Header('Cache-Control', ...)` counts too.
 * - `Vary` is `*`, or adds a well-known or ignored header to the route's key for the first time.
 * - A later step throws, or the request ends before the method returns.
 * - The method changes the status, or a header that {@link CachedOptions.storeHeaders} does not list.
 * - The method leaves a value for other code. The cache inspects the request, `res.locals`, the arguments from custom
 *   decorators, the string keys of nestjs-cls, and the store of an `AsyncLocalStorage` that is a provider. It also
 *   compares the contents of a plain object, an array, a `Set` or a `Map` with string keys in them, but nothing deeper.
 *   If an interceptor follows this one, it compares the public fields of a class's instance too, unless that is an
 *   `EventEmitter`. It sees no private field, and none whose name starts with `_`. In a store that is provided or that
 *   the method fetches, it also compares the plain data that {@link Cached} describes, at any depth.
 *   It logs a warning that names the value. If no response depends on the value, list it in
 *   {@link CachedOptions.ignoreLocals}. The cache reads through proxies, so their traps are called. It ignores a string
 *   that differs at each read, such as a span's ID.
 * - The method returns an observable that does not complete immediately after one value, or an empty result for HEAD.
 *
 * Requests that were waiting for such a result each call the method themselves. Such a call is not a load, so
 * `fillTimeoutMs` does not limit it.
 *
 * The waiting requests also call the method if its error belongs to the request that called it. That applies to a 4xx
 * other than 404 and 410, and to any error after the method has set a status or a header, or after its client has
 * disconnected. A waiting request whose own client has disconnected fails with a 503 instead, which reveals nothing of
 * that error. Exception filters and interceptors receive that 503.
 *
 * A request with a body bypasses the cache. Each language that nestjs-i18n resolves has its own entries.
 *
 * The `Cache-Control` header of a request is ignored, because a reload would return nothing newer than the entry. If
 * another service owns the data, a client can require a newer version with the `Min-Version` header.
 *
 * @example
 * ```ts
 * app.useGlobalInterceptors(app.get(CacheInterceptor));
 * ```
 */
@Injectable()
export class CacheInterceptor implements NestInterceptor {
  // These are properties, so that a subclass with its own constructor receives them too.
  @Inject(ModulesContainer) private readonly nestModules!: ModulesContainer;
  @Inject(ApplicationConfig) private readonly nestApplication!: ApplicationConfig;

  /** @internal */
  constructor(
    readonly cache: CoherentCache,
    private readonly adapterHost: HttpAdapterHost,
    private readonly reflector: Reflector,
  ) {}

  /** @internal */
  get [cacheInterceptorMark](): true {
    return true;
  }

  intercept(context: ExecutionContext, next: CallHandler): Observable<unknown> {
    const handler = context.getHandler();
    const options = this.reflector.get<CachedOptions | undefined>(cachedMetadata, handler);
    if (options === undefined || context.getType() !== 'http') return next.handle();
    const outer = currentCall();
    if (outer?.context === context && outer.runtime === this.cache.runtime) return next.handle();
    if (this.nestModules === undefined)
      throw new TypeError(
        'Nest must create CacheInterceptor. Replace new CacheInterceptor(…) with app.get(CacheInterceptor)',
      );
    const route = RouteSurvey.of(this.nestModules, this.nestApplication).routeOf(options, context.getClass(), handler);
    return new RouteCall(this.cache, route, context, this.adapterHost.httpAdapter).run(next);
  }
}
