import { describe, expect, it } from '@jest/globals';
import { runTool } from '@toystore/simulate/testing/run-tool';

type Totals = Record<'schedules' | 'repeated' | 'operations', number> &
  Record<'faults' | 'events', Record<string, number>>;

// SIMULATE_SCHEDULES sets the number of random fault schedules, and SIMULATE_SEED selects different ones.
const schedules = Number(process.env['SIMULATE_SCHEDULES'] ?? 10_000);
const seed = process.env['SIMULATE_SEED'] ?? '1';

describe('the Raft simulation', () => {
  it(`finds no violation in ${schedules} random schedules that have many faults and operations`, async () => {
    const { exitCode, output } = await runTool([
      'raft',
      '--schedules',
      String(schedules),
      '--seed',
      seed,
      '--workers',
      '2',
      '--json',
    ]);
    const { totals, failures } = JSON.parse(output.split('\n')[0] ?? '') as { totals: Totals; failures: unknown };
    const faults = Object.values(totals.faults).reduce((sum, count) => sum + count, 0);

    expect(failures).toEqual([]);
    expect(exitCode).toBe(0);
    expect(totals.schedules).toBe(schedules);
    expect(totals.repeated).toBeGreaterThanOrEqual(Math.floor(schedules / 100));
    // Passing proves little unless the schedules contain faults, operations and elections.
    expect(faults / schedules).toBeGreaterThan(30);
    expect(totals.operations / schedules).toBeGreaterThan(60);
    expect((totals.events['becameLeader'] ?? 0) / schedules).toBeGreaterThan(2);
    expect(totals.events['snapshotInstalled']).toBeGreaterThan(0);
    expect(totals.events['logTruncated']).toBeGreaterThan(0);
  });
});
