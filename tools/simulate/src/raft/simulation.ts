import {
  drawPlan,
  PropertyViolation,
  runPlan,
  scenarios,
  type SchedulePlan,
  shrinkPlan,
} from '@quorumkit/raft/testing';
import { describeFault } from '@quorumkit/raft/internal/testing';
import type { Breach, Simulation } from '../campaign/campaign.js';
import { recordCluster, type RecordedCluster } from '../recording/record-cluster.js';

/**
 * The four ways for a run to end with a minority that stays down or partitioned. The index is the seed modulo 8, so
 * half of the runs have no such outage.
 */
const outages = (['kill', 'partition'] as const).flatMap((fault) =>
  [true, false].map((includesLeader) => ({ outage: { fault, includesLeader } })),
);

export const simulation: Simulation<SchedulePlan> = {
  workers: 2,
  generate: (seed) => ({ ...drawPlan(seed), ...outages[seed % 8] }),
  run(plan, { record = false, recorder } = {}) {
    const watch = recorder && ((cluster: RecordedCluster) => recordCluster(cluster, recorder));
    const { report, failure, sequence } = runPlan(plan, undefined, { record, watch });
    const {
      virtualMs,
      messages,
      committed,
      operations,
      unknown,
      reads,
      recoveryMs: longestRecoveryMs,
      faults,
      events,
    } = report;
    return {
      breach: failure && { promise: failure.property, detail: failure.detail, atMs: failure.atMs },
      digest: report.hash,
      counts: { virtualMs, messages, committed, operations, unknown, reads, longestRecoveryMs, faults, events },
      sequence,
    };
  },
  shrink: (plan) => shrinkPlan(plan, (candidate) => runPlan(candidate)).plan,
  describe: ({ faults, outage }) => [
    ...faults.map(describeFault),
    ...(outage
      ? [
          `after the recovery, a lasting ${outage.fault} of a minority ${outage.includesLeader ? 'with' : 'without'} the leader`,
        ]
      : []),
  ],
  scenarios: scenarios.map(({ name, run }) => ({ name, run: () => breachIn(run) })),
};

function breachIn(scenario: () => void): Breach | undefined {
  try {
    scenario();
    return undefined;
  } catch (error) {
    if (!(error instanceof Error)) throw error;
    return { promise: error instanceof PropertyViolation ? error.property : error.name, detail: error.message };
  }
}
