import type { Clock } from '../primitives/clock.js';

/** How long a leader of an earlier term must stay confirmed before the directory concludes that terms have fallen. */
const restoredAfterMs = 2000;

/**
 * The lowest term whose leader a directory accepts. It keeps a delayed response from bringing back a deposed leader.
 *
 * Terms fall when a group is restored from a backup. A deposed leader cannot renew its lease or its majority, so a
 * leader that is confirmed again by much later requests leads a restored group, and the floor falls to its term.
 */
export class TermFloor {
  private lowest = 0;
  private earlier: { readonly term: number; readonly confirmedAt: number } | undefined;

  constructor(private readonly clock: Clock) {}

  get term(): number {
    return this.lowest;
  }

  moveTo(term: number): void {
    this.lowest = term;
    this.earlier = undefined;
  }

  /** Records that the status requests sent at `requestedAt` have shown a leader with a majority or a valid lease. */
  confirmed({ term }: { readonly term: number }, requestedAt: number): void {
    if (term >= this.lowest) return;
    if (this.earlier?.term !== term) this.earlier = { term, confirmedAt: this.clock.now() };
    else if (requestedAt - this.earlier.confirmedAt >= restoredAfterMs) this.moveTo(term);
  }
}
