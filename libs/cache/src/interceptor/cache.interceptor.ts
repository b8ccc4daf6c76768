import {
  Injectable,
  NotFoundException,
  type CallHandler,
  type ExecutionContext,
  type NestInterceptor,
} from '@nestjs/common';
import { REDIRECT_METADATA } from '@nestjs/common/constants.js';
import { HttpAdapterHost, Reflector } from '@nestjs/core';
import { from, lastValueFrom, map, of, type Observable } from 'rxjs';

import type { IncomingRequest } from '../calls/call-auth.guard.js';
import type { CacheKey } from '../core/cache-key.js';
import type { RetentionOptions } from '../core/coherent-cache.js';
import { arrivalOf } from '../serving/arrival.js';
import { CoherentCache } from '../serving/coherent-cache.service.js';
import {
  UnshareableResponse,
  unshareableReasons,
  type UnshareableReason,
} from '../serving/response/unshareable-response.js';
import { ResponseRecord, type HeaderValue } from '../serving/response/cached-response.js';
import { mergedVary } from '../serving/response/merged-vary.js';
import { cacheControlOf, isConditional } from '../serving/response/representation.js';
import { Absent, Versioned } from '../serving/loaded.js';
import type { LookUp, Served } from '../serving/read-through.js';
import { cacheStatus } from './cache-status.js';
import { cachedMetadata, type CachedOptions } from './cached.decorator.js';
import { logBypass, logDecision } from './decision-log.js';
import { declaredCacheControl } from './declared-headers.js';
import { absenceHeaders, responseOf, routeHeaders, type RequestFacts, type Header } from './http-response.js';
import { parseMinimumVersion } from './minimum-version.js';
import { nodeRequestOf } from './node-request.js';
import { bypassReasons, requestKey, sharedKey, type BypassReason } from './request-key.js';
import { handlerResult, runHandler, type Exchange } from './run-handler.js';
import { isServerFault, rejectAsHttp } from './served-errors.js';

/**
 * The requests that a `CacheInterceptor` is already handling. If the interceptor is bound both globally and on a
 * controller, the outer one does the work and the inner one passes the request on.
 */
const interceptedRequests = new WeakSet<object>();

