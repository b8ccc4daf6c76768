import { describe, expect, it } from '@jest/globals';

import { mutants, theAlgorithm, type Mutant } from './mutants.js';
import { simulate, type SimulationReport } from './sim-world.js';

const onlySeed = process.env['CACHE_SIMULATION_SEED'];
const seedCount = Number(process.env['CACHE_SIMULATION_SEEDS'] ?? 200);

function firstViolation(mutant: Mutant, seeds: Iterable<number>): SimulationReport | undefined {
  for (const seed of seeds) {
    const report = simulate(seed, mutant);
    if (report.violations.length > 0) return report;
  }
  return undefined;
}

function* upTo(count: number): Generator<number> {
  for (let seed = 1; seed <= count; seed += 1) yield seed;
}

function describeFailure({ seed, violations }: SimulationReport): string {
  const lines = violations.slice(0, 5).map(({ at, promise, detail }) => `  at ${at} ms, ${promise}: ${detail}`);
  return [
    `Seed ${seed}:`,
    ...lines,
    `Replay: CACHE_SIMULATION_SEED=${seed} npx jest libs/cache/src/testing/simulation/simulation.integration.spec.ts`,
  ].join('\n');
}

describe('the simulation of frontend caches, a data owner and an unreliable network in virtual time', () => {
  it(`finds no violation of a coherence guarantee in ${onlySeed === undefined ? seedCount : `seed ${onlySeed}`} simulated runs`, () => {
    const broken = firstViolation(theAlgorithm, onlySeed === undefined ? upTo(seedCount) : [Number(onlySeed)]);

    if (broken !== undefined) throw new Error(describeFailure(broken));
  }, 900_000);

  it('generates enough load: many reads and orders, and a substantial share of hits', () => {
    const reports = [...upTo(50)].map((seed) => simulate(seed, theAlgorithm));

    const sum = (of: (report: SimulationReport) => number) => reports.reduce((total, report) => total + of(report), 0);
    expect(sum(({ reads }) => reads)).toBeGreaterThan(10_000);
    expect(sum(({ hits }) => hits) / sum(({ reads }) => reads)).toBeGreaterThan(0.2);
    expect(sum(({ orders }) => orders)).toBeGreaterThan(2_000);
  }, 300_000);

  it('produces the same run for the same seed', () => {
    expect(simulate(7, theAlgorithm)).toEqual(simulate(7, theAlgorithm));
  });

  it('covers stale-while-revalidate hits, and never falsely reports that the data owner returned an outdated version', () => {
    const reports = [...upTo(50)].map((seed) => simulate(seed, theAlgorithm));

    expect(reports.reduce((total, { staleHits }) => total + staleHits, 0)).toBeGreaterThan(100);
    expect(reports.reduce((total, { regressions }) => total + regressions, 0)).toBe(0);
  }, 300_000);

  it('detects a data owner that sends the invalidation before it commits the write', () => {
    const faulty = mutants.find(({ flaws }) => flaws.deleteBeforeCommit) as Mutant;

    expect([...upTo(20)].reduce((total, seed) => total + simulate(seed, faulty).regressions, 0)).toBeGreaterThan(0);
  }, 300_000);
});
