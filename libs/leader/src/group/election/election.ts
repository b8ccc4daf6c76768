import type { Role } from '@quorumkit/raft/internal';
import type { Observable } from 'rxjs';

/**
 * A fencing token, which a leader sends with its calls to other services as proof of its leadership (Kleppmann, "How to
 * do distributed locking"). A guard in the called service rejects a term that is lower than the highest one it has
 * seen.
 */
export interface Fence {
  readonly group: string;
  readonly term: number;
}

/** One member's role, known leader and log position at one moment. {@link Election.state} returns it. */
export interface ElectionState {
  /** The name of the group. */
  readonly group: string;
  /** The id of this member. */
  readonly id: string;
  /** This member's Raft role. It is `stopped` before the application has started and after it has shut down. */
  readonly role: Role | 'stopped';
  /** This member's current term, a number that increases with each election. It is 0 while the role is `stopped`. */
  readonly term: number;
  /** The id of the leader, which may be this member. Undefined while no leader is known. */
  readonly leader: string | undefined;
  /** The URL of the leader. Undefined while no leader is known. */
  readonly leaderUrl: string | undefined;
  /**
   * True if this member is the leader, has applied all entries of earlier terms, and has finished its `@OnElected`
   * methods.
   */
  readonly serving: boolean;
  /** The index of the last entry in this member's log, whether or not that entry is committed. */
  readonly lastLogIndex: number;
  /** The term of the last entry in this member's log. */
  readonly lastLogTerm: number;
  /** The highest log index that this member knows to be committed. */
  readonly commitIndex: number;
  /** The highest log index that this member has applied. */
  readonly appliedIndex: number;
  /** On a leader that is transferring leadership, the id of the target member. Otherwise undefined. */
  readonly transferringTo: string | undefined;
}

/**
 * Reports which member leads the group, as seen by this member, and lets the leader give up its leadership. Inject it
 * with `@InjectElection(group)`.
 *
 * Each term has at most one leader, and terms only increase. Each observable emits the current value on subscription,
 * and then every change in order.
 *
 * A leader may have lost its leadership by the time your code acts on a result. To protect writes to another system,
 * send the fencing token from {@link Election.verifyLeader} with them.
 *
 * @example
 * ```ts
 * @Injectable()
 * class Exports {
 *   constructor(@InjectElection() private readonly election: Election) {}
 *
 *   async write() {
 *     const { term } = await this.election.verifyLeader();
 *     // Send `term` with the write, so that the receiver can reject a former leader.
 *   }
 * }
 * ```
 */
export abstract class Election {
  /** Returns this member's current state. The returned object is not updated afterwards. */
  abstract state(): ElectionState;
  /**
   * Emits the state when the role, the term, the leader, `transferringTo` or `serving` changes. It does not emit when
   * only a log index changes, so the indexes are those at the time of the emission.
   */
  abstract readonly state$: Observable<ElectionState>;
  /** Emits this member's current role, and then each change of the role. */
  abstract readonly role$: Observable<ElectionState['role']>;
  /** Emits the id of the current leader, and then each change. It emits undefined while no leader is known. */
  abstract readonly leader$: Observable<string | undefined>;

  /**
   * Checks locally, without a network call, whether this member is the leader and its lease is valid. The lease is the
   * period after the last contact with a quorum in which the election timeout rules out another leader.
   *
   * The lease is measured on a monotonic clock, so the first call after a process pause that outlasts the lease returns
   * false. A suspension of the whole machine is detected as far as its wall clock shows it.
   *
   * This check is not enough to protect a write to another system. Use {@link Election.verifyLeader} for that.
   */
  abstract isLeader(): boolean;
  /**
   * Confirms with a quorum that this member was the leader at some time after the call, and resolves to a fencing
   * token. It costs one round trip to a quorum.
   *
   * `deadline` is a point in time in ms, on the scale of `performance.now()`. It defaults to `limits.deadlineMs` (5 s)
   * after the call.
   *
   * @throws `NotLeaderError` if this member is not the leader.
   * @throws `BackpressureError` if `limits.readsMax` calls are already waiting for a quorum.
   * @throws `DeadlineExceededError` if no quorum confirmed the leadership before the deadline.
   */
  abstract verifyLeader(options?: { readonly deadline?: number }): Promise<Fence>;
  /**
   * Suggests that this member start an election now. The suggestion is rate-limited, never overrides a vote, and may
   * have no effect.
   */
  abstract nominate(): void;
  /**
   * Transfers leadership to another member. The `@OnDeposed` methods run and are awaited first, and then the target
   * takes over. Resolves when this member is no longer the leader.
   *
   * @param to - The id of the target. Defaults to the most up-to-date follower among those with the highest priority.
   * @throws `NotLeaderError` if this member is not the leader.
   * @throws `TransferFailedError` if no member took over. This member is then still the leader.
   * @throws `DeadlineExceededError` if the transfer did not end within `limits.transferTimeoutMs`.
   */
  abstract transferLeadership(to?: string): Promise<void>;
  /**
   * Runs the `@OnDeposed` methods, and then gives up leadership without choosing a successor. Does nothing if this
   * member is not the leader.
   */
  abstract resign(reason?: string): Promise<void>;
}