/**
 * Serves GET and HEAD requests for {@link Cached} routes from the {@link CoherentCache}. It runs after the guards, and
 * does not affect other routes. Bind it to a handler, to a controller or globally. It is safe to bind it more than
 * once. A cache that follows a database binds it automatically.
 *
 * A hit repeats the body, the status, the headers and the redirect that the handler and the interceptors after this one
 * produced. Bodies such as `null`, `''`, dates and buffers are sent exactly as they would be without the cache. A hit
 * is always the complete response, even if the request has a `Range` header.
 *
 * The interceptor adds these headers:
 *
 * - `ETag`: the handler's own ETag, or else a strong one of the form `"epoch.sequence-digest"`. The digest covers the
 *   content and the variant, so a release that renders the same data differently does not confirm a client's old copy.
 * - `Age`: the seconds since the entry was loaded, only on responses from the cache.
 * - `Cache-Control`: the value that the route or the handler sets, or else `no-cache`.
 * - `Cache-Status` (RFC 9211): how the request was served.
 * - `Cache-Groups` (RFC 9875): the entry's groups, only with the option `groupsHeader`.
 *
 * It responds with 304 if `If-None-Match` matches and the response would have been a 2xx. That header may be a list or
 * `*`, and the comparison is weak.
 *
 * An exception from the handler is never cached. Neither is a response that has any of the following:
 *
 * - A `Set-Cookie` header.
 * - `Cache-Control: no-store`, or `Cache-Control: private` on a route that is not private.
 * - A `Vary` header that names a header that is missing from the route's `vary` option.
 * - The status 206, 304 or 5xx, or a 4xx status other than 404 and 410.
 *
 * Such a response goes only to the request that produced it. Requests that were waiting for the same load each run the
 * handler themselves.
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
    const http = context.switchToHttp();
    const request = http.getRequest<IncomingRequest>();
    if (interceptedRequests.has(request)) return next.handle();
    interceptedRequests.add(request);
    const response = http.getResponse<unknown>();
    const setHeader = (name: string, value: HeaderValue) =>
      this.adapterHost.httpAdapter.setHeader(response, name, value as string);
    const exchange: Exchange = {
      request,
      response,
      options,
      record: new ResponseRecord(response, setHeader),
      declaredCacheControl: declaredCacheControl(context.getHandler()),
      redirects: Reflect.hasMetadata(REDIRECT_METADATA, context.getHandler()),
      hasResponded: false,
    };

    const found = requestKey(this.cache.runtime, options, request);
    if (found.kind === 'bypass') return this.uncached(exchange, next, found.because);
    const { key } = found;
    this.cache.runtime.advice.unknownRoutes.delete(options);
    const how = this.lookUpFor(exchange, context);
    logDecision(this.cache.runtime, key, how.minimum);
    const served = this.cache.lookUp(key, () => runHandler(this.cache.runtime, exchange, next), how);
    if (!(served instanceof Promise)) {
      exchange.hasResponded = true;
      return of(this.respond(exchange, key, served));
    }
    const failed = (error: unknown): unknown => {
      if (error instanceof UnshareableResponse) return this.respondUnshared(exchange, next, error);
      this.setHeaders(exchange, routeHeaders(options));
      return rejectAsHttp(error);
    };
    return from(served.then((fetched) => this.respond(exchange, key, fetched), failed));
  }

  private lookUpFor({ request, options }: Exchange, context: ExecutionContext): LookUp {
    const { groups } = options;
    const { runtime } = this.cache;
    const nodeRequest = nodeRequestOf(request);
    return {
      minimum: parseMinimumVersion(request.headers[runtime.config.minimumVersionHeader]),
      keep: retentionOf(options),
      groups: typeof groups === 'function' ? groups(request.params, request.query ?? {}) : groups,
      mayHide: isServerFault,
      ignoresSignal: true,
      miss: runtime.misses.get(nodeRequest),
      request: nodeRequest,
      since: arrivalOf(runtime, nodeRequest),
      mayKeepJson: runtime.routesCachedAlone.has(options),
      tables: options.tables,
      ignoreTables: options.ignoreTables,
      maxStalenessMs: options.maxStalenessMs,
      route: runtime.database && `${context.getClass().name}.${context.getHandler().name}`,
      routeOptions: options,
    };
  }

  /**
   * Runs the handler without the cache, for example for a request that has no valid key, carries credentials, or is
   * neither GET nor HEAD.
   */
  private uncached(exchange: Exchange, next: CallHandler, because: BypassReason): Observable<unknown> {
    const { method, url } = exchange.request;
    logBypass(this.cache.runtime, `${method} ${url}`, bypassReasons[because]);
    this.cache.runtime.counters.bypasses += 1;
    this.noteBypass(exchange, because);
    this.setHeaders(exchange, [
      this.statusHeader(because),
      ...routeHeaders(exchange.options, exchange.declaredCacheControl),
    ]);
    // `handlerResult` unwraps `versioned()` results before other interceptors see them. It costs an async context, so
    // skip it if the route has no other interceptor.
    const isAlone = this.cache.runtime.routesCachedAlone.has(exchange.options);
    return (isAlone ? next.handle() : handlerResult(exchange, next)).pipe(map((result) => bodyOf(exchange, result)));
  }

  /**
   * Records for `CoherentCache.explain` that a request bypassed the cache, under the key that it would have had. A
   * request without a valid key is not recorded.
   */
  private noteBypass({ options, request }: Exchange, because: BypassReason): void {
    const key = because === 'name' ? undefined : sharedKey(options, request);
    if (key === undefined || because === 'name') return;
    this.cache.runtime.past.note(key, because, this.cache.runtime.scheduler.now());
  }

  /**
   * Handles a response that cannot be shared. The request that produced it receives it, and each request that waited
   * for the same load runs the handler itself.
   */
  private respondUnshared(exchange: Exchange, next: CallHandler, unshareable: UnshareableResponse): unknown {
    const { request, record, declaredCacheControl } = exchange;
    const { because, result } = unshareable;
    logBypass(this.cache.runtime, `${request.method} ${request.url}`, `${unshareableReasons[because]}.`);
    this.cache.runtime.counters.bypasses += 1;
    const isOwn = unshareable.request === nodeRequestOf(request);
    if (!isOwn) record.restore();
    const others = routeHeaders(exchange.options).filter(([name]) => name !== 'cache-control');
    this.setHeaders(exchange, [this.statusHeader(because), ...others]);
    const hasCacheControl =
      declaredCacheControl !== undefined || (isOwn && record.changes()?.headers.has('cache-control'));
    if (!hasCacheControl) this.setHeaders(exchange, [['cache-control', cacheControlOf('private')]]);
    return isOwn
      ? bodyOf(exchange, result)
      : lastValueFrom(handlerResult(exchange, next)).then((own) => bodyOf(exchange, own));
  }

  private respond(exchange: Exchange, key: CacheKey, served: Served): unknown {
    const { options, request, response, record, declaredCacheControl } = exchange;
    record.restore();
    const status = (served.entry.kind === 'value' ? served.entry.value.response?.status : undefined) ?? record.status;
    const facts: RequestFacts = {
      key,
      options,
      ifNoneMatch: isConditional(status) && !exchange.redirects ? singleHeader(request, 'if-none-match') : undefined,
      declaredCacheControl,
      acceptsJson: this.cache.runtime.acceptsJson?.(options, response) === true,
    };
    const reply = responseOf(this.cache.runtime, served, facts);
    if (reply === undefined) {
      this.setHeaders(exchange, absenceHeaders(this.cache.runtime, served, facts));
      throw notFound(exchange);
    }
    if (reply.response !== undefined) record.replay(reply.response);
    this.setHeaders(exchange, reply.headers);
    if (reply.status === 304) {
      this.adapterHost.httpAdapter.status(response, 304);
      return undefined;
    }
    return reply.body;
  }

  private statusHeader(because: BypassReason | UnshareableReason): Header {
    return ['cache-status', cacheStatus(this.cache.runtime.config.name, { kind: 'bypass', because })];
  }

  private setHeaders({ response }: Exchange, headers: readonly Header[]): void {
    const { httpAdapter } = this.adapterHost;
    for (const [name, value] of headers) {
      const others = name === 'vary' ? (httpAdapter.getHeader(response, name) as unknown) : undefined;
      httpAdapter.setHeader(response, name, others === undefined ? value : mergedVary(others, value));
    }
  }
}

const retentionByRoute = new WeakMap<CachedOptions, RetentionOptions>();

/** Returns the route's `RetentionOptions`. The object is created once and reused for every request. */
function retentionOf(options: CachedOptions): RetentionOptions {
  const known = retentionByRoute.get(options);
  if (known !== undefined) return known;
  const { ttlMs, negativeTtlMs, staleWhileRevalidateMs, staleIfErrorMs, scope } = options;
  const terms = { ttlMs, negativeTtlMs, staleWhileRevalidateMs, staleIfErrorMs, scope };
  retentionByRoute.set(options, terms);
  return terms;
}

/** Unwraps the result of `versioned()`, and throws the route's `notFound` error for the result of `absent()`. */
function bodyOf(exchange: Exchange, result: unknown): unknown {
  if (result instanceof Absent) throw notFound(exchange);
  return result instanceof Versioned ? (result.value as unknown) : result;
}

function notFound({ request, options }: Exchange): Error {
  return options.notFound?.(request.params) ?? new NotFoundException();
}

function singleHeader(request: IncomingRequest, name: string): string | undefined {
  const value = request.headers[name];
  return Array.isArray(value) ? value.join(', ') : value;
}
