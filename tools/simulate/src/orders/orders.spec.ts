import { describe, expect, it } from '@jest/globals';
import { generateOrderPlan } from './schedule/generate-order-plan.js';
import { runOrderPlan } from './schedule/run-order-plan.js';
import { runTool } from '../testing/run-tool.js';

// apps/simulate-e2e runs hundreds of schedules of every variant, and the faults at named points.
describe('random schedules', () => {
  it('uphold every guarantee for the first 20 seeds', async () => {
    const { exitCode, errorOutput } = await runTool(['orders', '--schedules', '20']);

    expect({ exitCode, errorOutput }).toEqual({ exitCode: 0, errorOutput: '' });
  });

  it.each(['bare', 'module'] as const)('are deterministic for a given seed (%s)', async (host) => {
    for (const seed of [3, 17]) {
      const plan = generateOrderPlan(seed, host);
      const [first, second] = [await runOrderPlan(plan, { record: true }), await runOrderPlan(plan, { record: true })];

      expect(second).toEqual(first);
    }
  });

  it('differ from seed to seed', async () => {
    const digests = new Set<string>();
    for (const seed of [1, 2, 3, 4]) digests.add((await runOrderPlan(generateOrderPlan(seed))).report.traceDigest);

    expect(digests.size).toBe(4);
  });
});
