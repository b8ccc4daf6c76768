import type { Store } from '../store/store.js';

/** Checks the time that `source` reports for an order. It may be missing only if a process ran an older release. */
export function checkTime(
  store: Store,
  source: string,
  { number, time }: { readonly number: number; readonly time?: string | undefined },
): void {
  const expected = store.truth.timeOf(number);
  const mayBeAbsent = (store.options.releases?.earlier.length ?? 0) > 0;
  if (time === undefined ? mayBeAbsent : Date.parse(time) === expected) return;
  const recorded = expected === undefined ? 'without a time' : `at ${new Date(expected).toISOString()}`;
  store.world.violate(
    'Time Of Record',
    `order ${number} was recorded ${recorded}, but ${source} has ${time ?? 'no time'}`,
  );
}
