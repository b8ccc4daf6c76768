import { variantOf, type CacheKey } from '../core/cache-key.js';
import type { CacheRuntime } from '../serving/cache-runtime.js';

const hostLengthMax = 600;

/**
 * Returns the key under which the response for this request's host is stored, or undefined if the host is too long to
 * be valid.
 *
 * The first host name seen uses `key` unchanged, so with a single host, a route with the `key` option shares its entry
 * with the cache's `wrap` and `get`. Other hosts use a derived key, which is invalidated together with `key`.
 */
export function keyForHost(
  runtime: CacheRuntime,
  key: CacheKey,
  headers: Readonly<Record<string, unknown>>,
): CacheKey | undefined {
  if (!runtime.config.perHost) return key;
  const own = String(headers['host'] ?? headers[':authority']);
  // Behind a trusted proxy, `request.hostname` comes from this header.
  const forwarded = headers['x-forwarded-host'];
  const host = forwarded === undefined ? own : JSON.stringify([own, forwarded]);
  if (host.length > hostLengthMax) return undefined;
  runtime.firstHost ??= host;
  return host === runtime.firstHost ? key : variantOf(key, `host=${JSON.stringify(host)}`);
}
