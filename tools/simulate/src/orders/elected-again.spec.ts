import { describe, expect, it } from '@jest/globals';
import { electedAgain } from './schedule/elected-again.js';
import { runOrderPlan } from './schedule/run-order-plan.js';

describe("a catalog leader that is re-elected just as its record of another leader's longer cache leases is due to expire", () => {
  // This test is known to detect the bug: it fails with the mutant named "leases forgotten in a later term".
  it.each([1, 2])(
    'keeps the longer lease duration on record, so that the next leader waits for those leases (seed %i)',
    async (seed) => {
      const { report, failure } = await runOrderPlan(electedAgain(seed));

      expect(failure).toBeUndefined();
      expect(report.placed).toBeGreaterThan(10);
    },
  );
});
