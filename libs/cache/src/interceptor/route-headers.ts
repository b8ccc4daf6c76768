import type { ServerResponse } from 'node:http';
import { Stream } from 'node:stream';

import type { CacheKey } from '../core/cache-key.js';
import type { CacheRuntime } from '../serving/cache-runtime.js';
import { afterResponse } from '../serving/response/after-response.js';
import type { CachedResponse } from '../serving/response/cached-response.js';
import { learnLifetime } from '../serving/response/client-lifetime.js';
import { namesIn } from '../serving/response/merged-vary.js';
import type { CachedOptions } from './cached.decorator.js';
import { declaredHeaders } from './declared-headers.js';
import { HeaderKey } from './header-key.js';
import { handlerOf } from './path-key.js';

/**
 * Compression and CORS middleware name these headers in `Vary`. That middleware runs for hits too, so they affect the
 * cached value only if the route itself names them.
 */
const namedByMiddleware: readonly string[] = ['accept-encoding', 'origin'];

interface AnyResponse {
  readonly raw?: unknown;
  getHeaders?(): Readonly<Record<string, unknown>>;
}

const headerKeys = new WeakMap<CacheRuntime, Map<CachedOptions, HeaderKey>>();

/** Returns the route's `HeaderKey` in this cache. */
export function headerKeyOf(runtime: CacheRuntime, options: CachedOptions): HeaderKey {
  let routes = headerKeys.get(runtime);
  if (routes === undefined) headerKeys.set(runtime, (routes = new Map()));
  let headerKey = routes.get(options);
  if (headerKey !== undefined) return headerKey;
  const declared = declaredHeaders(handlerOf(options)?.handler ?? {}).flatMap(([name, value]) =>
    name === 'vary' && typeof value === 'string' ? namesIn(value) : [],
  );
  headerKey = new HeaderKey(
    [...runtime.config.ignoreHeaders, ...(options.ignoreHeaders ?? [])],
    [...(options.vary ?? []), ...declared.filter((name) => isOfApplication(runtime, name))],
  );
  routes.set(options, headerKey);
  return headerKey;
}

interface LoadedUnder {
  readonly key: CacheKey;
  readonly options: CachedOptions;
  readonly response: unknown;
  /** The `Vary` header as it was before the handler ran. */
  readonly varyBefore: string;
  /** The status and headers that the handler set. */
  readonly set: CachedResponse | undefined;
}

/**
 * Adds the headers that a load's response names in `Vary` to the route's later keys. Returns whether the load's own key
 * already had them all. If it did not, the response must not be shared.
 */
export function learnVary(runtime: CacheRuntime, { key, options, response, varyBefore, set }: LoadedUnder): boolean {
  const headerKey = headerKeyOf(runtime, options);
  const before = namesIn(varyBefore);
  const byHandler = namesIn(String(set?.headers.get('vary') ?? '')).filter((name) => !before.includes(name));
  if (before.includes('*') || byHandler.includes('*')) return false;
  const learn = (names: readonly string[]): void =>
    headerKey.varyBy(names.filter((name) => isOfApplication(runtime, name)));
  const isEncoded = set?.headers.get('content-encoding') !== undefined;
  learn([...withoutMiddleware(before), ...byHandler, ...(isEncoded ? ['accept-encoding'] : [])]);
  // An outer interceptor or a hook can still add to `Vary`, or set a lifetime, after the cache has stored the result.
  const { raw = response } = Object(response) as AnyResponse;
  if (raw instanceof Stream)
    afterResponse(raw as ServerResponse, () => {
      const headers = (response as AnyResponse).getHeaders?.() ?? {};
      learn(withoutMiddleware(namesIn(String(headers['vary'] ?? ''))));
      learnLifetime(options, headers);
    });
  return headerKey.isCurrent(key) && !headerKey.variesByAnything;
}

function withoutMiddleware(names: readonly string[]): readonly string[] {
  return names.filter((name) => !namedByMiddleware.includes(name));
}

/** The cache evaluates the minimum version itself, so that header never selects an entry. */
function isOfApplication({ config }: CacheRuntime, name: string): boolean {
  return name !== config.minimumVersionHeader;
}
