import type { GroupInput } from '../../group/runtime/group-driver.js';
import type { SlotId } from '../../log-store/shared-log.js';
import type { AppendOutcome, LogCall, LogInput } from './member-effects.js';
import type { SharedLogMemberOptions } from './member-options.js';

/** A lease must outlast its own write and the next one. The rest allows for commit times that vary. */
const commitsInLease = 5;
/** How long a slow commit counts. It is a time and not a count, because a busy pool lets bursts of writes through. */
const memoryMs = 30_000;
/** An input that comes this long after it was due shows that the process was paused. */
const pausedMsMin = 100;
/** Up to this duration of a call, the default timeouts suffice and errors do not blame the server. */
const quickCallMsMax = 200;

interface Sample {
  readonly at: number;
  readonly ms: number;
}

/**
 * Measures a member's calls to the server, and derives the lease that its next record states.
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
  private readSentAt: number | undefined;
  private lastReadMs = 0;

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

  /** How long a call to the server currently takes, or undefined if calls are quick. */
  slowCallMs(now: number): number | undefined {
    const callMs = Math.max(this.commitMs(now), this.lastReadMs, now - (this.readSentAt ?? now));
    return callMs > quickCallMsMax ? Math.round(callMs) : undefined;
  }

  /** Returns a suffix for a message about the server, which is empty if calls are quick. */
  describeWait(now: number): string {
    const callMs = this.slowCallMs(now);
    return callMs === undefined ? '' : ` (it is slow: a call has waited ${callMs} ms)`;
  }

  sent(call: LogCall, now: number): void {
    if (call.kind === 'append') this.sentAt.set(call.id, now);
    if (call.kind === 'read') this.readSentAt = now;
  }

  /** Called with each input of the member. `dueAt` is the time by which the member expected one. */
  received(input: GroupInput | LogInput, { now, dueAt }: { readonly now: number; readonly dueAt: number }): void {
    // After a pause of this process, the appends in flight reveal nothing about the server.
    if (now > dueAt + pausedMsMin) this.sentAt.clear();
    if (input.kind === 'appendCompleted') this.completed(input.id, input.outcome, now);
    if (input.kind !== 'slotsRead' && input.kind !== 'readFailed') return;
    this.lastReadMs = now - (this.readSentAt ?? now);
    this.readSentAt = undefined;
  }

  private completed(id: SlotId, outcome: AppendOutcome, now: number): void {
    const sentAt = this.sentAt.get(id);
    if (sentAt === undefined) return;
    this.sentAt.delete(id);
    // A leader does not read, so its last read would otherwise count for its whole term.
    this.lastReadMs = 0;
    if (outcome !== 'appended') return this.waited(now - sentAt, now);
    this.latest = { at: now, ms: now - sentAt };
    if (commitsInLease * this.latest.ms > this.options.leaseMs)
      this.slow = [...this.slow.filter((sample) => isRecent(sample, now)), this.latest].sort((a, b) => b.ms - a.ms);
  }

  /** Records a call that committed nothing. A commit would have taken at least as long. */
  waited(ms: number, now: number): void {
    if (ms > this.latest.ms || !isRecent(this.latest, now)) this.latest = { at: now, ms };
  }
}

function isRecent({ at }: Sample, now: number): boolean {
  return now - at < memoryMs;
}
