import type { Fence } from '../../group/election/election.js';
import { ImplausibleFenceError, StaleFenceError } from '../../primitives/errors/leader-errors.js';

/**
 * The default for how far a term may exceed the highest term seen, which is initially 0. Each term is one election, and
 * even one election per minute adds only half a million terms a year. A larger jump is therefore a mistake, such as a
 * timestamp, a serial number or an invented value in the header.
 */
export const termJumpMaxDefault = 1_000_000;

/** The highest term of each group. A store admits a term before it is durable, so that lower ones fail from then on. */
export class SeenTerms extends Map<string, number> {
  constructor(
    private readonly termJumpMax = termJumpMaxDefault,
    stored?: ReadonlyMap<string, number>,
  ) {
    super(stored);
  }

  /** @throws `StaleFenceError` or `ImplausibleFenceError`, as described in `FenceStore`. */
  admit({ group, term }: Fence): void {
    const highest = this.get(group) ?? 0;
    if (term < highest) throw new StaleFenceError(group, term, highest);
    if (term - highest > this.termJumpMax) throw new ImplausibleFenceError(group, term, highest, this.termJumpMax);
    this.set(group, term);
  }
}
