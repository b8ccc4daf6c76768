import { Injectable } from '@nestjs/common';
import type { StoreCondition } from '../../log-store/log-store.js';
import type { Obstacle } from '../../wire/calls/member-status.js';
import type { HostedGroup } from '../hosting/hosted-group.js';
import { LeaderGroups } from '../hosting/leader-groups.js';
import { publicObstacle } from '../http/public-text.js';

/** The health of this process's replica of one group. */
export interface GroupHealth {
  readonly group: string;
  /**
   * False only if the replica has stopped permanently. A missing leader never makes it false, because a restart would
   * not help.
   */
  readonly alive: boolean;
  /**
   * Whether a leader is known and this replica has applied all but at most `lagMax` of the committed entries. Followers
   * and leaders are equally ready. A `recovering` replica is not ready, because a rolling restart that then stopped the
   * next member would leave no majority.
   *
   * On PostgreSQL and etcd, a process that cannot lead (`lead: false`, an observer, or unfit) is also ready without a
   * leader, because it stores its job requests on the server. That does not apply if the group has a state machine,
   * leader-only routes or the cache's `acrossInstances()`.
   *
   * The stored requests wait for a leader, so detect a missing worker with the
   * [job alerts](docs/leader/managing-jobs.md#errors-and-alerts).
   */
  readonly ready: boolean;
  /** Whether the replica has lost its stored Raft state. It cannot vote until it has caught up. */
  readonly recovering: boolean;
  /**
   * On a leader, whether it has been in contact with a quorum within its lease. On other replicas, whether they have
   * been in contact with the leader within the election timeout.
   */
  readonly hasQuorum: boolean;
  readonly role: string;
  readonly term: number;
  readonly leader: string | null;
  readonly lagEntries: number;
  /**
   * `full` means that the log's disk has no free space, and `missing` that files of the log were deleted, moved or
   * replaced. In both cases, the replica is alive but not ready.
   */
  readonly storage: StoreCondition;
  /** The reason why the replica is not ready, or null if it is ready. */
  readonly obstacle: Obstacle | null;
}

/** The result format of a health indicator in `@nestjs/terminus` 11 and 12. */
export type LeaderHealthResult<K extends string> = Record<
  K,
  { readonly status: 'up' | 'down'; readonly groups: readonly GroupHealth[] }
>;

/**
 * Reports the health of this process's groups. `livenessCheck` and `readinessCheck` return results for
 * `@nestjs/terminus`, and the other methods return plain data.
 */
@Injectable()
export class LeaderHealthIndicator {
  constructor(private readonly groups: LeaderGroups) {}

  /**
   * Returns the health of each group.
   *
   * @param options - `group` restricts the result to one group. `lagMax` is the number of committed entries that may be
   * waiting to be applied on a ready replica, and defaults to 1000.
   */
  check(options: { readonly group?: string; readonly lagMax?: number } = {}): readonly GroupHealth[] {
    const { group: name } = options;
    const groups = this.groups.all.filter(({ config }) => name === undefined || config.name === name);
    return groups.map((group) => healthOf(group, options.lagMax));
  }

  /**
   * Returns the result for a liveness probe. It is `down` only if a replica has stopped permanently, so that a restart
   * could help. A missing leader never makes it `down`.
   */
  livenessCheck<K extends string = 'leader'>(key: K = 'leader' as K): LeaderHealthResult<K> {
    return this.result(key, this.isAlive());
  }

  /** Returns the result for a readiness probe. It is `up` if every group is ready, on leaders and followers alike. */
  readinessCheck<K extends string = 'leader'>(key: K = 'leader' as K): LeaderHealthResult<K> {
    return this.result(key, this.isReady());
  }

  /** Returns false if the replica of any group has stopped permanently. */
  isAlive(): boolean {
    return this.check().every(({ alive }) => alive);
  }

  /** Returns whether the replicas of all groups are ready. */
  isReady(): boolean {
    return this.check().every(({ ready }) => ready);
  }

  private result<K extends string>(key: K, isUp: boolean): LeaderHealthResult<K> {
    // Health routes usually have no authentication.
    const groups: readonly GroupHealth[] = this.check().map((health) => ({
      ...health,
      obstacle: publicObstacle(health.obstacle),
    }));
    return { [key]: { status: isUp ? 'up' : 'down', groups } } as LeaderHealthResult<K>;
  }
}

function healthOf(group: HostedGroup, lagMax?: number): GroupHealth {
  const { role, term, leader, commitIndex, appliedIndex } = group.election.state();
  const alive = !(group.replica?.hasFailed ?? false);
  const lagEntries = commitIndex - appliedIndex;
  const age = role === 'stopped' ? Infinity : (group.replica?.running.leaderContactAgeMs() ?? Infinity);
  // On PostgreSQL or etcd, the leader may use a longer lease than this process, and then renews it less often.
  const leaseMs = role === 'stopped' ? 0 : (group.replica?.running.leaderLeaseMs ?? 0);
  const hasQuorum = leader !== undefined && age < Math.max(group.config.raft.electionTimeoutMaxMs, 2 * leaseMs);
  const obstacle = group.obstacle(lagMax);
  return {
    group: group.config.name,
    alive,
    ready: obstacle === undefined,
    recovering: group.replica?.status?.recovering ?? false,
    hasQuorum,
    role,
    term,
    leader: leader ?? null,
    lagEntries,
    storage: group.replica?.storeCondition ?? 'writable',
    obstacle: obstacle ?? null,
  };
}
