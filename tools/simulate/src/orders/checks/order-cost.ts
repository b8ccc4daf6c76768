import type { Store } from '../store/store.js';

/** Checks the cost that `source` reports for an order. It may be missing only if a process ran an older release. */
export function checkCost(
  store: Store,
  source: string,
  order: { readonly number: number; readonly cost?: number | undefined },
): void {
  const { number, cost } = order;
  const expected = store.truth.costOf(number);
  const mayBeAbsent = (store.options.releases?.earlier.length ?? 0) > 0;
  if (cost === expected || (cost === undefined && mayBeAbsent)) return;
  store.world.violate('Cost At Sale', `order ${number} cost ${expected}, but ${source} has ${cost ?? 'no cost'}`);
}
