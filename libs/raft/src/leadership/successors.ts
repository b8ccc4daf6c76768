import type { RaftState } from '../state.js';
import type { Follower } from '../state/follower.js';
import type { Leadership } from '../state/leadership.js';
import { hasFsyncLimit, isQuickToElect, isQuickToLead, keepsUp } from './disk-speed.js';

export function isInContact(raft: RaftState, follower: Follower): boolean {
  return follower.hasResponded && raft.now - follower.lastContactAt < raft.options.electionTimeoutMinMs;
}

/** Returns the voters that are in contact and have not lost their data. The leader picks successors from these. */
export function possibleSuccessors(raft: RaftState, leadership: Leadership): Follower[] {
  return leadership.voters.filter((follower) => isInContact(raft, follower) && !follower.hasLostStore);
}

/**
 * Chooses the successor of a leader that steps down. The leader does not wait for the successor to catch up, so only
 * the follower with the longest log is sure to be electable.
 */
export function immediateSuccessor(raft: RaftState, leadership: Leadership): Follower | undefined {
  return possibleSuccessors(raft, leadership).sort(
    (left, right) => right.matchIndex - left.matchIndex || compareSuccessors(raft, left, right),
  )[0];
}

/**
 * Returns the successors for a leader that must transfer leadership, best first. They are the followers that are close
 * enough to receive the rest of the log soon.
 */
export function rankedSuccessors(raft: RaftState, leadership: Leadership): Follower[] {
  const reachable = possibleSuccessors(raft, leadership);
  const longest = Math.max(0, ...reachable.map((follower) => follower.matchIndex));
  const needed = Math.min(longest, raft.commitIndex);
  return reachable
    .filter((follower) => follower.matchIndex >= needed)
    .sort((left, right) => compareSuccessors(raft, left, right) || right.matchIndex - left.matchIndex);
}

/**
 * Returns the targets for an optional leadership transfer, best first. With `slowFsyncMs`, the result is empty if all
 * disks are slow, for example with three replicas on one machine, because a transfer would not help.
 */
export function healthySuccessors(raft: RaftState, leadership: Leadership): Follower[] {
  if (!hasFsyncLimit(raft)) return rankedSuccessors(raft, leadership);
  return possibleSuccessors(raft, leadership)
    .filter((follower) => follower.matchIndex >= raft.commitIndex && keepsUp(follower) && isQuickToLead(raft, follower))
    .sort((left, right) => comparePriorities(raft, left, right));
}

/** Orders followers with a fast disk first, and then by descending priority. */
function compareSuccessors(raft: RaftState, left: Follower, right: Follower): number {
  const byDisk = Number(isQuickToElect(raft, right)) - Number(isQuickToElect(raft, left));
  return byDisk || comparePriorities(raft, left, right);
}

/** Orders followers by descending priority. */
export function comparePriorities(raft: RaftState, left: Follower, right: Follower): number {
  return raft.priorityOf(right.peer) - raft.priorityOf(left.peer);
}
