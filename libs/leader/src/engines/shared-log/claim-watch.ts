import type { Presence, PresencePoll } from '../../log-store/shared-log.js';
import { defaultLeaseMs } from '../engine-options.js';
import type { Claimant, LogRecord } from './log-record.js';
import type { SharedLogMemberOptions } from './member-options.js';

/** The clock drift that is tolerated between members, as a fraction of the lease. */
const driftShare = 0.05;
/** How much longer than the others a member that cannot serve as leader waits before it claims leadership. */
const reluctanceMs = 500;
const pollsInLease = 10;
/** The longest interval between checks that the leader's database session is still open, in ms. */
const presencePollMs = 600;
/** The time that followers give a running leader to notice that its database session has ended, in ms. */
const presenceGraceMs = 300;
/** The successor if a leader steps down without naming one. The first member to claim leadership gets it. */
export const anyMember = '*';

/**
 * Decides when a follower may claim leadership by appending a `claim` record. Normally that is when the log has not
 * grown for a lease plus a margin. If the leader's records name its database session (a `Presence`), it gives up its
 * lease when that session ends, so followers then wait only for a short grace period.
 */
export class ClaimWatch {
  private lastAppendSeenAt = 0;
  private timeoutMs = 0;
  /** The member to which the last leader transferred leadership. For a new log, it is `anyMember`. */
  private successor: string | undefined = anyMember;
  /** The boot id of the process that last claimed leadership, unless that process has stepped down. */
  private claimedBy: string | undefined;
  /** Whether this member was asked to replace a missing leader (`nominate`), and has read no log record since. */
  private isClaimRequested = false;
  private hasLeaderEnded = false;
  private notBefore = 0;
  /** This member does not claim leadership before this time, because higher-priority members may be starting. */
  private startWaitUntil = -Infinity;
  private hasCaughtUp = false;
  private claimedTerm = 0;
  /** The leader's lease duration, according to the last log record. */
  private statedLeaseMs: number | undefined;
  /** The poll interval that the leader has asked for in the last log record. */
  private statedPollMs: number | undefined;
  /** The time since which every poll has found that the leader's database session has ended. */
  private absentSince = Infinity;
  /** The database session that shows that the leader is alive, according to the last log record. */
  private leaderPresence: Presence | undefined;
  private presenceCheckedAt = -Infinity;
  private hasReadFailed = false;
  ownPresence: Presence | undefined;
  /** The time since which the log is known to have no leader. */
  private vacantAt: number | undefined = -Infinity;
  isUnfit = false;
  isReluctant = false;

  constructor(private readonly options: Pick<SharedLogMemberOptions, 'self' | 'leaseMs' | 'random'>) {}

  /** The time at which this member last saw the log grow. */
  get seenAt(): number {
    return this.lastAppendSeenAt;
  }

  /** Whether the leader's records name a database session that shows that it is alive. */
  get watchesPresence(): boolean {
    return this.leaderPresence !== undefined;
  }

  /** The description of this member that is written into its records. */
  claimant(leaseMs: number): Claimant {
    const { self } = this.options;
    const { isReluctant, ownPresence: presence } = this;
    return { ...self, leaseMs, ...(presence !== undefined && { presence }), ...(isReluctant && { isReluctant }) };
  }

  /** The leader's lease duration according to the last record, or otherwise this member's own. */
  get leaseMs(): number {
    return this.statedLeaseMs ?? this.options.leaseMs;
  }

  /** How often a follower polls the log for appends that it was not notified about, in ms. */
  get pollMs(): number {
    const pollMs = this.statedPollMs ?? this.leaseMs / pollsInLease;
    return Math.min(pollMs, this.leaderPresence === undefined ? Infinity : presencePollMs);
  }

  /**
   * Returns the leader's database session if the next log read should check that it is still open. The check costs an
   * extra call if the log has grown, so it is omitted while the leader keeps writing.
   */
  presenceToCheck(now: number, { isLeaderLive }: { readonly isLeaderLive: boolean }): Presence | undefined {
    const { hasReadFailed } = this;
    this.hasReadFailed = false;
    const isQuiet = now >= Math.max(this.lastAppendSeenAt, this.presenceCheckedAt) + this.pollMs;
    // After a failed read, skip the check of the leader's session, so that a failing check cannot block every read.
    if (hasReadFailed || !(isQuiet || !isLeaderLive || this.absentSince !== Infinity)) return undefined;
    this.presenceCheckedAt = now;
    return this.leaderPresence;
  }

  readFailed(): void {
    this.hasReadFailed = true;
    this.absentSince = Infinity;
  }

  /** Called after each log read that found nothing new, with whether the leader's database session is open. */
  sawPresence(found: PresencePoll | undefined, now: number): void {
    this.absentSince = found === 'ended' ? Math.min(this.absentSince, now) : Infinity;
  }

  /** Returns why this member declines a request to take over leadership, or undefined if it accepts. */
  claimBlocker(now: number, { hasLeader }: { readonly hasLeader: boolean }): string | undefined {
    const silentMs = now - this.lastAppendSeenAt;
    if (hasLeader && silentMs < (2 * this.leaseMs) / 3) return `the leader wrote ${Math.round(silentMs)} ms ago`;
    if (now < this.startWaitUntil) return 'it is waiting for a member with a higher priority to start';
    return this.isUnfit ? 'it is currently not suitable as leader' : undefined;
  }

