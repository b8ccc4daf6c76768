import type { Clock } from '../../primitives/clock.js';
import type { TimeStamp } from './log-time.js';

/** Stamps this replica's proposals with the wall-clock time, the term, and how long it has led in that term. */
export class TimeStamps {
  private term = 0;
  private since = 0;

  constructor(private readonly clock: Pick<Clock, 'now' | 'epochMs'>) {}

  /** Records that this replica leads in `term`. Repeated calls for the same term have no effect. */
  leads(term: number): void {
    if (term === this.term) return;
    this.term = term;
    this.since = this.clock.now();
  }

  stamp(): TimeStamp {
    return { wallMs: this.clock.epochMs(), term: this.term, leadingMs: Math.floor(this.clock.now() - this.since) };
  }
}
