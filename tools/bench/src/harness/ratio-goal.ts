import { type Budget, isWithin } from './budget.js';
import { median, medianAndRange } from './figures.js';
import type { Goal } from './measurement.js';

/** Checks a benchmark target: the median of `ratios` (one per repetition) must be within the limit in `budget`. */
export function ratioGoal(subject: string, ratios: readonly number[], budget: Budget): Goal {
  return {
    goal: `${subject}, ${budget.kind} ${budget.ratio}`,
    measured: medianAndRange(ratios, 2),
    met: isWithin(budget, median(ratios)),
  };
}
