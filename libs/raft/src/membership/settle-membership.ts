import { isInContact } from '../leadership/successors.js';
import { stepDown } from '../leadership/transfer.js';
import { sendHeartbeat } from '../replication/heartbeat.js';
import type { RaftState } from '../state.js';
import type { Leadership } from '../state/leadership.js';
import { noteCatchUp } from './catch-up.js';
import { recoverLostStores } from './returning.js';

/** Advances learner catch-up, removals and the recovery of members that lost their data, after each leader step. */
export function settleMembership(raft: RaftState, leadership: Leadership): void {
  noteCatchUp(raft, leadership);
  if (raft.pendingChange === undefined) finishRemovals(raft, leadership);
  if (raft.leadership !== undefined) recoverLostStores(raft, leadership);
}

/**
 * Completes committed removals. A removed member that is reachable continues to receive the log until it has learned
 * that its removal is committed. A leader that removed itself has led the group until now without counting itself
 * towards the quorum, and steps down here (dissertation §4.2.2).
 */
function finishRemovals(raft: RaftState, leadership: Leadership): void {
  for (const follower of leadership.departing) {
    const knows = follower.matchIndex >= raft.membership.index;
    if (knows) sendHeartbeat(raft, follower);
    if (knows || !isInContact(raft, follower)) leadership.dismiss(follower);
  }
  if (!raft.isVoter) stepDown(raft, 'it is no longer a voter');
}
