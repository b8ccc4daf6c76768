import { AdaptiveTimeout } from '../../primitives/adaptive-timeout.js';

/** A timeout grows to this multiple of `callMs`. The bound limits how long a server that hangs delays a failover. */
const growthMax = 4;
const lockMsMin = 1000;

export type TripKind = 'read' | 'write';

/**
 * The timeouts of a connection's round trips, which outlast a reconnect. Writes have their own, because a server whose
 * commits are slow still reads quickly.
 */
export class CallTimeouts {
  /** The duration of the last round trip that was measured. */
  lastMs = 0;
  private readonly timeouts: Readonly<Record<TripKind | 'lock', AdaptiveTimeout>>;

  constructor(callMs: number) {
    const range = { minMs: callMs, maxMs: growthMax * callMs };
    this.timeouts = {
      read: new AdaptiveTimeout(range),
      write: new AdaptiveTimeout(range),
      lock: new AdaptiveTimeout({ minMs: lockMsMin, maxMs: range.maxMs - callMs }),
    };
  }

  /** How long a write may wait for a lock, which another writer holds for the duration of its commit. */
  get lockMs(): number {
    return Math.ceil(this.timeouts.lock.ms);
  }

  msFor(kind: TripKind): number {
    return Math.max(this.timeouts.read.ms, this.timeouts[kind].ms);
  }

  responded(kind: TripKind, elapsedMs: number): void {
    const { read, write, lock } = this.timeouts;
    this.lastMs = elapsedMs;
    for (const timeout of kind === 'read' ? [read] : [read, write, lock]) timeout.responded(elapsedMs);
  }

  expired(kind: TripKind, waitedMs: number): void {
    this.timeouts.read.expired(waitedMs);
    this.timeouts[kind].expired(waitedMs);
  }
}
