import { considerLeadershipTransfer } from './leadership/transfer-policy.js';
import { advanceReads, attachReadsToHeartbeat } from './leadership/read-index.js';
import { isInContact } from './leadership/successors.js';
import { advanceTransfer } from './leadership/transfer.js';
import { settleMembership } from './membership/settle-membership.js';
import { advanceCommit } from './replication/commit.js';
import { broadcastHeartbeats, sendCommitNotices } from './replication/heartbeat.js';
import { replicate, retransmitLost } from './replication/replicate.js';
import { becomeFollower } from './roles.js';
import type { RaftState } from './state.js';
import type { Leadership } from './state/leadership.js';

export function tickLeader(raft: RaftState, leadership: Leadership): void {
  // CheckQuorum (dissertation §6.2): a leader that is partitioned from its quorum steps down, so that clients do not
  // wait for it.
  if (raft.now - leadership.quorumContactAt(raft.now) >= raft.options.electionTimeoutMaxMs) {
    becomeFollower(raft, {
      term: raft.term,
      leader: undefined,
      why: 'no quorum was in contact within the election timeout',
    });
    return;
  }
  if (raft.now >= leadership.heartbeatAt) {
    attachReadsToHeartbeat(raft, leadership);
    broadcastHeartbeats(raft, leadership);
    for (const follower of leadership.followers) if (!isInContact(raft, follower)) follower.lostContact();
    considerLeadershipTransfer(raft, leadership);
  }
  retransmitLost(raft, leadership);
}

/**
 * Runs at the end of every step of a leader, whatever the input was, so that all consequences of a state change are
 * handled in one place.
 */
export function settleLeader(raft: RaftState, leadership: Leadership): void {
  advanceCommit(raft, leadership);
  settleMembership(raft, leadership);
  if (raft.leadership === undefined) return;
  replicate(raft, leadership);
  if (raft.now >= leadership.commitNoticeAt) sendCommitNotices(raft, leadership);
  advanceReads(raft, leadership);
  advanceTransfer(raft, leadership);
}

export function leaderDeadline(raft: RaftState, leadership: Leadership): number {
  let deadline = Math.min(leadership.heartbeatAt, leadership.commitNoticeAt);
  for (const follower of leadership.followers)
    deadline = Math.min(deadline, follower.retransmitAt(raft.options.retransmitAfterMs));
  return deadline;
}
