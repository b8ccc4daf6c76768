import { expect, it } from '@jest/globals';
import { generatePlannedOrders } from './schedule/generate-order-plan.js';
import { keysOfADay } from './schedule/order-plan.js';
import { runOrderPlan } from './schedule/run-order-plan.js';
import { calmGroup, calmTuning, type OrderGroupPlan } from './store/group-tuning.js';
import { Prng } from '../world/prng.js';

/** These settings keep no log entries behind a snapshot, so a member that rejoins the group is sent a snapshot. */
const forgetful: OrderGroupPlan = { ...calmGroup, tuning: { ...calmTuning, raft: { trailingEntries: 0 } } };

it.each([
  { host: 'bare', group: calmGroup, way: 'an entry' },
  { host: 'bare', group: forgetful, way: 'a snapshot' },
  { host: 'module', group: calmGroup, way: 'an entry' },
  { host: 'module', group: forgetful, way: 'a snapshot' },
] as const)(
  'a replica on an older release stops until it is upgraded if it receives $way with an order field that it cannot read (simulation host: $host)',
  async ({ host, group, way }) => {
    const random = new Prng(1);

    const { report, failure, sequence } = await runOrderPlan(
      {
        seed: 1,
        host,
        stock: { tux: 50, fox: 50 },
        group,
        keys: keysOfADay,
        releases: { earlier: ['order-1'], upgradedByRestart: false },
        shoppers: {
          wishes: [
            generatePlannedOrders(random, 20),
            generatePlannedOrders(random, 20).map((wish) => ({ ...wish, note: 'gift' })),
          ],
          pauseMsMax: 250,
          impatience: 0,
        },
        faultsMs: 4_000,
        faults: [
          // order-1 runs an earlier release, so orders with the newer `note` field are rejected while it is a member.
          { atMs: 500, fault: { kind: 'remove', member: 'order-1' } },
          { atMs: 3_000, fault: { kind: 'add learner', member: 'order-1' } },
        ],
      },
      { record: true },
    );

    expect(failure).toBeUndefined();
    expect(sequence.join('\n')).toContain('order-1 cannot read the log and is upgraded');
    expect(report.happened.get('snapshot installed') ?? 0).toBe(way === 'a snapshot' ? 1 : 0);
    expect(report.unanswered).toBeGreaterThan(0);
    expect(report.points.get('record committed')).toBeGreaterThan(0);
  },
);
