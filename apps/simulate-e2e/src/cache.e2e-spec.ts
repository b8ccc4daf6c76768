import { describe, expect, it } from '@jest/globals';
import type { Verdict } from '@toystore/simulate/campaign/campaign';
import { runTool } from '@toystore/simulate/testing/run-tool';

async function verdictOf(...args: readonly string[]): Promise<Verdict> {
  const { output } = await runTool(['cache', '--seed', '1', '--json', ...args]);
  return JSON.parse(output) as Verdict;
}

describe('the simulation of the cache’s real classes', () => {
  it('finds no violation in 1,000 random schedules, which serve fresh and expired entries', async () => {
    const { failures, totals } = await verdictOf('--schedules', '1000');

    expect(failures).toEqual([]);
    expect(totals['reads']).toBeGreaterThan(10_000);
    expect(totals['hits']).toBeGreaterThan(2_000);
    expect(totals['staleHits']).toBeGreaterThan(100);
    expect(totals['regressions']).toBe(0);
  });

  it('counts regressions if the owner sends the invalidation before it commits the write', async () => {
    const { totals } = await verdictOf('--schedules', '20', '--without', 'sends the DELETE before the commit');

    expect(totals['regressions']).toBeGreaterThan(0);
  });
});
