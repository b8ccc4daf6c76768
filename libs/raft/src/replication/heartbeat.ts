import type { LogIndex, ReplicaId } from '../ids.js';
import type { HeartbeatRequest, HeartbeatResponse } from '../message.js';
import { adoptReportedTerm, followLeader } from '../roles.js';
import type { RaftState } from '../state.js';
import type { Follower } from '../state/follower.js';
import type { Leadership } from '../state/leadership.js';
import { recordStore } from './record-store.js';

/**
 * Sends a heartbeat to every follower. Heartbeats have their own schedule, and are not delayed by AppendEntries
 * requests in flight or by any replica's disk.
 */
export function broadcastHeartbeats(raft: RaftState, leadership: Leadership): void {
  leadership.heartbeatAt = raft.now + raft.options.heartbeatIntervalMs;
  for (const follower of leadership.followers) sendHeartbeat(raft, follower);
}

/**
 * Sends the commit index in a heartbeat to each follower that has not received it with an AppendEntries request, so
 * that the followers' state does not lag in an idle group.
 */
export function sendCommitNotices(raft: RaftState, leadership: Leadership): void {
  leadership.commitNoticeAt = Number.POSITIVE_INFINITY;
  for (const follower of leadership.followers) {
    if (follower.heartbeatsInFlight >= noticesInFlightMax) continue;
    if (follower.commitSent < commitKnownTo(raft, follower)) sendHeartbeat(raft, follower);
  }
}

/**
 * A follower with this many heartbeats in flight gets no extra heartbeat to announce a new commit index. It would not
 * help a slow follower, and the periodic heartbeats also carry the commit index.
 */
const noticesInFlightMax = 4;

/**
 * Returns the commit index that can be sent to the follower. Its log is known to match only up to `matchIndex`, and
 * later entries may come from another leader.
 */
export function commitKnownTo(raft: RaftState, follower: Follower): LogIndex {
  return Math.min(raft.commitIndex, follower.matchIndex) as LogIndex;
}

export function sendHeartbeat(raft: RaftState, follower: Follower): void {
  const requestId = raft.nextRequestId();
  const commitIndex = commitKnownTo(raft, follower);
  follower.heartbeatSent(requestId, raft.now);
  follower.commitSent = Math.max(follower.commitSent, commitIndex);
  const { storeId } = follower;
  raft.send(follower.peer, { kind: 'heartbeatRequest', requestId, term: raft.term, commitIndex, storeId });
}

export function handleHeartbeat(raft: RaftState, from: ReplicaId, request: HeartbeatRequest): void {
  const { requestId } = request;
  if (request.term < raft.term) {
    raft.send(from, { kind: 'heartbeatResponse', requestId, term: raft.term });
    return;
  }
  followLeader(raft, from, request.term);
  // Ignore a commit index that is based on what this replica acknowledged before it lost its log store. The current
  // store may have received different entries at the same indexes from a deposed leader.
  if ((request.storeId ?? 0) === raft.storeId)
    raft.commitThrough(Math.min(request.commitIndex, raft.log.lastIndex) as LogIndex);
  raft.sendImmediately(from, { kind: 'heartbeatResponse', requestId, term: raft.term });
}

export function receiveHeartbeat(raft: RaftState, from: ReplicaId, response: HeartbeatResponse): void {
  if (response.term > raft.term) return adoptReportedTerm(raft, from, response.term);
  const follower = response.term === raft.term ? raft.leadership?.followerOf(from) : undefined;
  if (follower === undefined) raft.drop(from, response, `it belongs to the leadership of term ${response.term}`);
  else if (follower.mayBeReplaced(response))
    raft.drop(from, response, 'the responding store may have been replaced by another one');
  else if (!follower.heartbeatAcknowledged(response.requestId, raft.now))
    raft.drop(from, response, 'no heartbeat is waiting for this response');
  else recordStore(raft, follower, response);
}
