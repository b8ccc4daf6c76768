import { describe, expect, it } from '@jest/globals';
import { type GroupFlaws, type RunReport, SimulatedGroup } from '../../../test/shared-log/simulated-group.js';

const seeds = Number(process.env['SHARED_LOG_SEEDS'] ?? 60);
const first = Number(process.env['SHARED_LOG_SEED'] ?? 1);

function play(seed: number, flaws?: GroupFlaws): RunReport {
  return new SimulatedGroup({ seed, ...(flaws && { flaws }) }).play();
}

describe('a simulated leader-election group whose members share one log in a database', () => {
  it(`violates no invariant under pauses, crashes, outages and lost responses (${seeds} seeds)`, () => {
    const totals = { acknowledged: 0, refused: 0, terms: 0, restores: 0 };
    for (let seed = first; seed < first + seeds; seed++) {
      const report = play(seed);
      if (report.violations.length > 0)
        throw new Error(
          `Seed ${seed}: ${report.violations.join('; ')}\nReplay: SHARED_LOG_SEED=${seed} SHARED_LOG_SEEDS=1 npx jest libs/leader/src/engines/shared-log/shared-log-member.integration.spec.ts`,
        );
      for (const key of Object.keys(totals) as (keyof typeof totals)[]) totals[key] += report[key];
    }

    expect(totals.acknowledged / seeds).toBeGreaterThan(50);
    expect(totals.refused).toBeGreaterThan(0);
    expect(totals.terms / seeds).toBeGreaterThan(3);
    expect(totals.restores).toBeGreaterThan(0);
  });

  it.each<[string, GroupFlaws]>([
    ['repeats a write under another id', { newIds: true }],
    ['has a server that lets one write overwrite another', { overwrites: true }],
    ['has a server that exposes writes that are not durable yet', { showsUndurable: true }],
    ['has followers that do not wait for the end of a lease', { impatient: true }],
    ['has a leader that keeps its lease after its liveness signal has ended', { outlivesPresence: true }],
    ['has a server that reports the leader as gone after a server restart', { hidesRestarts: true }],
  ])('fails the safety checks when a bug is injected: the group %s', (_what, flaws) => {
    const caught = Array.from({ length: 200 }, (_, offset) => offset + 1).find(
      (seed) => play(seed, flaws).violations.length > 0,
    );

    expect(caught).toBeDefined();
  });
});
