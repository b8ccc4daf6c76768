import type { ReplicaId } from '../ids.js';
import type { HandOverReason } from '../input.js';
import type { TimeoutNowResponse } from '../message.js';
import { becomeFollower } from '../roles.js';
import type { RaftState } from '../state.js';
import type { Leadership } from '../state/leadership.js';
import { immediateSuccessor, rankedSuccessors } from './successors.js';

/**
 * Starts a leadership transfer. The leader stops accepting proposals, lets the target catch up, and then sends it
 * TimeoutNow.
 */
export function startTransfer(
  raft: RaftState,
  { target, reason }: { readonly target: ReplicaId | undefined; readonly reason?: HandOverReason | undefined },
): void {
  const { leadership } = raft;
  const successor = target ?? (leadership === undefined ? undefined : rankedSuccessors(raft, leadership)[0]?.peer);
  if (successor === undefined || leadership === undefined) {
    const why = leadership === undefined ? 'this replica does not lead' : 'no follower is in contact';
    raft.trace({ kind: 'transferAborted', term: raft.term, target: successor ?? raft.id, why });
    return;
  }
  const rejection = transferRejection(raft, leadership, successor);
  if (rejection !== undefined) {
    raft.trace({ kind: 'transferAborted', term: raft.term, target: successor, why: rejection });
    return;
  }
  if (reason === 'priority') raft.takeoverPatience.offered(successor);
  leadership.transfer = { target: successor, abortAt: raft.now + raft.options.electionTimeoutMaxMs, urgeAt: raft.now };
  raft.trace({ kind: 'transferStarted', term: raft.term, target: successor });
}

function transferRejection(raft: RaftState, leadership: Leadership, target: ReplicaId): string | undefined {
  if (target === raft.id) return 'this replica is already the leader';
  const follower = leadership.followerOf(target);
  if (follower?.member?.kind !== 'voter') return 'it is not a voter of this group';
  if (follower.hasLostStore) return 'it has lost its store and has not rejoined yet';
  return leadership.transfer === undefined
    ? undefined
    : `leadership is being transferred to ${leadership.transfer.target}`;
}

/**
 * Gives up leadership immediately. The leader sends TimeoutNow to the follower with the longest log, so that the group
 * does not have to wait for an election timeout.
 */
export function stepDown(raft: RaftState, why: string): void {
  const { leadership } = raft;
  if (leadership === undefined) return;
  const successor = immediateSuccessor(raft, leadership);
  if (successor !== undefined) sendTimeoutNow(raft, successor.peer);
  leadership.transfer = undefined;
  becomeFollower(raft, { term: raft.term, leader: undefined, why });
  raft.election.campaignAt += raft.options.electionTimeoutMaxMs;
}

export function advanceTransfer(raft: RaftState, leadership: Leadership): void {
  const { transfer } = leadership;
  if (transfer === undefined) return;
  if (raft.now >= transfer.abortAt) {
    abortTransfer(raft, 'no new leader appeared within an election timeout');
    return;
  }
  const target = leadership.followerOf(transfer.target);
  if (target?.member?.kind !== 'voter' || target.hasLostStore) {
    abortTransfer(raft, 'it is no longer a voter');
    return;
  }
  if (raft.now < transfer.urgeAt || target.matchIndex < raft.log.lastIndex) return;
  transfer.urgeAt = raft.now + raft.options.heartbeatIntervalMs;
  sendTimeoutNow(raft, transfer.target);
}

export function abortTransfer(raft: RaftState, why: string): void {
  const { leadership } = raft;
  if (leadership?.transfer === undefined) return;
  const { target } = leadership.transfer;
  leadership.transfer = undefined;
  const follower = leadership.followerOf(target);
  // After a failed transfer, the target must again stay reachable for a while before it can take over by priority.
  if (follower !== undefined) follower.steadySince = undefined;
  raft.takeoverPatience.leaderIs(raft.id, raft.now);
  raft.trace({ kind: 'transferAborted', term: raft.term, target, why });
}

function sendTimeoutNow(raft: RaftState, target: ReplicaId): void {
  raft.send(target, { kind: 'timeoutNowRequest', requestId: raft.nextRequestId(), term: raft.term });
}

export function receiveTimeoutNow(raft: RaftState, from: ReplicaId, response: TimeoutNowResponse): void {
  if (response.term > raft.term) {
    becomeFollower(raft, {
      term: response.term,
      leader: undefined,
      why: `${from} accepted the leadership transfer, term ${response.term}`,
    });
  }
}
