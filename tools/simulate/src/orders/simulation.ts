import type { Simulation } from '../campaign/campaign.js';
import { Prng } from '../world/prng.js';
import { allDirectedRuns, runAtPoint } from './directed/run-at-point.js';
import { hostOption } from './host-option.js';
import { withLimits } from './schedule/generate-limits.js';
import { generateOrderPlan } from './schedule/generate-order-plan.js';
import { withRefusedBatches } from './schedule/generate-refused-batches.js';
import { firstSeedWithSlowness } from './schedule/generate-slowness.js';
import { electedAgain } from './schedule/elected-again.js';
import { describeOrderFault } from './schedule/order-fault.js';
import type { OrderPlan } from './schedule/order-plan.js';
import { runOrderPlan } from './schedule/run-order-plan.js';
import { shrinkOrderPlan } from './schedule/shrink-order-plan.js';
import { replicaNames } from './store/process-names.js';

export const simulation: Simulation<OrderPlan> = {
  variants: {
    module: hostOption().description,
    prices: 'change all prices several times a second',
    limits: 'let orders state their highest cost, while prices rise and fall',
    deliveries: 'book deliveries and breakage, with retries',
  },
  generate(seed, variant) {
    if (variant === 'elected again') return electedAgain(seed);
    if (variant === 'slow') return generateOrderPlan(firstSeedWithSlowness + 2 * seed);
    const plan = generateOrderPlan(seed, variant === 'module' ? 'module' : 'bare');
    // This variant starts all replicas on an earlier release, which logs an order (its intent) and its outcome
    // separately. A new leader can then inherit unfinished orders.
    if (variant === 'intents')
      return { ...plan, releases: { earlier: replicaNames, upgradedByRestart: seed % 2 === 0 } };
    // The log accepts one proposal at a time, so that it often rejects the proposal of an outcome.
    if (variant === 'intents on a busy log') {
      const tuning = { ...plan.group.tuning, limits: { ...plan.group.tuning.limits, proposalsMax: 1 } };
      return { ...simulation.generate(seed, 'intents'), group: { ...plan.group, tuning } };
    }
    if (variant === 'prices') return { ...plan, repriceEveryMs: 250 };
    if (variant === 'limits') return withLimits(plan, new Prng(seed));
    if (variant === 'deliveries') return { ...plan, hasDeliveries: true };
    if (variant === 'refused batches') return withRefusedBatches(plan, new Prng(seed));
    if (variant === 'upgrade') return { ...plan, releases: { earlier: ['order-1'], upgradedByRestart: false } };
    return plan;
  },
  async run(plan, options) {
    const { report, failure, sequence } = await runOrderPlan(plan, options);
    return {
      breach: failure && { promise: failure.rule, detail: failure.detail, atMs: failure.atMs },
      digest: report.traceDigest,
      counts: {
        virtualSeconds: report.virtualMs / 1000,
        events: report.events,
        ordersPlaced: report.placed,
        ordersRefused: report.refused,
        reads: report.reads,
        unanswered: report.unanswered,
        faults: Object.fromEntries(report.faults),
        points: Object.fromEntries(report.points),
        happened: Object.fromEntries(report.happened),
      },
      sequence,
    };
  },
  shrink: shrinkOrderPlan,
  describe: ({ faults }) => faults.map(describeOrderFault),
  lastResort: (seed) =>
    allDirectedRuns({ seed }).map((run) => ({
      name: `${run.fault} at "${run.point}"`,
      run: () => runAtPoint(run).then(({ failure }) => failure && { promise: failure.rule, detail: failure.detail }),
    })),
};
