import { describe, expect, it } from '@jest/globals';
import { runSchedule } from './run-schedule.js';

/**
 * This is a quick check, whereas `npm run simulate -- raft` runs thousands of schedules. To replay one seed, run:
 *
 * `RAFT_SEED=4711 npx jest libs/raft/src/testing/random-faults.integration.spec.ts`
 *
 * To run more schedules, set `RAFT_SCHEDULES=500` for the same command.
 */
const replay = process.env['RAFT_SEED'];
const count = Number(process.env['RAFT_SCHEDULES'] ?? 60);
const seeds = replay === undefined ? Array.from({ length: count }, (_unused, offset) => offset + 1) : [Number(replay)];

describe('random schedules of crashes, pauses, partitions, slow disks and bad networks', () => {
  it(`uphold the Raft safety properties, and all work finishes after the faults end (${seeds.length} seeds)`, () => {
    const failures: string[] = [];
    for (const seed of seeds) {
      try {
        runSchedule({ seed });
      } catch (error) {
        failures.push(
          `${String(error)}\nReplay: RAFT_SEED=${seed} npx jest libs/raft/src/testing/random-faults.integration.spec.ts`,
        );
      }
    }

    expect(failures).toEqual([]);
  }, 600_000);

  it('produce identical results when they are run again with the same seed', () => {
    for (const seed of [1, 2, 3]) expect(runSchedule({ seed })).toEqual(runSchedule({ seed }));
  }, 60_000);
});
