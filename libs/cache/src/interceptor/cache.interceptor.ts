import {
  Inject,
  Injectable,
  Optional,
  type CallHandler,
  type ExecutionContext,
  type NestInterceptor,
} from '@nestjs/common';
import { ApplicationConfig, HttpAdapterHost, Reflector } from '@nestjs/core';
import { from, mergeMap, of, type Observable } from 'rxjs';

import { CoherentCache } from '../serving/coherent-cache.service.js';
import { INSPECTED_APPLICATION, type InspectedApplication } from '../serving/inspected-application.js';
import { cachedMetadata, type CachedOptions } from './cached.decorator.js';
import { LanguageResolver } from '../integrations/nestjs-i18n.js';
import { isWrapped } from './route-identity.js';
import { RouteRequest, type InterceptedCall, type ServeInside } from './route-request.js';

/**
 * Serves GET and HEAD requests for {@link Cached} routes from the {@link CoherentCache}. It runs after the guards, and
 * does not affect other routes. Bind it to a handler, to a controller or globally. It is safe to bind it more than
 * once. If the bindings belong to different caches, the one closest to the handler serves the route. A cache that
 * follows a database binds it automatically, before the interceptors of the controller and the handler. On a route with
 * `public: true`, the automatic binding comes after them, so that they run on hits too.
 *
 * A hit repeats the body, the status, the headers and the redirect that the handler and the interceptors after this one
 * produced. Bodies such as `null`, `''`, dates and buffers are sent exactly as they would be without the cache. A hit
 * is always the complete response, even if the request has a `Range` header.
 *
 * The interceptor adds these headers:
 *
 * - `Age`: the seconds since the entry was loaded, only on responses from the cache. It is left out if the
 *   application sets `max-age`, `s-maxage` or `Expires`, so that clients can reuse a hit for that whole time.
 * - `Cache-Control`: `no-cache`, unless the application has already set that header or `Expires`. A private route
 *   sends `private, no-cache`, unless the application's value has `private` or `no-store`. An outer interceptor can
 *   replace it.
 * - `Cache-Status` (RFC 9211): how the request was served.
 * - `Cache-Groups` (RFC 9875): the entry's groups, only with the option `groupsHeader`.
 *
 * If nothing else can change the body, the interceptor also sends an `ETag`. That is the handler's own, or else a strong
 * one of the form `"epoch.sequence-digest"`, whose digest covers the content and the variant. The interceptor responds
 * with 304 if `If-None-Match` matches and the response would have been a 2xx. That header may be a list or `*`, and the
 * comparison is weak.
 *
 * It leaves `ETag` and 304 to the framework if a middleware or `@Header` has set an `ETag`, or if the route has any of
 * the following:
 *
 * - An interceptor before this one, a subclass of this one, a wrapper above `@Cached`, `@Render` or `@Redirect`.
 * - Middleware that replaces a method that sends the body, as `compression` does, or an adapter with its own `reply`.
 * - An adapter other than Express and Fastify, such as `NodeAdapter`, which has no `ETag` of its own.
 * - On Express, the setting `json replacer`, `json spaces` or `json escape`.
 * - On Fastify, a `preSerialization` or `onSend` hook, a response schema or a custom serializer.
 *
 * On Fastify, register `@fastify/etag` to give those routes an `ETag`.
 *
 * An exception from the handler is never cached. Neither is a response that has any of the following:
 *
 * - A cookie that the handler set, or a change to `request.session`.
 * - A header that may belong to one caller, unless {@link CachedOptions.storeHeaders} lists it.
 * - `Cache-Control: no-store`, or `Cache-Control: private` on a route that is not private.
 * - `Vary: *`, or a `Vary` header that adds a well-known or ignored header to the route's key for the first time.
 * - The status 206, 304 or 5xx, or a 4xx status other than 404 and 410.
 * - Values that the handler left for a template or other code that receives the result after this interceptor. The cache
 *   inspects the request, `res.locals`, the string keys of nestjs-cls, the store of an `AsyncLocalStorage` that is a
 *   provider, and the properties of request-scoped providers that an interceptor injects. In `res.locals`, a store or a
 *   provider, it also compares the contents of a plain object, an array, a `Set` or a `Map` with string keys, but nothing
 *   deeper. It logs a warning that names the value. If no response depends on the value, list it in the module's option
 *   `ignoreLocals`. The cache reads through proxies, so their traps are called. It ignores a string that differs at each
 *   read, such as a span's ID.
 * - Headers that were sent before the handler returned, by the handler itself or after a timeout.
 * - An empty body, if the method is HEAD.
 *
 * Such a response goes only to the request that produced it. Requests that were waiting for the same load each run the
 * handler themselves. Such a run is not a load, so `fillTimeoutMs` does not limit it.
 *
 * The waiting requests also run the handler if its error belongs to the request that ran it. That applies to a 4xx other
 * than 404 and 410, and to any error after the handler has set a status or a header, or after its client has
 * disconnected. A waiting request whose own client has disconnected fails with a 503 instead, which reveals nothing of
 * that error. Exception filters and outer interceptors receive that 503.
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
  /**
   * If set, the interceptor serves only the routes with these `@Cached` options objects. The module sets this for its
   * automatic binding, and applications should not.
   *
   * @internal
   */
  onlyRoutes?: ReadonlySet<object>;

  /** Differs from the cache's own only if a test has replaced the module's cache with one that it created itself. */
  @Optional() @Inject(INSPECTED_APPLICATION) private readonly inspectedApplication?: InspectedApplication;
  @Optional() @Inject(ApplicationConfig) private readonly nestApplicationConfig?: ApplicationConfig;
  private earlyLanguageResolver: LanguageResolver | undefined;

  /** @internal */
  constructor(
    readonly cache: CoherentCache,
    private readonly adapterHost: HttpAdapterHost,
    private readonly reflector: Reflector,
  ) {}

  intercept(context: ExecutionContext, next: CallHandler): Observable<unknown> {
    const options = this.reflector.get<CachedOptions | undefined>(cachedMetadata, context.getHandler());
    if (options === undefined || context.getType() !== 'http') return next.handle();
    if (this.onlyRoutes?.has(options) === false) return next.handle();
    const controller = context.getClass();
    if (this.cache.runtime.routesOfOtherCaches.get(options)?.includes(controller)) return next.handle();
    const call = { context, next, options, controller };
    if (isWrapped(call)) return this.cachedRouteRequest(call).passWrappers(this.servingCachedRoute(call));
    if (this.onlyRoutes !== undefined && this.cache.runtime.routesBehindInterceptors.get(options)?.includes(controller))
      return this.cachedRouteRequest(call).passInterceptors(this.servingCachedRoute(call));
    const language = (this.earlyLanguageResolver ??= new LanguageResolver(
      this.nestApplicationConfig?.getGlobalInterceptors() ?? [],
    ));
    if (!language.isPending(context)) return this.serveCachedRoute(call);
    return from(language.resolve(context, next)).pipe(
      mergeMap((handler) => this.serveCachedRoute({ ...call, next: handler })),
    );
  }

  private cachedRouteRequest(call: InterceptedCall): RouteRequest {
    const { runtime } = this.cache;
    return new RouteRequest(runtime, this.inspectedApplication ?? runtime, this.adapterHost.httpAdapter, call);
  }

  private servingCachedRoute(call: InterceptedCall): ServeInside {
    return (next, outerSteps) => this.serveCachedRoute({ ...call, next, outerSteps });
  }

  private serveCachedRoute(call: InterceptedCall): Observable<unknown> {
    const request = this.cachedRouteRequest(call);
    if (request.isPassedOn && call.outerSteps === undefined) return request.passOn();

    const found = request.findKey();
    if (found.kind === 'bypass') return request.bypass(found.because);
    const { key } = found;

    const served = this.cache.lookUp(key, () => request.load(key), request.prepareLookUp(key));

    const isDirect = call.outerSteps === undefined;
    if (isDirect && !(served instanceof Promise)) return of(request.respond(key, served));
    return from(
      Promise.resolve(served).then(
        (loaded) => (isDirect ? request.respond(key, loaded) : request.respondIfApproved(key, loaded)),
        (error: unknown) => request.respondWithoutEntry(error),
      ),
    );
  }
}
