import { describe, expect, it } from '@jest/globals';
import type { SimulatedCluster } from '../simulated-cluster.js';
import { drawPlan } from './draw-plan.js';
import type { FaultKind, TimedFault } from './fault.js';
import type { SchedulePlan } from './plan.js';
import { runPlan } from './run-plan.js';
import type { ScheduleOutcome } from './outcome.js';
import { shrinkPlan } from './shrink-plan.js';

describe('a generated fault plan for the Raft simulator', () => {
  it('is the same for the same seed, and differs between seeds', () => {
    expect(drawPlan(5)).toEqual(drawPlan(5));
    expect(drawPlan(5)).not.toEqual(drawPlan(6));
  });

  it('produces the same run after a round trip through JSON', () => {
    const plan = drawPlan(9);

    const again = JSON.parse(JSON.stringify(plan)) as SchedulePlan;

    expect(runPlan(again).report).toEqual(runPlan(plan).report);
  });

  it('produces a run with a different hash when one fault is removed', () => {
    const plan = drawPlan(12);
    const [, ...rest] = plan.faults;

    expect(plan.faults.length).toBeGreaterThan(1);
    expect(runPlan({ ...plan, faults: rest }).report.hash).not.toBe(runPlan(plan).report.hash);
  });

  it('uses every kind of fault and every group size from one to five, across many seeds', () => {
    const plans = Array.from({ length: 300 }, (_unused, seed) => drawPlan(seed));
    const kinds = new Set<FaultKind>(plans.flatMap(({ faults }) => faults.map(({ fault }) => fault.kind)));
    const sizes = new Set(plans.map(({ group }) => group.priorities.length));

    expect(kinds.size).toBe(22);
    expect([...sizes].sort()).toEqual([1, 2, 3, 4, 5]);
  });

  it('yields a trace of messages and elections when it is run with record: true', () => {
    const { sequence } = runPlan(drawPlan(3), undefined, { record: true });

    expect(sequence.some((line) => line.includes('becameLeader'))).toBe(true);
    expect(sequence.some((line) => /r\d → r\d {2}appendRequest #\d+, term \d+/.test(line))).toBe(true);
  });
});

describe('shrinkPlan, which minimizes the fault plan of a failed simulation,', () => {
  /**
   * Returns a stub for `runPlan` that reports a failure only if the plan contains all `culprits`. The failure occurs
   * just after the last of them.
   */
  function failsWith(culprits: readonly TimedFault[]): (plan: SchedulePlan) => ScheduleOutcome {
    const { report } = runPlan(drawPlan(1, { faultsMs: 10 }));
    return ({ faults }) => {
      const all = culprits.every((culprit) => faults.includes(culprit));
      const atMs = culprits[culprits.length - 1]?.atMs ?? 0;
      const failure = all ? { property: 'Test', detail: 'both are there', atMs: atMs + 1 } : undefined;
      return { report, failure, sequence: [], error: undefined };
    };
  }

  it('keeps only the faults that cause the failure', () => {
    const plan = drawPlan(21);
    const culprits = [plan.faults[4], plan.faults[9]].filter((fault) => fault !== undefined);
    expect(culprits).toHaveLength(2);

    const { plan: shrunk, faultsBefore } = shrinkPlan(plan, failsWith(culprits));

    expect(faultsBefore).toBe(plan.faults.length);
    expect(shrunk.faults).toEqual(culprits);
    expect(shrunk.clients.count).toBe(1);
  });

  it('throws if it is given a plan whose simulation passes', () => {
    expect(() => shrinkPlan(drawPlan(1, { faultsMs: 100 }), runPlan)).toThrow(/does not fail/);
  });
});

describe('a fault plan that ends with a permanent outage of some replicas', () => {
  const group = { ...drawPlan(1).group, priorities: [3, 2, 1], spares: 0 };
  const plan: SchedulePlan = { ...drawPlan(1), group, faults: [], faultsMs: 500 };
  const outages = (['kill', 'partition'] as const).flatMap((fault) =>
    [true, false].map((includesLeader) => ({ fault, includesLeader })),
  );

  /** Makes the group need every replica: no entry is delivered while one is down or partitioned. */
  const requireAllReplicas = ({ network, replicas }: SimulatedCluster) => {
    const isAnyLost = () =>
      replicas.some((one) => !one.isUp || replicas.some((other) => network.isCut(one.id, other.id)));
    network.dropIf = ({ message }) => message.kind === 'appendRequest' && isAnyLost();
  };

  it.each(outages)(
    'lets the liveness check catch an injected bug that needs every replica instead of a majority, while correct Raft passes: %j',
    (outage) => {
      const failures = [
        runPlan({ ...plan, outage }),
        runPlan({ ...plan, outage }, undefined, { watch: requireAllReplicas }),
      ];

      expect(failures.map(({ failure }) => failure?.property)).toEqual([undefined, 'Liveness']);
    },
  );
});