  /** Returns the next time at which this member might claim leadership, after a log read that found nothing new. */
  nextPollAfter(requestedAt: number, now: number): number {
    const instants = [this.dueAt, this.notBefore, this.startWaitUntil, (this.vacantAt ?? Infinity) + reluctanceMs];
    return Math.max(now + 1, Math.min(...instants.filter((instant) => instant > requestedAt)));
  }

  /**
   * Whether this member may claim leadership, after a log read that found nothing new.
   *
   * @param requestedAt - When that read was sent. The time of the response cannot be used, because it may have been
   * delayed.
   */
  isOpen(requestedAt: number): boolean {
    if (this.isUnfit || requestedAt < this.notBefore) return false;
    if (requestedAt < this.startWaitUntil) return false;
    const { self } = this.options;
    // If this process was the last leader, it need not wait for the lease, because it knows that it no longer leads.
    const isOwnTurn = this.isClaimRequested || this.successor === self.id || this.claimedBy === self.bootId;
    if (isOwnTurn) return true;
    if (!(this.hasLeaderEnded || this.successor === anyMember || requestedAt >= this.dueAt)) return false;
    this.vacantAt ??= requestedAt;
    return !this.isReluctant || requestedAt >= this.vacantAt + reluctanceMs;
  }

  /** Whether the leader's lease had certainly expired at `requestedAt`, the start of a read that found no writes. */
  hasLeaseExpired(requestedAt: number): boolean {
    return requestedAt >= this.dueAt;
  }

  /** Whether no process held the lease at `requestedAt`, the start of a log read that found no new writes. */
  isVacant(requestedAt: number): boolean {
    return this.successor !== undefined || this.hasLeaderEnded || this.hasLeaseExpired(requestedAt);
  }

  started(waitUntil: number): void {
    this.startWaitUntil = waitUntil;
  }

  /**
   * Called after each log read that found nothing new. Ends the startup wait for higher-priority members unless the log
   * is new or its leader has stepped down, because that wait must not delay a failover.
   */
  caughtUp(): void {
    this.hasCaughtUp = true;
    if (this.successor === undefined) this.startWaitUntil = -Infinity;
  }

  moved(now: number): void {
    const { leaseMs } = this;
    const { random, self } = this.options;
    this.lastAppendSeenAt = now;
    // The extra delay `spreadMs` keeps members from claiming leadership concurrently, and is shorter for a higher
    // priority. It does not grow with a lease that is long only to save writes.
    const isLeaseLong = this.leaderPresence !== undefined || this.statedPollMs !== undefined;
    const scaleMs = isLeaseLong ? Math.min(leaseMs, defaultLeaseMs) : leaseMs;
    const spreadMs = (scaleMs / 4) * (1 - Math.min(self.priority, 1000) / 1000) + (scaleMs / 10) * random();
    this.timeoutMs = leaseMs * (1 + driftShare) + spreadMs;
  }

  follow(record: LogRecord): void {
    if (this.hasCaughtUp) this.startWaitUntil = -Infinity;
    const isRelease = record.kind === 'release';
    this.successor = isRelease ? (record.to ?? anyMember) : undefined;
    this.claimedBy = isRelease ? undefined : record.by.bootId;
    this.isClaimRequested = false;
    this.vacantAt = undefined;
    // A leader that steps down (`release`) has no lease. Followers wait only to let its successor take over first.
    const { leaseMs, pollMs } = record.by;
    this.statedLeaseMs = isRelease ? Math.min(leaseMs ?? Infinity, defaultLeaseMs) + (pollMs ?? 0) : leaseMs;
    this.statedPollMs = isRelease ? undefined : pollMs;
    this.leaderPresence = isRelease ? undefined : record.by.presence;
    this.absentSince = Infinity;
    // Only a new leader resets `hasLeaderEnded`: a dead leader's records may be read after its death was detected.
    if (record.kind === 'claim') this.hasLeaderEnded = false;
  }

  /** Called when a snapshot has replaced unread log records, which may include a change of leader. */
  skipped(): void {
    this.successor = undefined;
    this.hasLeaderEnded = false;
    this.leaderPresence = undefined;
    this.absentSince = Infinity;
  }

  /** Called when this member is asked to take over (`nominate`) by a caller that believes the leader is gone. */
  requestClaim(): void {
    this.isClaimRequested = true;
  }

  leaderEnded(): void {
    this.hasLeaderEnded = true;
  }

  /**
   * Records an attempt to claim leadership, and returns whether it is the first for this term. While the server rejects
   * writes, the same attempt is repeated.
   */
  claimed(term: number): boolean {
    this.isClaimRequested = false;
    this.hasLeaderEnded = false;
    const isNewTerm = term !== this.claimedTerm;
    this.claimedTerm = term;
    return isNewTerm;
  }

  /** Called when this member has stepped down. It delays its next attempt to lead, so that others can go first. */
  yielded(now: number): void {
    const { leaseMs, self } = this.options;
    this.notBefore = now + Math.min(leaseMs / 2, reluctanceMs) + (self.pollMs ?? 0);
  }

  /** The time at which this member may claim leadership if the log does not grow. */
  private get dueAt(): number {
    // A member that cannot serve must claim leadership last. It waits one more poll interval, because the other members
    // may take that long to notice that the leader's database session has ended.
    const graceMs = presenceGraceMs + (this.isReluctant ? this.pollMs : 0);
    return Math.min(this.lastAppendSeenAt + this.timeoutMs, this.absentSince + graceMs);
  }
}
