import type { IncomingMessage, OutgoingHttpHeaders, ServerResponse } from 'node:http';

import type { CacheKey } from '../core/cache-key.js';
import { slotsOf, type Entry } from '../core/cache-state.js';
import { isHit, lookUp, missOf } from '../core/look-up.js';
import type { Version } from '../core/version.js';
import { cacheStatus } from '../interceptor/cache-status.js';
import { logDecision } from '../interceptor/decision-log.js';
import { parseMinimumVersion } from '../interceptor/minimum-version.js';
import { nodeRequestOf } from '../interceptor/node-request.js';
import type { CacheRuntime } from '../serving/cache-runtime.js';
import type { CachedResponse } from '../serving/response/cached-response.js';
import { hasLifetime } from '../serving/response/client-lifetime.js';
import { mergedVary } from '../serving/response/merged-vary.js';
import type { Payload } from '../serving/response/payload.js';
import { isConditional, jsonContentType, matchesEtag, representationOf } from '../serving/response/representation.js';
import { isSampled } from '../serving/verification.js';

/** The part of Node's `ServerResponse` that is needed to send a serialized response. */
export type RawResponse = Pick<ServerResponse, 'writeHead' | 'end'>;

/**
 * A cached entry whose bytes can be sent as the response to a request. It is valid only in the turn of the event loop
 * in which it was found, because an invalidation may arrive in the next.
 */
export interface Hit {
  readonly key: CacheKey;
  readonly entry: Entry<Payload> & { readonly kind: 'value' };
  readonly text: string;
  readonly etag: string;
  readonly now: number;
  readonly ifNoneMatch: string | undefined;
  readonly minimum: Version | undefined;
}

/** The status and headers that the route and earlier hooks add to a cached entry. */
export interface RouteResponse {
  /** The route's `@Cached` options. */
  readonly options?: object | undefined;
  /** Additional headers, by their lower-case names, without those that the cache sets (`headersOfHits`). */
  readonly moreHeaders?: Readonly<OutgoingHttpHeaders>;
  /** The status code. The default is 200. */
  readonly status?: number;
  /** The content type. The default is JSON. */
  readonly contentType?: string | undefined;
  /** The `Cache-Control` header. The default is that of the entry. */
  readonly cacheControl?: string | undefined;
}

/**
 * The headers that the cache sets on a hit. They are left out when headers from hooks, decorators or the handler are
 * copied to the response.
 */
export const headersOfHits: ReadonlySet<string> = new Set([
  'etag',
  'cache-control',
  'cache-status',
  'cache-groups',
  'content-type',
  'content-length',
]);

export interface WrittenHit {
  readonly status: number;
  readonly cacheStatus: string;
}

/**
 * Looks up a key for the fast path. Returns undefined if the interceptor has to handle the request. A miss is recorded
 * for the request, so that the interceptor can reuse the result of the lookup.
 */
export function findHit(
  runtime: CacheRuntime,
  request: Pick<IncomingMessage, 'headers'>,
  key: CacheKey,
): Hit | undefined {
  const { state, misses, scheduler, config } = runtime;
  const nodeRequest = nodeRequestOf(request);
  const entry = lookUp(state, key, misses.get(nodeRequest));
  if (entry === undefined) {
    misses.set(nodeRequest, missOf(state, key));
    return undefined;
  }
  const { headers } = request;
  const now = scheduler.now();
  const minimum = parseMinimumVersion(headers[config.minimumVersionHeader]);
  if (entry.kind === 'absence' || !isHit(state, entry, now, minimum)) return undefined;
  if (runtime.mode.isCheckDue(entry, now)) return undefined;
  const { text, etag } = representationOf(key, entry);
  if (text === undefined || etag === undefined || isSampled(runtime, nodeRequest)) return undefined;
  return { key, entry, text, etag, now, ifNoneMatch: headers['if-none-match'], minimum };
}

/** Counts the hit as a use of its entry and writes it straight to the socket. */
export function writeHit(runtime: CacheRuntime, response: RawResponse, hit: Hit, route: RouteResponse): WrittenHit {
  const { key, entry, text, etag, now, ifNoneMatch, minimum } = hit;
  const representation = representationOf(key, entry);
  slotsOf(runtime.state, entry).touch(key);
  logDecision(runtime, key, minimum);
  runtime.counters.hits += 1;
  runtime.mode.hit(entry);
  runtime.past.note(key, 'fresh', now);
  const cached = entry.value.response;
  const ownCacheControl = cached?.headers.has('cache-control') === true ? representation.cacheControl : undefined;
  const status = cacheStatus(runtime.config.name, { kind: 'hit', negative: false, ttlMs: entry.freshUntil - now });
  const cacheControl = ownCacheControl ?? route.cacheControl ?? representation.cacheControl;
  // Node.js also accepts a flat list, but middleware that wraps `writeHead`, such as morgan, may misread one.
  const headers: OutgoingHttpHeaders = { etag, 'cache-control': cacheControl, 'cache-status': status };
  for (const name in route.moreHeaders) headers[name] = route.moreHeaders[name];
  if (cached !== undefined) addCachedHeaders(headers, cached);
  if (headers.expires !== undefined && (ownCacheControl ?? route.cacheControl) === undefined)
    delete headers['cache-control'];
  if (!hasLifetime(route.options, cacheControl))
    headers.age = String(Math.max(0, Math.floor((now - entry.readAt) / 1000)));
  if (representation.groups !== undefined && runtime.config.groupsHeader)
    headers['cache-groups'] = representation.groups;
  const code = cached?.status ?? route.status ?? 200;
  if (isConditional(code) && matchesEtag(ifNoneMatch, etag)) {
    response.writeHead(304, headers);
    response.end();
    return { status: 304, cacheStatus: status };
  }
  headers['content-type'] = route.contentType ?? jsonContentType;
  headers['content-length'] = representation.contentLength;
  response.writeHead(code, headers);
  response.end(text);
  return { status: code, cacheStatus: status };
}

/**
 * Merges the headers that the handler set, which are stored with the entry, into those from hooks and decorators. The
 * handler's headers take precedence, except for `Vary`, whose values are combined.
 */
function addCachedHeaders(headers: OutgoingHttpHeaders, cached: CachedResponse): void {
  const { vary } = headers;
  for (const [name, value] of cached.headers) {
    if (headersOfHits.has(name) || value === undefined) continue;
    const text = Array.isArray(value) ? value.map(String) : String(value);
    headers[name] = name === 'vary' && vary !== undefined ? mergedVary(vary, String(text)) : text;
  }
}
