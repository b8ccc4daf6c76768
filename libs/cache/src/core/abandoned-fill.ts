import type { CoherentCacheState } from './cache-state.js';
import { settleTicket } from './coherent-cache.js';
import type { FillTicket } from './fill-ticket.js';
import { invariant } from './invariant.js';

/**
 * Marks a load as timed out while it is still running. This works like `settleTicket`, except that the load counts against
 * `fillsInFlightMax` until `releaseFill` is called. Otherwise, an unresponsive data source would receive an unlimited
 * number of concurrent requests.
 */
export function abandonFill<V>(cache: CoherentCacheState<V>, ticket: FillTicket): void {
  settleTicket(cache, ticket);
  cache.fillsInFlight += 1;
  cache.fillsAbandoned += 1;
}

/** Frees the concurrency slot of a timed-out load (see `abandonFill`). Call this when that load has settled. */
export function releaseFill<V>(cache: CoherentCacheState<V>): void {
  invariant(cache.fillsAbandoned > 0, 'a load must be abandoned before it is released');
  cache.fillsInFlight -= 1;
  cache.fillsAbandoned -= 1;
}
