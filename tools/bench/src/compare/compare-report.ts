import { isWithin } from '../harness/budget.js';
import { median, medianAndRange, ratiosByRound } from '../harness/figures.js';
import type { Measurement } from '../harness/measurement.js';
import type { Comparison } from './comparison.js';

const columns = ['measure', 'this checkout', 'baseline', 'ratio'];
const legend =
  'Medians of all rounds. The ratio is this checkout ÷ baseline, computed round by round: median (minimum–maximum).';

/** Reports whether each metric meets its performance budget, and any CPU times in a second table. */
export function compareReport(comparisons: readonly Comparison[], conditions: string): readonly Measurement[] {
  const budgeted = comparisons.flatMap(({ budget, ...comparison }) => (budget ? [{ ...comparison, budget }] : []));
  const cpuTimes = comparisons.filter(({ budget }) => budget === undefined);
  const budgetTable: Measurement = {
    title: 'This checkout compared with the baseline',
    conditions: `${legend} ${conditions}`,
    columns: [...columns, 'budget'],
    rows: budgeted.map((each) => [...rowOf(each), `${each.budget.kind} ${each.budget.ratio}`]),
    goals: budgeted.map((each) => ({
      goal: `${each.name}, ${each.budget.kind} ${each.budget.ratio} times the baseline`,
      // Show one more digit than the table does, so that a ratio just outside its budget is not rounded to the limit.
      measured: median(ratiosOf(each)).toFixed(3),
      met: isWithin(each.budget, median(ratiosOf(each))),
    })),
  };
  if (cpuTimes.length === 0) return [budgetTable];
  const title = 'CPU time by process role';
  return [budgetTable, { title, conditions: legend, columns, rows: cpuTimes.map(rowOf), goals: [] }];
}

function rowOf(comparison: Comparison): readonly string[] {
  const { name, current, baseline, digits } = comparison;
  return [
    name,
    median(current).toFixed(digits),
    median(baseline).toFixed(digits),
    medianAndRange(ratiosOf(comparison), 2),
  ];
}

function ratiosOf({ current, baseline }: Comparison): readonly number[] {
  return ratiosByRound(current, { to: baseline });
}
