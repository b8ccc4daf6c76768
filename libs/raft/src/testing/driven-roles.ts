import { DrivenReplica, type DrivenOptions } from './driven-replica.js';

/** Returns a `DrivenReplica` that has become a candidate with the pre-vote of peer b. It has received no vote yet. */
export function drivenCandidate(options: DrivenOptions = {}): DrivenReplica {
  const candidate = new DrivenReplica(options);
  candidate.tick();
  candidate.answer('b', 'preVote', true);
  return candidate;
}

/** Returns a `DrivenReplica` that has just been elected. No peer has acknowledged an entry yet. */
export function electedLeader(options: DrivenOptions = {}): DrivenReplica {
  const leader = new DrivenReplica(options);
  leader.becomeLeader();
  return leader;
}

/** Returns a `DrivenReplica` that is the leader. All peers have acknowledged the first entry of its term. */
export function drivenLeader(options: DrivenOptions = {}): DrivenReplica {
  const leader = electedLeader(options);
  for (const peer of leader.peers) leader.confirmAppend(peer);
  return leader;
}

/**
 * Returns a `DrivenReplica` that has just become the leader with the vote of peer b. Its writes become durable only
 * through `persistAll`, so the first entry of its term is not durable yet.
 */
export function leaderWithHeldDisk(options: DrivenOptions = {}): DrivenReplica {
  const leader = drivenCandidate({ ...options, instantDisk: false });
  leader.persistAll();
  leader.answer('b', 'vote', true);
  return leader;
}
