import type { Schedule } from '../harness/interleaved-rounds.js';
import type { Measurement } from '../harness/measurement.js';
import { reportStep } from '../harness/progress.js';
import { compareReport } from './compare-report.js';
import type { Comparison } from './comparison.js';
import { type MeasureName, measureNames, measures } from './measures.js';
import { thisCheckout } from './this-checkout.js';

export interface CompareOptions extends Partial<Schedule> {
  /** The root folder of the checkout to compare this one with. It must already be built. */
  readonly baseline: string;
  readonly only?: readonly MeasureName[] | undefined;
  readonly kills?: number | undefined;
}

/** Measures this checkout side by side with another one, and checks the ratios against the performance budgets. */
export async function benchCompare({
  baseline,
  only = measureNames,
  // An even number of rounds lets each of the two checkouts be measured first equally often.
  rounds = 6,
  seconds = 2,
  warmUpSeconds = 20,
  kills = 3 * rounds,
}: CompareOptions): Promise<readonly Measurement[]> {
  const comparisons: Comparison[] = [];
  const conditions = [`Node.js ${process.versions.node}.`];
  for (const [offset, name] of only.entries()) {
    reportStep(`${name}, comparison`, offset, only.length);
    const compared = await measures[name]([thisCheckout, baseline], { rounds, seconds, warmUpSeconds, kills });
    comparisons.push(...compared.comparisons);
    conditions.push(`Measure "${name}": ${compared.conditions}.`);
  }
  return compareReport(comparisons, conditions.join(' '));
}
