import type { CacheKey } from '../core/cache-key.js';
import type { CacheRuntime } from '../serving/cache-runtime.js';
import type { CachedResponse } from '../serving/response/cached-response.js';
import { cacheControlFor, jsonContentType, matchesEtag, representationOf } from '../serving/response/representation.js';
import type { Served } from '../serving/read-through.js';
import type { ServedAs } from '../serving/served-as.js';
import { cacheStatus } from './cache-status.js';
import type { CachedOptions } from './cached.decorator.js';

/** A complete response to send, independent of the HTTP framework. */
export interface HttpCacheResponse {
  /** 200 means that the response keeps the handler's status, whatever that is. */
  readonly status: 200 | 304;
  readonly headers: readonly Header[];
  /** The status and headers that the handler set. They must be applied before `headers`. */
  readonly response: CachedResponse | undefined;
  /** The body, or undefined for a 304. It can be pre-serialized JSON only if `RequestFacts.acceptsJson` is set. */
  readonly body: unknown;
}

export interface RequestFacts {
  readonly key: CacheKey;
  readonly options: CachedOptions;
  readonly ifNoneMatch: string | undefined;
  /** The `Cache-Control` value from the route's `@Header`. */
  readonly declaredCacheControl?: string | undefined;
  /** True if no later step needs the original object, so that the entry's stored JSON may be used as the body. */
  readonly acceptsJson: boolean;
}

export type Header = readonly [name: string, value: string];

/**
 * Returns the `Cache-Control` and `Vary` headers for every response of the route, including bypasses and errors.
 * Without them, a downstream cache might store a response and serve it to clients that need a different variant.
 */
export function routeHeaders(options: CachedOptions, declaredCacheControl?: string): readonly Header[] {
  return [['cache-control', cacheControlFor(options.scope ?? 'shared', declaredCacheControl)], ...varyHeader(options)];
}

/** Returns the response headers for a "not found" result, which means that the key has no value. */
export function absenceHeaders(
  runtime: CacheRuntime,
  { entry, as }: Served,
  { options }: RequestFacts,
): readonly Header[] {
  const headers: readonly Header[] = [...routeHeaders(options), ['cache-status', cacheStatus(runtime.config.name, as)]];
  return isStored(as) ? [...headers, ['age', ageOf(runtime, entry.readAt)]] : headers;
}

/** Builds the HTTP response for a cache entry. Returns undefined if the entry is a "not found" result. */
export function responseOf(
  runtime: CacheRuntime,
  served: Served,
  { key, options, ifNoneMatch, declaredCacheControl, acceptsJson }: RequestFacts,
): HttpCacheResponse | undefined {
  const { entry, as } = served;
  if (entry.kind === 'absence') return undefined;
  const representation = representationOf(key, entry);
  const { response } = entry.value;
  const isSetByHandler = response?.headers.has('cache-control') === true;
  const headers: Header[] = [
    [
      'cache-control',
      isSetByHandler ? representation.cacheControl : cacheControlFor(entry.scope, declaredCacheControl),
    ],
    ['cache-status', cacheStatus(runtime.config.name, as)],
    ...varyHeader(options),
  ];
  if (representation.etag !== undefined) headers.push(['etag', representation.etag]);
  if (isStored(as)) headers.push(['age', ageOf(runtime, entry.readAt)]);
  if (runtime.config.groupsHeader && representation.groups !== undefined)
    headers.push(['cache-groups', representation.groups]);
  // A 304 response must carry all of the headers above too (RFC 9110 §15.4.5).
  if (matchesEtag(ifNoneMatch, representation.etag)) return { status: 304, headers, response, body: undefined };
  if (!acceptsJson || representation.text === undefined)
    return { status: 200, headers, response, body: entry.value.value };
  headers.push(['content-type', jsonContentType]);
  return { status: 200, headers, response, body: representation.text };
}

/**
 * Whether the response comes from a stored entry and not from a load. Exactly these responses carry `Age` (RFC 9111 §4
 * and §5.1).
 */
function isStored(as: ServedAs): boolean {
  return as.kind !== 'forward';
}

/** Returns the value of the `Age` header: the whole seconds since the entry's load started. */
export function ageOf({ scheduler }: CacheRuntime, readAt: number): string {
  return String(Math.max(0, Math.floor((scheduler.now() - readAt) / 1000)));
}

function varyHeader({ vary }: CachedOptions): readonly Header[] {
  return vary === undefined || vary.length === 0 ? [] : [['vary', vary.join(', ')]];
}
