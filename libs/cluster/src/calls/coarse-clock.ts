import type { Timer } from '@quorumkit/leader';
import { SystemClock } from '@quorumkit/leader/internal';
import { Deadlines } from './deadlines.js';

/** Delays shorter than this use exact timers, because leader discovery uses such delays and orders wait for it. */
const coarseFromMs = 500;

/**
 * A clock whose long timers share a single Node.js timer and fire at most 20 ms late. Every order sets two timeouts in
 * case its response does not arrive, and they are nearly always cancelled, so they should be cheap.
 */
export class CoarseClock extends SystemClock {
  private readonly deadlines = new Deadlines();

  override setTimer(at: number, fire: () => void): Timer {
    const delayMs = at - performance.now();
    return delayMs < coarseFromMs ? super.setTimer(at, fire) : { cancel: this.deadlines.after(delayMs, fire) };
  }
}
