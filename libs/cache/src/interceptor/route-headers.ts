import type { ServerResponse } from 'node:http';
import { Stream } from 'node:stream';

import type { CacheKey } from '../core/cache-key.js';
import type { CacheRuntime } from '../serving/cache-runtime.js';
import { afterResponse } from '../serving/response/after-response.js';
import { learnLifetime } from '../serving/response/client-lifetime.js';
import { namesIn } from '../serving/response/merged-vary.js';
import type { CachedOptions } from './cached.decorator.js';
import { declaredHeaders } from './declared-headers.js';
import { HeaderKey } from './header-key.js';
import type { HttpResponse } from './http-response.js';
import { handlerOf } from './path-key.js';

/**
 * Compression and CORS middleware name these headers in `Vary`. That middleware runs for hits too, so they affect the
 * cached value only if the route itself names them.
 */
const namedByMiddleware: readonly string[] = ['accept-encoding', 'origin'];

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
  // A method that encodes its result has chosen an encoding that its own client accepts.
  const implied = options.storeHeaders?.includes('content-encoding') === true ? ['accept-encoding'] : [];
  headerKey = new HeaderKey(
    [...runtime.config.ignoreHeaders, ...(options.ignoreHeaders ?? [])],
    [...(options.vary ?? []), ...implied, ...declared.filter((name) => isOfApplication(runtime, name))],
  );
  routes.set(options, headerKey);
  return headerKey;
}

interface LoadedUnder {
  readonly key: CacheKey;
  readonly options: CachedOptions;
  readonly response: HttpResponse;
  /** The `Vary` header as it was when the cache received the request. */
  readonly before: string;
}

/**
 * Adds the headers that a load's response names in `Vary` to the route's later keys. Returns whether the load's own key
 * already had them all. If it did not, the response must not be shared.
 */
export function learnVary(runtime: CacheRuntime, { key, options, response, before }: LoadedUnder): boolean {
  const headerKey = headerKeyOf(runtime, options);
  const earlier = namesIn(before);
  const later = namesIn(response.header('vary') ?? '').filter((name) => !earlier.includes(name));
  if (earlier.includes('*') || later.includes('*')) return false;
  const learn = (names: readonly string[]): void =>
    headerKey.varyBy(names.filter((name) => isOfApplication(runtime, name)));
  learn([...withoutMiddleware(earlier), ...later]);
  // An outer interceptor or a hook can still add to `Vary`, or set a lifetime, after the cache has stored the result.
  const raw = response.given.raw ?? response.given;
  if (raw instanceof Stream)
    afterResponse(raw as ServerResponse, () => {
      learn(withoutMiddleware(namesIn(response.header('vary') ?? '')));
      learnLifetime(options, Object.fromEntries(response.headers()));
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
