import { median, medianAndRange, ratiosByRound } from '../harness/figures.js';
import type { Measurement } from '../harness/measurement.js';
import { ratioGoal } from '../harness/ratio-goal.js';
import type { Cost } from './contestant.js';

const cpuRatioMax = 0.5;

/** Compares the rounds of each contestant with those of the last one, which is the peer. */
export function costReport(
  names: readonly string[],
  series: readonly (readonly Cost[])[],
): Pick<Measurement, 'columns' | 'rows' | 'goals'> {
  const cpu = series.map((rounds) => rounds.map(({ nodeCpu, postgresCpu }) => nodeCpu + postgresCpu));
  const results = names.map((name, offset) => ({
    name,
    rounds: series[offset] ?? [],
    ratios: ratiosByRound(cpu[offset] ?? [], { to: cpu.at(-1) ?? [] }),
  }));
  return {
    columns: ['', 'elapsed µs', 'CPU µs: Node.js', 'CPU µs: PostgreSQL', 'CPU ratio: median (minimum–maximum)'],
    rows: results.map(({ name, rounds, ratios }) => [
      name,
      ...(['elapsed', 'nodeCpu', 'postgresCpu'] as const).map((part) =>
        median(rounds.map((cost) => cost[part])).toFixed(0),
      ),
      medianAndRange(ratios, 2),
    ]),
    goals: results
      .slice(0, -1)
      .map(({ name, ratios }) =>
        ratioGoal(`CPU time ${name} to that of ${names.at(-1)}`, ratios, { kind: 'at most', ratio: cpuRatioMax }),
      ),
  };
}
