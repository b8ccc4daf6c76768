// `step` dispatches each input to the rule that handles it. A folder in this list must not import from a folder above
// it, and ESLint enforces that order:
//
// - election/: PreVote, RequestVote and nominations
// - membership/: membership changes, learners and recovery from lost storage
// - leadership/: proposals, reads, the choice of a successor and leadership transfer
// - replication/: AppendEntries requests and responses, the commit rule and heartbeats
// - snapshot/: log compaction and snapshot installation
// - state.ts and state/: the election timer, the members and, on a leader, each follower's progress
// - log/: the in-memory log, and how much of it is durable
//
// A message is sent only after the state that it reports is durable. `RaftState.send` is the only place that makes this
// decision. Messages that do not have to wait use `sendImmediately`, whose comment explains why that is safe.

import type { Effects, RaftStatus } from './effect.js';
import { campaignDeadline, concludeElection, tickCampaign } from './election/campaign.js';
import { forgetLeader, nominate, peerGone } from './election/nomination.js';
import type { Entry, StoredState } from './entry.js';
import type { LogIndex, ReplicaId, Term } from './ids.js';
import type { Input } from './input.js';
import { unreachable } from './invariant.js';
import { noteOwnWrite } from './leadership/disk-speed.js';
import { decideHandOver, type HandOver } from './leadership/transfer-policy.js';
import { postponeTakeover } from './leadership/priority-takeover.js';
import { propose } from './leadership/propose.js';
import { readIndex } from './leadership/read-index.js';
import { startTransfer, stepDown } from './leadership/transfer.js';
import { changeMembership } from './membership/change-membership.js';
import type { RaftOptions } from './options.js';
import { receiveMessage } from './receive-message.js';
import { compactLog } from './snapshot/compact-log.js';
import { RaftState } from './state.js';
import { leaderDeadline, settleLeader, tickLeader } from './tick-leader.js';

declare const opaque: unique symbol;

/**
 * One replica of a Raft group. The object is mutable and opaque, and belongs to one driver. Create it with
 * {@link createRaft}, and access it only through the functions of this package.
 */
export interface Raft {
  readonly [opaque]: 'Raft';
}

/** What a leader knows about one follower. */
export interface PeerProgress {
  readonly peer: ReplicaId;
  /** The follower's log is durable and matches the leader's log up to this index. */
  readonly matchIndex: LogIndex;
  readonly nextIndex: LogIndex;
  readonly state: 'probe' | 'replicate' | 'snapshot';
  /**
   * When the last response arrived, in ms on the driver's clock. It is undefined until the follower first responds to
   * this leader in this term.
   */
  readonly lastContactAt: number | undefined;
  /**
   * The duration of the follower's last write in ms, from sending the entries until the follower reported them durable.
   * It is `Infinity` before the first write.
   */
  readonly lastWriteTookMs: number;
}

/** The stored state of a replica that has never run: term 0, no vote, no snapshot and no entries. */
export const emptyStoredState: StoredState = Object.freeze({
  hardState: Object.freeze({ term: 0 as Term, votedFor: undefined }),
  snapshot: undefined,
  entries: Object.freeze([]),
});

/**
 * Creates a replica from the state that its log store loaded. The replica starts as a follower (or a learner, if it is
 * not a voter) and knows no leader.
 *
 * @param options The result of {@link parseRaftOptions}.
 * @param stored Exactly the state that was durable. Entries that were lost in a crash must be absent, not guessed.
 * @param now The time on the driver's monotonic clock, in ms. All later steps must use the same clock.
 * @throws InvariantViolation if a correct run cannot have produced `stored`.
 */
export function createRaft(options: RaftOptions, stored: StoredState, now: number): Raft {
  return new RaftState(options, stored, now) as unknown as Raft;
}

/**
 * Passes one input to the replica, and returns the work that the driver must do as a result. The function is
 * synchronous and performs no I/O. It is deterministic: the same options, stored state, inputs and times produce the
 * same effects.
 *
 * The driver passes inputs one at a time, and carries out every effect in the order that {@link Effects} documents. It
 * does not have to report lost messages, because the core detects them by timeout.
 *
 * @param now The time on the driver's monotonic clock, in ms. If it is lower than an earlier value, the earlier value
 * is used.
 * @throws InvariantViolation if a guarantee of the algorithm is about to be violated. The replica is then unusable, and
 * its process must exit.
 */
