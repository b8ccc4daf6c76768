import { median, medianAndRange, ratiosByRound, sum } from '../harness/figures.js';
import type { GetRound } from '../harness/light-get-load.js';
import type { Measurement } from '../harness/measurement.js';
import { ratioGoal } from '../harness/ratio-goal.js';

/** The rounds of one request pattern with the cache, and of the baseline that it is compared with. */
export interface CrudComparison {
  readonly measured: readonly GetRound[];
  readonly baseline: readonly GetRound[];
}

const labels = {
  hit: 'a hit ÷ no module',
  mixed: 'reads with 0.4 % writes ÷ no module',
  paused: 'a paused route ÷ a route without @Cached()',
} as const;

export type CrudCase = keyof typeof labels;

export function crudReport(
  comparisons: Readonly<Record<CrudCase, CrudComparison>>,
  { platform, conditions }: { readonly platform: string; readonly conditions: string },
): Measurement {
  return {
    title: `A CRUD endpoint on ${platform}`,
    conditions: `${conditions} Ratios are computed round by round: median (minimum–maximum).`,
    columns: ['', 'µs of CPU', 'baseline, µs', 'ratio', 'hits, %'],
    rows: (Object.keys(labels) as CrudCase[]).map((name) => [labels[name], ...cellsOf(comparisons[name])]),
    goals: [ratioGoal(labels.paused, ratiosOf(comparisons.paused), { kind: 'at most', ratio: 1.05 })],
  };
}

function cellsOf(comparison: CrudComparison): readonly string[] {
  const { measured, baseline } = comparison;
  return [
    ...[measured, baseline].map((rounds) => median(cpuMicrosOf(rounds)).toFixed(0)),
    medianAndRange(ratiosOf(comparison), 2),
    ((100 * sum(measured.map(({ hits }) => hits))) / sum(measured.map(({ responses }) => responses))).toFixed(1),
  ];
}

function ratiosOf({ measured, baseline }: CrudComparison): readonly number[] {
  return ratiosByRound(cpuMicrosOf(measured), { to: cpuMicrosOf(baseline) });
}

function cpuMicrosOf(rounds: readonly GetRound[]): readonly number[] {
  return rounds.map(({ cpuMicrosPerRequest }) => cpuMicrosPerRequest);
}
