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
  readonly other: Stamp | undefined;
}

type Stamped = { [stamp]?: Stamp };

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
  (request as Stamped)[stamp] = { store: runtime, tick: arrive(runtime), other: (request as Stamped)[stamp] };
}

export function arrivalOf(store: CacheStore, request: object): number | undefined {
  let found = (request as Stamped)[stamp];
  while (found !== undefined && found.store !== store) found = found.other;
  return found?.tick;
}
