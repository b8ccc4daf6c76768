import type { Server } from 'node:net';

import { variantOf, type CacheKey } from '../core/cache-key.js';
import type { CacheRuntime } from '../serving/cache-runtime.js';

const hostLengthMax = 600;
const loopbackNames: readonly string[] = ['127.0.0.1', '[::1]', 'localhost'];

/** Maps the current loopback hosts of the application's server to those that it had first. */
const originalHosts = new WeakMap<CacheRuntime, ReadonlyMap<string, string>>();

/**
 * Lets a server keep its entries when it listens again on another port, as it does for each request of supertest. The
 * ports of other servers and of other host names still have their own entries.
 */
export function followPortChanges(runtime: CacheRuntime, server: Server): void {
  let firstPort: number | undefined;
  server.on('listening', () => {
    const address = server.address();
    if (address === null || typeof address === 'string') return;
    const first = (firstPort ??= address.port);
    originalHosts.set(runtime, new Map(loopbackNames.map((name) => [`${name}:${address.port}`, `${name}:${first}`])));
  });
}

/**
 * Returns the key under which the response for this request's host is stored, or undefined if the host is too long to
 * be valid.
 *
 * The first host name seen uses `key` unchanged, which keeps the keys of most applications short. Other hosts use a
 * derived key, which is invalidated together with `key`.
 */
export function keyForHost(
  runtime: CacheRuntime,
  key: CacheKey,
  headers: Readonly<Record<string, unknown>>,
): CacheKey | undefined {
  if (!runtime.config.perHost) return key;
  const sent = String(headers['host'] ?? headers[':authority']);
  const own = sent === runtime.firstHost ? sent : (originalHosts.get(runtime)?.get(sent) ?? sent);
  // Behind a trusted proxy, `request.hostname` comes from this header.
  const forwarded = headers['x-forwarded-host'];
  const host = forwarded === undefined ? own : JSON.stringify([own, forwarded]);
  if (host.length > hostLengthMax) return undefined;
  runtime.firstHost ??= host;
  return host === runtime.firstHost ? key : variantOf(key, `host=${JSON.stringify(host)}`);
}
