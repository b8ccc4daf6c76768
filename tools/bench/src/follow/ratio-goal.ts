import type { Budget } from '../compare/comparison.js';
import { median, medianAndRange } from '../figures.js';
import type { Measurement } from '../measurement.js';

export type Goal = Measurement['goals'][number];

/** Returns a goal that is met if the median of the per-round ratios is within the budget. */
export function ratioGoal(subject: string, ratios: readonly number[], { kind, ratio }: Budget): Goal {
  return {
    goal: `${subject}, ${kind} ${ratio}`,
    measured: medianAndRange(ratios, 2),
    met: kind === 'at least' ? median(ratios) >= ratio : median(ratios) <= ratio,
  };
}