export function step(raft: Raft, input: Input, now: number): Effects {
  const state = stateOf(raft);
  state.beginStep(now);
  dispatch(state, input);
  if (state.leadership !== undefined) settleLeader(state, state.leadership);
  return state.finishStep();
}

function dispatch(state: RaftState, input: Input): void {
  switch (input.kind) {
    case 'tick':
      return state.leadership === undefined ? tickCampaign(state) : tickLeader(state, state.leadership);
    case 'message':
      return receiveMessage(state, input.from, input.message);
    case 'persisted':
      noteOwnWrite(state, input.sequence);
      state.durability.persisted(input.sequence);
      return concludeElection(state);
    case 'propose':
      return propose(state, input.proposals);
    case 'peerGone':
      return peerGone(state, input.peer);
    case 'forgetLeader':
      return forgetLeader(state, input.observedTerm);
    case 'nominate':
      return nominate(state, input.observedTerm);
    case 'transferLeadership':
      return startTransfer(state, input);
    case 'postponeTakeover':
      return postponeTakeover(state);
    case 'stepDown':
      return stepDown(state, input.reason);
    case 'readIndex':
      return readIndex(state, input.id);
    case 'changeMembership':
      return changeMembership(state, input);
    case 'snapshotTaken':
      return compactLog(state, input);
    default:
      return unreachable(input);
  }
}

/**
 * Returns the time at which the driver must pass the next `tick`, in ms on the driver's clock. Any step can change it.
 */
export function nextDeadline(raft: Raft): number {
  const state = stateOf(raft);
  return state.leadership === undefined ? campaignDeadline(state) : leaderDeadline(state, state.leadership);
}

/**
 * Returns the replica's status as of the last step. Unlike `Effects.status`, which reports only certain changes, the
 * result is always current.
 */
export function statusOf(raft: Raft): RaftStatus {
  return stateOf(raft).status();
}

/** Returns the entries in the range [from, toExclusive) that are in memory, whether or not they are committed. */
export function entriesOf(raft: Raft, from: LogIndex, toExclusive: LogIndex): readonly Entry[] {
  return stateOf(raft).log.slice(from, toExclusive);
}

/**
 * Returns the term of the entry at `index`, or undefined if the log has no such entry or has discarded its term in a
 * compaction.
 */
export function entryTerm(raft: Raft, index: LogIndex): Term | undefined {
  return stateOf(raft).log.termAt(index);
}

/**
 * Returns the leader's replication progress for each follower. The result is empty if this replica is not the leader.
 */
export function progressOf(raft: Raft): readonly PeerProgress[] {
  const followers = stateOf(raft).leadership?.followers ?? [];
  return followers.map(({ peer, matchIndex, nextIndex, state, lastContactAt, hasResponded, lastWriteTookMs }) => ({
    peer,
    matchIndex,
    nextIndex,
    state,
    lastContactAt: hasResponded ? lastContactAt : undefined,
    lastWriteTookMs,
  }));
}

/**
 * Reports whether this leader should transfer leadership as of the last step, why, and to which successors. It returns
 * undefined if no transfer is due. The call does not change the replica.
 *
 * A driver that sets `driverHandsOver` calls this function about once per heartbeat interval. If a transfer is due, the
 * driver stops its leader-only work and then passes `{ kind: 'transferLeadership', target, reason }` to `step`. To
 * decline the transfer, it passes the input `postponeTakeover` instead.
 *
 * The core considers only voters that are in contact with the leader and have not lost their storage. The successor
 * depends on the reason:
 *
 * - `priority`: the highest-priority voter that has all committed entries and has completed its stable period.
 * - `slowDisk` or `unfit`: the highest-priority voter that has caught up and has a fast disk, as defined by
 *   `slowFsyncMs`. The leader remains the leader if there is no suitable successor.
 *
 * During a transfer, the leader rejects proposals with the reason `transferring`. It aborts a transfer that has not
 * succeeded within `electionTimeoutMaxMs`.
 *
 * @param driver Pass `isFit: false` if the driver cannot do a leader's work.
 */
export function handOverDue(raft: Raft, driver: { readonly isFit: boolean } = { isFit: true }): HandOver | undefined {
  return decideHandOver(stateOf(raft), driver);
}

function stateOf(raft: Raft): RaftState {
  return raft as unknown as RaftState;
}
