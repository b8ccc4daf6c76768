import type { JobRow } from '@quorumkit/leader';
import type { Goal } from '../measurement.js';

export const outcomeColumns: readonly string[] = ['done', 'of them retried', 'interrupted', 'missed'];

/** Counts the job runs by outcome, in the order of {@link outcomeColumns}. */
export function outcomeCounts(rows: readonly JobRow[]): readonly number[] {
  const count = (outcome: string, attemptMin = 0): number =>
    rows.filter((row) => row.outcome === outcome && row.attempt >= attemptMin).length;
  return [count('done'), count('done', 2), count('interrupted'), count('missed')];
}

export function faultlessGoal(goal: string, faults: readonly string[]): Goal {
  return { goal, measured: [`${faults.length} faults`, ...faults.slice(0, 3)].join('; '), met: faults.length === 0 };
}
