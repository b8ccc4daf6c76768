import type { SlotId } from '../../log-store/shared-log.js';
import type { SharedLogMemberOptions } from './member-options.js';

/** A lease must outlast its own write and the next one. The rest allows for commit times that vary. */
const commitsInLease = 5;
/** How long a slow commit counts. It is a time and not a count, because a busy pool lets bursts of writes through. */
const memoryMs = 30_000;

interface Sample {
  readonly at: number;
  readonly ms: number;
}

/**
 * Measures a member's writes, and derives the lease that its next record states.
 *
 * A longer lease delays the replacement of a leader that hangs. A single slow commit therefore counts only until the
 * next commit, and only repeated ones are remembered.
 */
export class AdaptiveLease {
  /** The appends in flight, oldest first. They include abandoned ones, whose late responses are still measured. */
  private readonly sentAt = new Map<SlotId, number>();
  private latest: Sample = { at: -Infinity, ms: 0 };
  /** The recent commits that were too slow for the configured lease, slowest first. */
  private slow: readonly Sample[] = [];

  constructor(private readonly options: Pick<SharedLogMemberOptions, 'leaseMs' | 'leaseMsMax'>) {}

  leaseMs(now: number): number {
    const { leaseMs, leaseMsMax = leaseMs } = this.options;
    return Math.max(leaseMs, Math.min(leaseMsMax, Math.ceil(commitsInLease * this.commitMs(now))));
  }

  /** How long the next write is expected to take. */
  commitMs(now: number): number {
    const [oldest = now] = this.sentAt.values();
    return Math.max(now - oldest, isRecent(this.latest, now) ? this.latest.ms : 0, this.repeatedMs(now));
  }

  /** The time that at least two recent commits took, or 0 if the configured lease allows for it. */
  repeatedMs(now: number): number {
    return this.slow.filter((sample) => isRecent(sample, now))[1]?.ms ?? 0;
  }

  sent(id: SlotId, now: number): void {
    this.sentAt.set(id, now);
  }

  completed(id: SlotId, outcome: 'appended' | 'refused' | 'unknown', now: number): void {
    const sentAt = this.sentAt.get(id);
    if (sentAt === undefined) return;
    this.sentAt.delete(id);
    if (outcome !== 'appended') return this.waited(now - sentAt, now);
    this.latest = { at: now, ms: now - sentAt };
    if (commitsInLease * this.latest.ms > this.options.leaseMs)
      this.slow = [...this.slow.filter((sample) => isRecent(sample, now)), this.latest].sort((a, b) => b.ms - a.ms);
  }

  /** Records a call that committed nothing. A commit would have taken at least as long. */
  waited(ms: number, now: number): void {
    if (ms > this.latest.ms || !isRecent(this.latest, now)) this.latest = { at: now, ms };
  }

  /** Called when this process was paused, so that the appends in flight reveal nothing about the server. */
  paused(): void {
    this.sentAt.clear();
  }
}

function isRecent({ at }: Sample, now: number): boolean {
  return now - at < memoryMs;
}
