import { hasEnoughSamples, type Span, type TimelineRow, tooFewSamples } from '@toystore/report';
import type { Sighting } from '../evaluation.js';

const lanesMax = 24;

interface Interval {
  readonly sighting: Sighting;
  readonly next: Sighting;
}

/** Charts which toys were cached over time, and the hit ratio. */
export function cacheRows(sightings: readonly Sighting[], startMs: number): readonly TimelineRow[] {
  const seconds = (atMs: number): number => Math.max(0, (atMs - startMs) / 1_000);
  const steps = sightings.flatMap((sighting, at) => {
    const next = sightings[at + 1];
    return next === undefined || next.atMs <= startMs ? [] : [{ sighting, next }];
  });
  const bars = hitRatioIntervals(steps).map(({ sighting, next }) => ({
    from: seconds(sighting.atMs),
    to: seconds(next.atMs),
    value: (100 * (next.hits - sighting.hits)) / (next.lookUps - sighting.lookUps),
  }));
  return [
    { kind: 'bars', label: `cache hit ratio, %${bars.length === 0 ? `: ${tooFewSamples}` : ''}`, tone: 'bar', bars },
    {
      kind: 'lanes',
      label: 'toys in the cache',
      lanes: mostCached(sightings).map((name) => ({
        name,
        spans: steps.reduce<Span[]>((spans, { sighting, next }) => {
          if (!sighting.held.includes(name)) return spans;
          const [from, to] = [seconds(sighting.atMs), seconds(next.atMs)];
          const last = spans.at(-1);
          if (last?.to === from) spans.splice(-1, 1, { ...last, to });
          else spans.push({ from, to, kind: 'held', title: `${name} is in the cache` });
          return spans;
        }, []),
      })),
    },
  ];
}

/** Merges consecutive intervals until each has enough cache lookups for a hit ratio. A remainder joins the last. */
function hitRatioIntervals(steps: readonly Interval[]): readonly Interval[] {
  const isEnough = ({ sighting, next }: Interval): boolean => hasEnoughSamples(next.lookUps - sighting.lookUps);
  const joined: Interval[] = [];
  for (const step of steps.filter(({ sighting, next }) => next.lookUps > sighting.lookUps)) {
    const last = joined.at(-1);
    if (last === undefined || isEnough(last)) joined.push(step);
    else joined.splice(-1, 1, { ...last, next: step.next });
  }
  const [previous, remainder] = joined.slice(-2);
  if (previous !== undefined && remainder !== undefined && !isEnough(remainder))
    joined.splice(-2, 2, { ...previous, next: remainder.next });
  return joined.filter(isEnough);
}

/** The names of the most frequently cached toys, limited to the number that the chart can show. */
function mostCached(sightings: readonly Sighting[]): readonly string[] {
  const counts = new Map<string, number>();
  for (const name of sightings.flatMap(({ held }) => held)) counts.set(name, (counts.get(name) ?? 0) + 1);
  return [...counts]
    .sort(([, one], [, other]) => other - one)
    .slice(0, lanesMax)
    .map(([name]) => name)
    .sort((one, other) => one.localeCompare(other, 'en'));
}
