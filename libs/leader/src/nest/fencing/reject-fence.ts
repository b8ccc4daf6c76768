import type { Fence } from '../../group/election/election.js';
import { ImplausibleFenceError, StaleFenceError } from '../../primitives/errors/leader-errors.js';

/**
 * The default for how far a term may exceed the highest term seen, which is initially 0. Each term is one election, and
 * even one election per minute adds only half a million terms a year. A larger jump is therefore a mistake, such as a
 * timestamp, a serial number or an invented value in the header.
 */
export const termJumpMaxDefault = 1_000_000;

/**
 * Checks a fencing token against the highest term seen.
 *
 * @throws `StaleFenceError` if the term is lower, which means that it comes from a deposed leader.
 * @throws `ImplausibleFenceError` if the term is so much higher that it cannot come from any leader.
 */
export function rejectFence(
  { group, term }: Fence,
  seen: { readonly highest: number; readonly termJumpMax: number },
): void {
  if (term < seen.highest) throw new StaleFenceError(group, term, seen.highest);
  if (term - seen.highest > seen.termJumpMax)
    throw new ImplausibleFenceError(group, term, seen.highest, seen.termJumpMax);
}
