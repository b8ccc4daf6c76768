import { describe, expect, it } from '@jest/globals';
import { generateOrderPlan } from '@toystore/simulate/orders/schedule/generate-order-plan';
import { runOrderPlan } from '@toystore/simulate/orders/schedule/run-order-plan';

describe('the random fault schedules of the order service simulation', () => {
  it.each(['bare', 'module'] as const)(
    'are deterministic for a given seed, with or without LeaderModule (%s)',
    async (host) => {
      for (const seed of [3, 17]) {
        const plan = generateOrderPlan(seed, host);
        const [first, second] = [
          await runOrderPlan(plan, { record: true }),
          await runOrderPlan(plan, { record: true }),
        ];

        expect(second).toEqual(first);
      }
    },
  );

  it('produce a different trace for each seed', async () => {
    const digests = new Set<string>();
    for (const seed of [1, 2, 3, 4]) digests.add((await runOrderPlan(generateOrderPlan(seed))).report.traceDigest);

    expect(digests.size).toBe(4);
  });
});
