import type { RaftStatus } from '@quorumkit/raft';
import type { StoreCondition } from '../../log-store/log-store.js';
import type { Obstacle } from '../../wire/calls/member-status.js';

export const notBegun: Obstacle = { kind: 'stopped', why: 'the replica has not started' };

/** The obstacle that each condition of the log store causes. */
export const storeObstacles: Readonly<Record<Exclude<StoreCondition, 'writable'>, Obstacle>> = {
  full: { kind: 'diskFull', why: 'its disk is full' },
  missing: { kind: 'filesMissing', why: 'the files of its log were deleted, moved or replaced' },
};

interface Member {
  readonly hasFailed: boolean;
  readonly storeCondition: StoreCondition;
  readonly serverProblem: string | undefined;
  /** Describes the server's slowness, if it is slow. */
  readonly slowness: string | undefined;
  readonly status: RaftStatus | undefined;
  /** Whether the member is of no use while it knows no leader. */
  readonly needsLeader: boolean;
  /** The number of committed entries that the member has not applied yet. */
  readonly lagEntries: number;
}

/**
 * Returns the reason why a member cannot accept writes. Only the root cause is returned, not the problems that follow
 * from it.
 *
 * @param lagMax - How many committed entries may be waiting to be applied before the member counts as behind.
 */
export function obstacleOf(member: Member, lagMax = 1000): Obstacle | undefined {
  const { hasFailed, storeCondition, serverProblem, status, needsLeader, lagEntries } = member;
  if (hasFailed)
    return { kind: 'stopped', why: 'the replica has stopped permanently; see its log output for the cause' };
  if (storeCondition !== 'writable') return storeObstacles[storeCondition];
  if (serverProblem !== undefined) return { kind: 'logServer', why: serverProblem };
  if (status === undefined) return notBegun;
  if (status.recovering)
    return { kind: 'recovering', why: 'its store was lost, and it cannot vote until it has caught up' };
  if (needsLeader && status.leader === undefined)
    return { kind: 'noLeader', why: member.slowness ?? 'no leader is known' };
  if (lagEntries > lagMax) return { kind: 'behind', why: `${lagEntries} entries have not been applied yet` };
  return undefined;
}
