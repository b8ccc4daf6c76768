import { type Budget, isWithin } from '../compare/comparison.js';
import { median, medianAndRange } from '../figures.js';
import type { Goal } from '../measurement.js';

/** Returns a goal that is met if the median of the per-round ratios is within the budget. */
export function ratioGoal(subject: string, ratios: readonly number[], budget: Budget): Goal {
  return {
    goal: `${subject}, ${budget.kind} ${budget.ratio}`,
    measured: medianAndRange(ratios, 2),
    met: isWithin(budget, median(ratios)),
  };
}
