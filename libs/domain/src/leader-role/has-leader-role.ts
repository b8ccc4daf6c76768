import type { Election } from '@quorumkit/leader';

/**
 * Whether this member leads, as far as it knows, and is not transferring leadership. Unlike `Election.isLeader`, it
 * needs no lease, which expires between two heartbeats on a slow link. Use it only before a write or a quorum read,
 * because those fail on a deposed leader.
 */
export function hasLeaderRole(election: Pick<Election, 'isLeader' | 'state'>): boolean {
  if (election.isLeader()) return true;
  const { role, transferringTo } = election.state();
  return role === 'leader' && transferringTo === undefined;
}
