import type { RaftState } from '../state.js';
import type { Follower } from '../state/follower.js';
import type { Leadership } from '../state/leadership.js';
import { diskTrustedSince } from './disk-speed.js';
import { comparePriorities, possibleSuccessors } from './successors.js';

/**
 * Returns the higher-priority follower that is ready to take over, if there is one.
 *
 * Priority is a preference for which replica leads while the group is healthy. It takes effect through an ordinary
 * leadership transfer to a follower that has all committed entries and has been in uninterrupted contact for
 * `priorityTakeoverStableMs`. A flapping replica therefore does not attract leadership, and replicas of equal priority
 * never pass it back and forth. Each failed transfer lengthens the contact time that the follower needs.
 */
export function prioritySuccessor(raft: RaftState, leadership: Leadership): Follower | undefined {
  if (raft.options.priorityTakeoverStableMs === 0 || !leadership.committedInTerm) return undefined;
  return possibleSuccessors(raft, leadership)
    .filter((follower) => raft.priorityOf(follower.peer) > raft.priorityOf(raft.id))
    .sort((left, right) => comparePriorities(raft, left, right))
    .find((follower) => isReady(raft, leadership, follower));
}

function isReady(raft: RaftState, leadership: Leadership, follower: Follower): boolean {
  if (follower.steadySince === undefined) return false;
  const since = Math.max(follower.steadySince, diskTrustedSince(raft, follower), leadership.takeoverPostponedAt);
  const isSteady = raft.now - since >= raft.takeoverPatience.neededMs(follower.peer, raft.now);
  const isCaughtUp = follower.matchIndex >= raft.commitIndex;
  return isSteady && isCaughtUp;
}

export function postponeTakeover({ leadership, now }: RaftState): void {
  if (leadership !== undefined) leadership.takeoverPostponedAt = now;
}
