import type { ReplicaId } from '../ids.js';
import type { TimeoutNowRequest } from '../message.js';
import { followLeader } from '../roles.js';
import type { RaftState } from '../state.js';
import { startElection } from './campaign.js';

/**
 * Handles a TimeoutNow request. The leader itself requested this election, so the replica skips the pre-vote
 * (canonical/raft#203).
 */
export function handleTimeoutNow(raft: RaftState, from: ReplicaId, request: TimeoutNowRequest): void {
  if (request.term >= raft.term) {
    followLeader(raft, from, request.term);
    if (raft.isVoter) startElection(raft, { why: `leader ${from} transfers leadership`, leadershipTransfer: true });
    else raft.trace({ kind: 'nominationRefused', term: raft.term, why: 'this replica is not a voter' });
  }
  raft.send(from, { kind: 'timeoutNowResponse', requestId: request.requestId, term: raft.term });
}
