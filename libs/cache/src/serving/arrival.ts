import { nextTick } from '../core/recent-changes.js';
import type { CacheRuntime } from './cache-runtime.js';
import type { CacheStore } from './cache-store.js';

/**
 * The request property that records its logical arrival time. Every request gets one, and a property is cheaper than a
 * WeakMap entry. Its value is a linked list of `Stamp`s, because an application may have several caches.
 */
const stamp = Symbol('arrival');

interface Stamp {
  readonly store: CacheStore;
  readonly tick: number;
  readonly url: string | undefined;
  readonly other: Stamp | undefined;
}

type Stamped = { [stamp]?: Stamp; readonly originalUrl?: string; readonly url?: string };

/** Advances the logical clock that orders loads and invalidations, and returns the start time for a new load. */
export function arrive(runtime: CacheRuntime): number {
  return nextTick(runtime.state.changes);
}

/**
 * Records the logical time at which the request arrived. Call it as early as possible. Later calls for the same request
 * have no effect.
 */
export function noteArrival(runtime: CacheRuntime, request: object): void {
  if (arrivalOf(runtime, request) !== undefined) return;
  const { [stamp]: other, originalUrl, url } = request as Stamped;
  (request as Stamped)[stamp] = { store: runtime, tick: arrive(runtime), url: other?.url ?? originalUrl ?? url, other };
}

/** Returns the URL with which the request arrived. On Fastify, middleware overwrites `originalUrl`. */
export function arrivedUrlOf(request: object): string | undefined {
  return (request as Stamped)[stamp]?.url;
}

export function arrivalOf(store: CacheStore, request: object): number | undefined {
  let found = (request as Stamped)[stamp];
  while (found !== undefined && found.store !== store) found = found.other;
  return found?.tick;
}
