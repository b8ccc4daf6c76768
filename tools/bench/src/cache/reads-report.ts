import { median, medianAndRange, ratiosByRound, sum } from '../harness/figures.js';
import type { GetRound } from '../harness/light-get-load.js';
import type { Goal, Measurement } from '../harness/measurement.js';
import { ratioGoal } from '../harness/ratio-goal.js';

const labels = {
  plain: 'no module',
  floor: 'the floor',
  hit: 'a hit',
  redis: 'cache-manager',
  unmarked: 'a route without @Cached()',
  plainWritten: 'no module, a write before every read',
  written: '@Cached(), a write before every read',
} as const;

export type RouteName = keyof typeof labels;

export interface StaleCounts {
  readonly afterOwnWrites: number;
  readonly afterOutsideWrites: number;
}

export interface RouteSeries {
  /** The results of the benchmark rounds with 16 concurrent connections. */
  readonly concurrent: readonly GetRound[];
  /** The results of the benchmark rounds with a single connection. */
  readonly sequential?: readonly GetRound[] | undefined;
  readonly stale?: StaleCounts | undefined;
}

type Series = Readonly<Partial<Record<RouteName, RouteSeries>>>;

export function readsReport(
  series: Series,
  { platform, conditions }: { readonly platform: string; readonly conditions: string },
): Measurement {
  const names = (Object.keys(labels) as RouteName[]).filter((name) => name in series);
  return {
    title: `A list endpoint on ${platform}`,
    conditions: `${conditions} Ratios are computed round by round: median (minimum–maximum).`,
    columns: ['', 'µs of CPU', '÷ no module', 'hits, %', 'latency at 1 connection, µs', 'stale: own, outside writes'],
    rows: names.map((name) => [labels[name], ...cellsOf(series, name)]),
    goals: goalsOf(series),
    chart: {
      name: `reads-${platform.toLowerCase()}`,
      title: `CPU time per request on ${platform} ÷ the same application without a cache (lower is better)`,
      column: '÷ no module',
      labelColumns: 1,
    },
  };
}

function cellsOf(series: Series, name: RouteName): readonly string[] {
  const { concurrent = [], sequential, stale } = series[name] ?? {};
  const baseline = name === 'written' || name === 'plainWritten' ? 'plainWritten' : 'plain';
  return [
    median(cpuMicrosOf(series[name])).toFixed(0),
    name === baseline ? '' : medianAndRange(cpuRatios(series, name, { to: baseline }), 2),
    ((100 * sum(concurrent.map(({ hits }) => hits))) / sum(concurrent.map(({ responses }) => responses))).toFixed(1),
    sequential ? median(sequential.map(({ requestsPerSecond }) => 1e6 / requestsPerSecond)).toFixed(0) : '',
    stale ? `${stale.afterOwnWrites}, ${stale.afterOutsideWrites}` : '',
  ];
}

function goalsOf(series: Series): readonly Goal[] {
  const goal = (name: RouteName, to: RouteName, ratio: number): Goal =>
    ratioGoal(`${labels[name]} ÷ ${labels[to]}`, cpuRatios(series, name, { to }), { kind: 'at most', ratio });
  const { afterOwnWrites = Number.NaN, afterOutsideWrites = Number.NaN } = series.hit?.stale ?? {};
  const stale = afterOwnWrites + afterOutsideWrites;
  return [
    goal('hit', 'floor', 1.4),
    ...(series.redis ? [goal('hit', 'redis', 1)] : []),
    goal('unmarked', 'plain', 1.1),
    goal('written', 'plainWritten', 1.15),
    { goal: 'no stale response', measured: String(stale), met: stale === 0 },
  ];
}

function cpuRatios(series: Series, name: RouteName, { to }: { readonly to: RouteName }): readonly number[] {
  return ratiosByRound(cpuMicrosOf(series[name]), { to: cpuMicrosOf(series[to]) });
}

function cpuMicrosOf(route: RouteSeries | undefined): readonly number[] {
  return (route?.concurrent ?? []).map(({ cpuMicrosPerRequest }) => cpuMicrosPerRequest);
}
