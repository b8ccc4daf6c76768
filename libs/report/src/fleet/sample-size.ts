import { type Figure, tooFewSamples } from '../chart/figure.js';
import type { LatencySummary } from './fleet-report.js';

type Percentile = 50 | 95 | 99;

const samplesMin = 20;

/** Explains the rule of {@link hasEnoughSamples} to the reader of a report. */
export const sampleRule = `A percentile or ratio needs at least ${samplesMin} samples, and p99 needs ${samplesNeeded(99)}.`;

/**
 * Whether a ratio, or the given percentile, may be shown. Both need 20 samples. A percentile also needs one sample
 * above it, because it would otherwise be the maximum.
 */
export function hasEnoughSamples(count: number, percentile: Percentile = 50): boolean {
  return count >= samplesNeeded(percentile);
}

/** Returns a percentile in ms, {@link tooFewSamples}, or null if there was no request. */
export function shownPercentile(latency: LatencySummary, percentile: Percentile): Figure {
  const ms = latency[`p${percentile}Ms`];
  return ms === null || hasEnoughSamples(latency.count, percentile) ? ms : tooFewSamples;
}

function samplesNeeded(percentile: Percentile): number {
  return Math.max(samplesMin, 100 / (100 - percentile));
}
