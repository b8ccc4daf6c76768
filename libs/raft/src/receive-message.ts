import { receivePreVote, receiveVote } from './election/campaign.js';
import { handleTimeoutNow } from './election/timeout-now.js';
import { handlePreVote, handleVote } from './election/votes.js';
import type { ReplicaId } from './ids.js';
import { unreachable } from './invariant.js';
import { receiveTimeoutNow } from './leadership/transfer.js';
import type { Message } from './message.js';
import { handleAppend } from './replication/append-request.js';
import { receiveAppend } from './replication/append-response.js';
import { handleHeartbeat, receiveHeartbeat } from './replication/heartbeat.js';
import { receiveSnapshotResponse } from './replication/send-snapshot.js';
import { handleSnapshot } from './snapshot/install-snapshot.js';
import type { RaftState } from './state.js';

/**
 * Dispatches a message to its handler. The `handle…` functions take requests, and either send exactly one response or
 * trace why they did not. The `receive…` functions handle responses.
 */
export function receiveMessage(raft: RaftState, from: ReplicaId, message: Message): void {
  // Messages from non-members are accepted too, because a newly added member may become a candidate or the leader
  // before its membership entry has reached this replica (dissertation §4.1). Responses count only if the configuration
  // lists their sender.
  if (from === raft.id) {
    raft.drop(from, message, 'it comes from this replica itself');
    return;
  }
  switch (message.kind) {
    case 'preVoteRequest':
      return handlePreVote(raft, from, message);
    case 'voteRequest':
      return handleVote(raft, from, message);
    case 'appendRequest':
      return handleAppend(raft, from, message);
    case 'heartbeatRequest':
      return handleHeartbeat(raft, from, message);
    case 'snapshotRequest':
      return handleSnapshot(raft, from, message);
    case 'timeoutNowRequest':
      return handleTimeoutNow(raft, from, message);
    case 'preVoteResponse':
      return receivePreVote(raft, from, message);
    case 'voteResponse':
      return receiveVote(raft, from, message);
    case 'appendResponse':
      return receiveAppend(raft, from, message);
    case 'heartbeatResponse':
      return receiveHeartbeat(raft, from, message);
    case 'snapshotResponse':
      return receiveSnapshotResponse(raft, from, message);
    case 'timeoutNowResponse':
      return receiveTimeoutNow(raft, from, message);
    default:
      return unreachable(message);
  }
}
