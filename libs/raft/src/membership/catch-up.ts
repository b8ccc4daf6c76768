import { isInContact } from '../leadership/successors.js';
import type { RaftState } from '../state.js';
import type { Follower } from '../state/follower.js';
import type { Leadership } from '../state/leadership.js';

/**
 * Ends the learners' completed catch-up rounds and starts the next ones. It runs after responses and on each heartbeat.
 *
 * A learner catches up in rounds (dissertation §4.2.1). Each round replicates all entries that the leader had when the
 * round began. If a round takes less than an election timeout, the group will not wait longer than that for the new
 * voter's disk, and a leader failure would cause the same delay. The dissertation aborts after a fixed number of
 * rounds. That limit is not needed here, because a learner that is too slow remains a learner.
 */
export function noteCatchUp(raft: RaftState, leadership: Leadership): void {
  for (const follower of leadership.followers) {
    if (follower.member === undefined || follower.member.kind === 'voter') continue;
    noteRound(raft, follower);
  }
}

function noteRound(raft: RaftState, follower: Follower): void {
  const { round } = follower;
  if (round !== undefined && follower.matchIndex < round.target) return;
  if (round !== undefined) follower.lastRoundTookMs = raft.now - round.startedAt;
  follower.round = { target: raft.log.lastIndex, startedAt: raft.now };
}

/**
 * Returns whether the learner is in contact, and both its last and its current catch-up round (dissertation §4.2.1) are
 * shorter than the minimum election timeout.
 */
export function isCaughtUp(raft: RaftState, follower: Follower | undefined): boolean {
  if (follower?.round === undefined || follower.hasLostStore || !isInContact(raft, follower)) return false;
  const { electionTimeoutMinMs } = raft.options;
  const elapsedMs = follower.matchIndex >= follower.round.target ? 0 : raft.now - follower.round.startedAt;
  return follower.lastRoundTookMs < electionTimeoutMinMs && elapsedMs < electionTimeoutMinMs;
}
