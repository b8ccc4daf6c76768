// The leader package has the same class. This package must work without that one.

/** A timeout allows for a response that takes this many times as long as the recent ones. */
const margin = 3;

/**
 * The timeout of a call that must eventually be given up, modelled on TCP's retransmission timer (RFC 6298). It doubles
 * when it expires, so that a slow peer is reached after a few attempts. Quick responses shorten it again, so that a dead
 * peer is noticed early.
 */
export class AdaptiveTimeout {
  private current: number;

  constructor(private readonly range: { readonly minMs: number; readonly maxMs: number }) {
    this.current = range.minMs;
  }

  /** The timeout for the next call. */
  get ms(): number {
    return this.current;
  }

  /** Records that a call was given up after `waitedMs`. Concurrent calls that expire double the timeout only once. */
  expired(waitedMs: number): void {
    this.set(Math.max(this.current, 2 * waitedMs));
  }

  /** Records a response. A slow one lengthens the timeout immediately, and a quick one at most halves it. */
  responded(elapsedMs: number): void {
    this.set(Math.max(this.current / 2, margin * elapsedMs));
  }

  private set(ms: number): void {
    this.current = Math.max(this.range.minMs, Math.min(this.range.maxMs, Math.ceil(ms)));
  }
}
