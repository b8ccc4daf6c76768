import type { ReplicaId, Term } from '../ids.js';
import { invariant } from '../invariant.js';
import type { RaftOptions, VoterOptions } from '../options.js';
import type { Prng } from '../prng.js';

/**
 * A rejected pre-vote is retried after 1 to 1.7 times a base delay. The base delay grows by this factor with each
 * attempt.
 */
const retryGrowth = 1.5;
const retrySpread = 0.7;
/**
 * After the leader's process has exited, the voters start their campaigns in order of priority. The interval between
 * two voters is this factor times `campaignRetryMs`.
 */
const retryDelaysPerRank = 2;

/**
 * Decides when a replica starts a campaign.
 *
 * The voters are ranked by priority, and the election timeout range is divided into one slot per rank. Each replica
 * picks a random timeout within its slot (Raft §5.2), so the voter with the highest priority is usually the only
 * candidate. Priority never affects a vote, because a veto by priority could leave a group without a leader
 * permanently.
 */
export class ElectionClock {
  /** When to start the next campaign, unless a message from a leader arrives first. It is not used on a leader. */
  campaignAt = Number.POSITIVE_INFINITY;
  /** When the last message from a leader arrived. `releaseLeader` resets it. See `hasLiveLeader`. */
  private leaderContactAt = Number.NEGATIVE_INFINITY;
  private lastLeaderContact: ReplicaId | undefined;
  /** When this replica lost its leader. It is undefined while the replica has a leader. */
  leaderlessSince: number | undefined;
  /** This replica does not start an election before this time, so that a candidate earlier in `ranking` can win. */
  deferUntil = Number.NEGATIVE_INFINITY;
  /**
   * A peer whose process has exited. Until the time `until`, its delayed messages from that term do not count as
   * evidence that it is alive.
   */
  private gone: { readonly peer: ReplicaId; readonly term: Term; readonly until: number } | undefined;
  nominatedAt = Number.NEGATIVE_INFINITY;
  private attempts = 0;
  /** The voters, by descending priority and then by id. The list is empty if this replica may not campaign. */
  private ranking: readonly ReplicaId[] = [];
  private ownPriority = 0;
  /** The number of voters with a higher priority. */
  private outrankedBy = 0;
  /** The time until which a replica that has just started postpones its first campaign. See `priorityWaitMs`. */
  private startWaitUntil = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly options: RaftOptions,
    private readonly prng: Prng,
  ) {}

  /** When the next campaign is due, including the `priorityWaitMs` delay of a replica that has just started. */
  get dueAt(): number {
    return Math.max(this.campaignAt, this.startWaitUntil);
  }

  start(now: number): void {
    const waitMs = this.outrankedBy * (this.options.priorityWaitMs ?? 0);
    if (waitMs > 0) this.startWaitUntil = now + waitMs;
    // The only voter of a group does not have to wait for a leader.
    if (this.ranking.length === 1) this.campaignAt = now;
    else this.restart(this.options.campaignsAtStart === true ? now - this.options.electionTimeoutMinMs : now);
  }

  /**
   * Ranks the voters of the current configuration. The caller passes an empty list if this replica may not campaign.
   */
  rank(voters: readonly VoterOptions[]): void {
    const ranked = [...voters].sort((left, right) => right.priority - left.priority || (left.id < right.id ? -1 : 1));
    this.ranking = ranked.map((voter) => voter.id);
    this.ownPriority = voters.find((voter) => voter.id === this.options.id)?.priority ?? 0;
    this.outrankedBy = voters.filter((voter) => voter.priority > this.ownPriority).length;
    if (this.ranking.length === 0) this.campaignAt = Number.POSITIVE_INFINITY;
  }

  /**
   * Starts the election timer of a replica that has just become a voter. It waits a full timeout, like any other voter.
   */
  joinIn(now: number): void {
    if (this.campaignAt === Number.POSITIVE_INFINITY) this.restart(now);
  }

  restart(now: number): void {
    if (this.ranking.length > 0) this.campaignAt = now + this.randomTimeout();
  }

  /** Whether this replica is still postponing its first campaign after a start. See `priorityWaitMs`. */
  isInStartWait(now: number): boolean {
    return now < this.startWaitUntil;
  }

  endStartWait(): void {
    this.startWaitUntil = Number.NEGATIVE_INFINITY;
  }

  recordLeaderContact(now: number, leader: ReplicaId): void {
    this.endStartWait();
    this.leaderContactAt = now;
    this.lastLeaderContact = leader;
    this.leaderlessSince = undefined;
    this.gone = undefined;
    this.attempts = 0;
    this.restart(now);
  }

  lostLeader(now: number): void {
    this.leaderlessSince ??= now;
    this.attempts = 0;
  }

  /** Lets this replica vote again immediately, because the last known leader has exited or has given up leadership. */
  releaseLeader(): void {
    this.leaderContactAt = Number.NEGATIVE_INFINITY;
    this.lastLeaderContact = undefined;
  }

  wasLastLeaderContact(peer: ReplicaId): boolean {
    return this.lastLeaderContact === peer;
  }

  hadLeaderContactWithin(now: number, windowMs: number): boolean {
    return now - this.leaderContactAt < windowMs;
  }

  /**
   * Records that the process of a peer has exited.
   *
   * @returns Whether this is the first such report for the peer and term. The driver repeats the report for each
   * refused connection.
   */
  peerGone(now: number, { peer, term }: { readonly peer: ReplicaId; readonly term: Term }): boolean {
    const isNew = this.gone?.peer !== peer || this.gone.term !== term;
    this.gone = { peer, term, until: now + this.options.heartbeatIntervalMs };
    return isNew;
  }

  /** Returns whether a message from this peer in this term is presumed to have been sent before its process exited. */
  isGone(now: number, { peer, term }: { readonly peer: ReplicaId; readonly term: Term }): boolean {
    return this.gone?.peer === peer && term <= this.gone.term && now < this.gone.until;
  }

  /**
   * Schedules a campaign after the leader's process has exited. The replica does not wait for the election timeout, but
   * only long enough for the replicas ahead of it in priority order to go first.
   */
  campaignByRank(now: number, leader: ReplicaId): void {
    this.lostLeader(now);
    const { campaignRetryMs, electionTimeoutMinMs } = this.options;
    const rank = this.ranking.filter((id) => id !== leader).indexOf(this.options.id);
    if (rank < 0) return;
    const lastResortMs = this.ownPriority === 0 ? electionTimeoutMinMs : 0;
    const delayMs =
      rank * retryDelaysPerRank * campaignRetryMs + this.prng.between(0, campaignRetryMs / 3) + lastResortMs;
    this.campaignAt = Math.min(this.campaignAt, now + delayMs);
  }

  /**
   * Starts this replica's election early, because the higher-ranked `candidate` that it was waiting for lacks entries.
   * This brings forward at most one election, so it cannot cause an election storm.
   */
  waitNoLonger(now: number, candidate: ReplicaId): void {
    const rank = this.ranking.indexOf(candidate);
    if (rank < 0 || rank > this.ranking.indexOf(this.options.id) || this.ownPriority === 0) return;
    if (this.leaderlessSince === undefined || now < this.deferUntil) return;
    this.campaignAt = Math.min(this.campaignAt, now + this.prng.between(0, this.options.campaignRetryMs / 6));
  }

  forgetRefusals(): void {
    this.attempts = 0;
  }

  /** Schedules a retry, with exponential backoff, after a campaign was rejected or received no response. */
  retrySoon(now: number): void {
    const { campaignRetryMs, electionTimeoutMinMs } = this.options;
    const base = Math.min(campaignRetryMs * retryGrowth ** this.attempts, electionTimeoutMinMs);
    this.attempts += 1;
    if (this.ranking.length > 0) this.campaignAt = now + base * this.prng.between(1, 1 + retrySpread);
  }

  /**
   * Briefly delays this replica's campaign after it has granted a pre-vote to a candidate ahead of it in priority
   * order, because two candidates that both win their pre-votes split the votes. The total delay is limited to one
   * election timeout, in case that candidate cannot win.
   */
  deferTo(now: number, candidate: ReplicaId): void {
    const rank = this.ranking.indexOf(candidate);
    if (rank < 0 || rank > this.ranking.indexOf(this.options.id)) return;
    this.leaderlessSince ??= now;
    const latest = this.leaderlessSince + this.options.electionTimeoutMaxMs;
    this.deferUntil = Math.min(now + 2 * this.options.campaignRetryMs, latest);
    this.campaignAt = Math.max(this.campaignAt, this.deferUntil);
  }

  private randomTimeout(): number {
    const { electionTimeoutMinMs, electionTimeoutMaxMs } = this.options;
    const rank = this.ranking.indexOf(this.options.id);
    invariant(rank >= 0, 'a replica that campaigns is a voter');
    const slotMs = (electionTimeoutMaxMs - electionTimeoutMinMs) / this.ranking.length;
    const lastResortMs = this.ownPriority === 0 ? electionTimeoutMaxMs : 0;
    return electionTimeoutMinMs + (rank + this.prng.next()) * slotMs + lastResortMs;
  }
}
