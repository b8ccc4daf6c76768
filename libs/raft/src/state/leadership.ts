import { memberOf, type Configuration } from '../configuration.js';
import type { LogIndex, ReplicaId } from '../ids.js';
import type { RaftOptions } from '../options.js';
import { quorumValue } from '../quorum.js';
import { Follower } from './follower.js';
import { ReadQueue } from './read-queue.js';

/** A leadership transfer that is in progress (dissertation §3.10). */
export interface Transfer {
  readonly target: ReplicaId;
  readonly abortAt: number;
  /**
   * The earliest time at which to send or resend TimeoutNow. The first one is sent as soon as the target has the whole
   * log.
   */
  urgeAt: number;
}

/** The state that exists only while a replica is the leader. */
export class Leadership {
  /** All replicas that receive the log: the other members, and any removed member until its removal is committed. */
  followers: readonly Follower[] = [];
  /** The followers that are no longer members. */
  departing: readonly Follower[] = [];
  voters: readonly Follower[] = [];
  readonly reads = new ReadQueue();
  /**
   * True once an entry of the leader's own term is committed. The leader's state is then current, and it can serve
   * reads (Raft §8).
   */
  committedInTerm = false;
  /** The number of bytes in entries that are appended but not committed. `maxUncommittedBytes` limits it. */
  uncommittedBytes = 0;
  heartbeatAt: number;
  /** When to send the commit index to followers that have not received it with an AppendEntries request by then. */
  commitNoticeAt = Number.POSITIVE_INFINITY;
  transfer: Transfer | undefined;
  /**
   * When leadership transfers to higher-priority followers were last postponed. A follower's period of uninterrupted
   * contact (`priorityTakeoverStableMs`) is measured from no earlier than this time.
   */
  takeoverPostponedAt = Number.NEGATIVE_INFINITY;
  /** How long the leader's most recent log writes took to become durable on its own disk, oldest first. */
  readonly recentWritesMs: number[] = [];
  /**
   * False for a leader that is being removed. It remains the leader until the change is committed, but does not count
   * towards any majority (dissertation §4.2.2).
   */
  private isVoter = false;
  private byId: ReadonlyMap<ReplicaId, Follower> = new Map();

  constructor(
    private readonly id: ReplicaId,
    configuration: Configuration,
    private readonly options: RaftOptions,
    from: { readonly now: number; readonly nextIndex: LogIndex },
  ) {
    this.heartbeatAt = from.now + options.heartbeatIntervalMs;
    this.reconfigure(configuration, from);
  }

  reconfigure(configuration: Configuration, from: { readonly now: number; readonly nextIndex: LogIndex }): void {
    const followers: Follower[] = [];
    for (const member of configuration.members) {
      if (member.id === this.id) continue;
      const follower = this.byId.get(member.id) ?? new Follower(member.id, from);
      follower.member = member;
      followers.push(follower);
    }
    for (const follower of this.followers) {
      if (memberOf(configuration, follower.peer) !== undefined) continue;
      follower.member = undefined;
      followers.push(follower);
    }
    this.followers = followers;
    this.departing = followers.filter((follower) => follower.member === undefined);
    this.voters = followers.filter((follower) => follower.member?.kind === 'voter');
    this.isVoter = memberOf(configuration, this.id)?.kind === 'voter';
    this.byId = new Map(followers.map((follower) => [follower.peer, follower]));
  }

  /** Stops sending messages to a follower that has been removed. */
  dismiss(departed: Follower): void {
    this.followers = this.followers.filter((follower) => follower !== departed);
    this.departing = this.departing.filter((follower) => follower !== departed);
    this.byId = new Map(this.followers.map((follower) => [follower.peer, follower]));
  }

  followerOf(peer: ReplicaId): Follower | undefined {
    return this.byId.get(peer);
  }

  /**
   * Returns the largest value that a majority of the voters have reached. `own` is the leader's value, which counts
   * only if it is a voter, and `of` returns the value of each other voter.
   */
  quorumOf(own: number, of: (follower: Follower) => number): number {
    const values = this.isVoter ? [own] : [];
    // A voter that has lost its disk has also lost its votes and acknowledgements, so the quorum must form without it.
    for (const follower of this.voters) values.push(follower.hasLostStore ? Number.NEGATIVE_INFINITY : of(follower));
    return quorumValue(values);
  }

  /** Returns the last time at which a quorum, including this replica, was in contact. */
  quorumContactAt(now: number): number {
    return this.quorumOf(now, (follower) => follower.lastContactAt);
  }

  /**
   * Returns the time at which the leader's lease expires. A follower does not vote for another candidate for an
   * election timeout after it *receives* a request, which cannot be before the request was *sent*. The lease is
   * therefore based on the send times of the requests, not on the arrival times of the responses. A leadership transfer
   * overrides leader stickiness, so it ends the lease.
   */
  leaseUntil(now: number): number {
    if (this.transfer !== undefined) return 0;
    if (this.voters.length === 0) return Number.POSITIVE_INFINITY;
    const confirmedAt = this.quorumOf(now, (follower) => follower.confirmedSentAt);
    return Number.isFinite(confirmedAt) ? confirmedAt + this.options.electionTimeoutMinMs : 0;
  }

  /**
   * Returns the highest request id such that every member of some quorum has responded in this term to that request or
   * a later one.
   */
  quorumConfirmedRequest(): number {
    return this.quorumOf(Number.POSITIVE_INFINITY, (follower) => follower.confirmedRequestId);
  }
}
