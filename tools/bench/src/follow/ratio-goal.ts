import type { Budget } from '../compare/comparison.js';
import { median, medianAndRange } from '../figures.js';
import type { Measurement } from '../measurement.js';

export type Goal = Measurement['goals'][number];

/** Judges the median of round-by-round ratios. */
export function ratioGoal(subject: string, ratios: readonly number[], { kind, ratio }: Budget): Goal {
  return {
    goal: `${subject}, ${kind} ${ratio}`,
    measured: medianAndRange(ratios, 2),
    met: kind === 'at least' ? median(ratios) >= ratio : median(ratios) <= ratio,
  };
}
