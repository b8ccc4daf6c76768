import type { CallAuthenticator } from '../wire/signing/call-authenticator.js';
import type { MemberOptions, GroupMember } from '../primitives/member.js';
import type { FailureKind } from '../wire/calls/classify-failure.js';

/** The member that a `LeaderDirectory` has found to be the leader, and the term in which it leads. */
export interface Leader {
  readonly id: string;
  readonly url: string;
  readonly term: number;
}

/**
 * The options of a {@link LeaderDirectory}. Set either `members` or `addresses`. All numeric options must be integers.
 */
export interface LeaderDirectoryOptions {
  /** The name of the group whose leader the directory tracks. A name has 1 to 64 characters from `a-z A-Z 0-9 _ -`. */
  readonly group: string;
  /**
   * The initial member list, which is the same list that the members are configured with. The directory learns about
   * later membership changes from the members.
   *
   * A configured address takes precedence over a learned one. The directory ignores a received list that has invalid
   * URLs or more than 31 members, and a member whose group id differs from that of most members.
   */
  readonly members?: readonly MemberOptions[];
  /**
   * Replaces `members` for a group on PostgreSQL or etcd. The list has 1 to 31 URLs at which any instance of the group
   * responds, such as the URL of a Kubernetes Service. The directory calls the leader at the leader's own URL, so that
   * URL must be reachable from this process. In this mode, the directory needs no majority and makes no nominations.
   */
  readonly addresses?: readonly string[];
  /**
   * Authenticates the directory's calls to the members, and must match the group's `auth` option. `'none'` disables
   * authentication.
   */
  readonly auth: CallAuthenticator | 'none';
  /**
   * The interval in ms at which the directory checks that the known leader is still the leader. The maximum is 60000,
   * and the default is 3000. With 0, the directory sends no periodic heartbeats, and checks only after a failed or late
   * call or when you call `checkLeader`.
   */
  readonly heartbeatIntervalMs?: number;
  /**
   * The pause in ms between two rounds of status requests while there is no leader. The range is 5 to 1000, and the
   * default is 25. During a long search, the pause grows to ten times this value.
   */
  readonly pollIntervalMs?: number;
  /**
   * How long the directory waits for a member's status, in ms. For a slow member, the wait grows to four times this
   * value, and a late response still counts. The range is 10 to 10000, and the default is 250.
   */
  readonly probeTimeoutMs?: number;
  /**
   * The minimum time in ms between two nominations by this directory. A nomination asks a member to start an election.
   * The range is 50 to 60000, and the default is 250.
   */
  readonly nominationIntervalMs?: number;
  /**
   * The time in ms that `call` waits for a response before it checks whether the called member is still the leader.
   * While that member remains the leader, the attempt continues.
   *
   * With `retryIndeterminate`, a second attempt starts after half of the remaining time, but never before
   * `attemptTimeoutMs`. The first attempt continues, and the earlier outcome counts.
   *
   * With 0, an attempt waits until the deadline of the call. The maximum is 600000, and the default is 1500.
   */
  readonly attemptTimeoutMs?: number;
  /**
   * The maximum number of concurrent calls, including those that are waiting for a leader. Further calls reject with a
   * `BackpressureError`. The range is 1 to 1000000, and the default is 16384.
   */
  readonly callsMax?: number;
  /** Receives an event for each observation and action of the directory, for logging. The function must not throw. */
  readonly trace?: (event: DirectoryEvent) => void;
}

/** An event that a `LeaderDirectory` passes to its `trace` option. */
export type DirectoryEvent =
  | { readonly kind: 'adopted'; readonly leader: Leader; readonly searchedMs: number }
  /**
   * The directory suspects the leader, because a call or a heartbeat failed or the member reported that it is not the
   * leader.
   */
  | { readonly kind: 'doubted'; readonly leader: Leader; readonly why: string }
  /** The directory learned that the group's members or their priorities have changed. */
  | {
      readonly kind: 'membersLearned';
      readonly from: string;
      readonly asOfIndex: number;
      readonly members: readonly GroupMember[];
    }
  | { readonly kind: 'nominated'; readonly nominee: string; readonly observedTerm: number }
  | { readonly kind: 'nominationRefused'; readonly nominee: string; readonly why: string }
  | { readonly kind: 'waiting'; readonly why: string }
  /** A request to one member failed. The directory continues to look for the leader without that response. */
  | { readonly kind: 'memberFailed'; readonly member: string; readonly what: string; readonly why: string };

/** The options of `LeaderDirectory.call`. */
export interface CallOptions {
  /** The deadline of the call in ms, on the time scale of `performance.now()`. The default is 5 s from now. */
  readonly deadline?: number;
  /**
   * Whether to retry an attempt even if it may have had an effect. Set this only for idempotent calls, for example
   * calls that send the same idempotency key in each attempt.
   */
  readonly retryIndeterminate?: boolean;
  /** Overrides the directory's `attemptTimeoutMs`. */
  readonly attemptTimeoutMs?: number;
  /**
   * Classifies an error from `fn`, which determines whether the call is retried. The default recognizes the errors of
   * this package, of Node.js sockets, of undici and of fetch, as well as responses with status 421.
   */
  readonly classify?: (error: unknown) => FailureKind;
  /** Aborts the call before its deadline. */
  readonly signal?: AbortSignal;
}

/** The context that `call` passes to its function for each attempt. */
export interface Attempt {
  /** Aborted when this attempt times out or is abandoned. Pass it to the request. */
  readonly signal: AbortSignal;
  /** The deadline of this attempt in ms, on the time scale of `performance.now()`. */
  readonly deadline: number;
  /** The number of this attempt, starting at 1. */
  readonly number: number;
  /**
   * Whether this attempt starts alongside a late one. Send it on a new connection, because a firewall may have
   * forgotten all open ones.
   */
  readonly isRepeat?: boolean;
  /**
   * Whether another attempt may have had an effect. If so, a rejection of this attempt does not prove that the call had
   * no effect. Read it after the response has arrived: an attempt that has read `false` is abandoned when a second
   * attempt starts.
   */
  readonly indeterminateBefore: boolean;
}
