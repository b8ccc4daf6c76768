import type { GroupLimits, RaftTuning } from '@quorumkit/leader';

/** The timeouts and limits of one replicated group. Times are in ms. */
export interface GroupTuning {
  readonly heartbeatMs: number;
  readonly electionTimeoutMs: readonly [number, number];
  readonly limits: Partial<GroupLimits>;
  readonly raft: RaftTuning;
}

export interface OrderGroupPlan {
  /** The priority of each initial member. */
  readonly priorities: readonly number[];
  /**
   * The priority of a fourth replica, which runs from the start and joins when the simulation injects a membership
   * change. If absent, there is no such replica.
   */
  readonly sparePriority?: number;
  readonly tuning: GroupTuning;
}

/**
 * Timeouts in about the same proportions as in the real toy store. The proposal timeout (`deadlineMs`) is short, so
 * that proposals are retried while still in flight.
 */
export const calmTuning: GroupTuning = {
  heartbeatMs: 100,
  electionTimeoutMs: [400, 800],
  limits: { snapshotEveryEntries: 12, deadlineMs: 150 },
  raft: {},
};

export const calmGroup: OrderGroupPlan = { priorities: [1, 2, 3], tuning: calmTuning };
