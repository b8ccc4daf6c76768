import type { ReplicaId, Term } from '../ids.js';

/** One attempt to become leader: a pre-vote (dissertation §9.6), then the election itself (Raft §5.2). */
export interface Campaign {
  readonly kind: 'preVote' | 'vote';
  /** The term that the replica is trying to win. In a pre-vote, it is the current term plus one. */
  readonly term: Term;
  readonly why: string;
  /**
   * True if the current leader requested this election. Voters then vote even though they are in contact with that
   * leader.
   */
  readonly leadershipTransfer: boolean;
  /** The recipients of this campaign's requests whose responses still count, by request id. */
  readonly requests: Map<number, ReplicaId>;
  /** When each peer granted its vote or pre-vote. */
  readonly granted: Map<ReplicaId, number>;
  readonly rejectedBy: Set<ReplicaId>;
  /** In an election, when to resend RequestVote to the voters that have not responded. */
  resendAt: number;
  /**
   * The time at which the candidate stops waiting for voters that have not responded, and schedules a new campaign. It
   * is `Infinity` until a voter rejects the request.
   */
  waitUntil: number;
}
