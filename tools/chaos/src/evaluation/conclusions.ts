import { type RunReport, shownPercentile, tooFewSamples } from '@toystore/report';
import type { CalmPair, Evaluation } from './evaluation.js';

/** Two medians that differ by less than this are reported as about the same. */
const differencePercentMin = 5;

/** States in one sentence how much the cache helps, at the lowest and the highest order probability. */
export function cacheConclusion({ calm }: Evaluation): string {
  const effects = calm.flatMap((pair) => cacheEffect(pair) ?? []);
  if (effects.length === 0) return `There are ${tooFewSamples} to show how much the cache helps.`;
  return `With the cache, the median query latency is ${[...new Set([effects[0], effects.at(-1)])].join(', and ')}.`;
}

function cacheEffect({ prob, withCache, withoutCache }: CalmPair): string | undefined {
  const [cached, uncached] = [withCache, withoutCache].map(({ latency }) => shownPercentile(latency.query, 50));
  if (typeof cached !== 'number' || typeof uncached !== 'number') return undefined;
  const saved = Math.round(100 * (1 - cached / uncached));
  const change =
    Math.abs(saved) < differencePercentMin
      ? 'about the same'
      : `${Math.abs(saved)} % ${saved > 0 ? 'lower' : 'higher'}`;
  const workload = prob === 0 ? 'without orders' : `at an order probability of ${prob}`;
  return `${change} ${workload} (${cached.toFixed(2)} ms instead of ${uncached.toFixed(2)} ms)`;
}

/** States in one sentence whether the shoppers noticed the kills: as errors, as delays or not at all. */
export function killConclusion({ calm, disturbed: { runs, kills } }: Evaluation): string {
  if (kills.length === 0) return 'No replica was killed.';
  const subject = kills.length === 1 ? 'the kill' : `the ${kills.length} kills`;
  const failures = runs.reduce((sum, run) => sum + failureCount(run), 0);
  const retries = runs.reduce((sum, run) => sum + run.retries, 0);
  const [slowest, usual] = [slowestMs(runs), slowestMs(calm.map(({ withCache }) => withCache))];
  const delay = `the slowest request took ${slowest} ms, compared with ${usual} ms without kills`;
  if (failures > 0) return `Shoppers noticed ${subject}: ${failures} of their requests failed, and ${delay}.`;
  if (retries > 0)
    return `Shoppers noticed ${subject}: they needed ${retries} ${retries === 1 ? 'retry' : 'retries'}, and ${delay}.`;
  const finding = slowest > usual ? `noticed ${subject} only as a delay` : `did not notice ${subject}`;
  return `Shoppers ${finding}: no request failed, and ${delay}.`;
}

function failureCount({ failedQueries, orders, mismatches, wrongAnswers }: RunReport): number {
  return failedQueries + orders.failed + orders.unresolved + mismatches.length + wrongAnswers.length;
}

function slowestMs(runs: readonly RunReport[]): number {
  return Math.round(
    Math.max(0, ...runs.flatMap(({ latency }) => Object.values(latency).map(({ maxMs }) => maxMs ?? 0))),
  );
}
