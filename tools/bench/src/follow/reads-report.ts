import { median, medianAndRange, ratiosByRound, sum } from '../figures.js';
import type { GetRound } from '../light-get-load.js';
import type { Measurement } from '../measurement.js';
import { type Goal, ratioGoal } from './ratio-goal.js';

export const maxStalenessMs = 100;

export type RouteName = keyof typeof listLabels | 'listWhileFollowing' | 'constant' | 'constantWhileFollowing';

export interface StaleCounts {
  /** The number of writes of each kind. */
  readonly writes: number;
  readonly afterOwnWrites: number;
  readonly afterOutsideWrites: number;
}

/** The rounds of one route, by number of connections. */
export interface RouteSeries extends Readonly<Record<Connections, readonly GetRound[]>> {
  readonly stale?: StaleCounts | undefined;
}

type Connections = 1 | 16;
type Series = Readonly<Partial<Record<RouteName, RouteSeries>>>;

const listLabels = {
  list: 'no cache',
  find: 'no cache, find({ take })',
  following: 'followPostgres',
  relaxed: `followPostgres, maxStalenessMs: ${maxStalenessMs}`,
  redis: 'cache-manager',
} as const;
const legend = 'Ratios are computed round by round: median (minimum–maximum).';

export function readsReport(
  series: Series,
  { platform, conditions }: { readonly platform: string; readonly conditions: string },
): readonly Measurement[] {
  const names = (Object.keys(listLabels) as (keyof typeof listLabels)[]).filter((name) => name in series);
  return [
    {
      title: `A list endpoint on ${platform}`,
      conditions: `${conditions} ${legend}`,
      columns: [
        '',
        'requests/s, 1 connection',
        '÷ no cache',
        '16 connections',
        '÷ no cache',
        'µs of CPU at 16',
        'hits, %',
        'stale: own writes',
        'outside writes',
      ],
      rows: names.map((name) => [listLabels[name], ...listCells(series, name)]),
      goals: goalsOf(series),
    },
    {
      title: `Routes without @Cached() on ${platform}`,
      conditions: `An application with followPostgres ÷ one without a cache module. ${legend}`,
      columns: ['', 'requests/s, 1 connection', '16 connections', 'CPU time at 16', 'µs added'],
      rows: [
        ['the list', ...overheadCells(series, 'listWhileFollowing', { to: 'list' })],
        ['a constant', ...overheadCells(series, 'constantWhileFollowing', { to: 'constant' })],
      ],
      goals: [],
    },
  ];
}

function listCells(series: Series, name: RouteName): readonly string[] {
  const { 1: one = [], 16: sixteen = [], stale } = series[name] ?? {};
  const all = [...one, ...sixteen];
  return [
    ...([1, 16] as const).flatMap((connections) => [
      median(ratesOf(series[name], connections)).toFixed(0),
      medianAndRange(speedUps(series, name, { to: 'list', connections }), 1),
    ]),
    median(cpuMicrosOf(series[name])).toFixed(0),
    ((100 * sum(all.map(({ hits }) => hits))) / sum(all.map(({ responses }) => responses))).toFixed(1),
    stale ? `${stale.afterOwnWrites} of ${stale.writes}` : '',
    stale ? `${stale.afterOutsideWrites} of ${stale.writes}` : '',
  ];
}

function overheadCells(series: Series, name: RouteName, { to }: { readonly to: RouteName }): readonly string[] {
  const [following, plain] = [cpuMicrosOf(series[name]), cpuMicrosOf(series[to])];
  return [
    medianAndRange(speedUps(series, name, { to, connections: 1 }), 2),
    medianAndRange(speedUps(series, name, { to, connections: 16 }), 2),
    medianAndRange(ratiosByRound(following, { to: plain }), 2),
    median(following.map((micros, round) => micros - (plain[round] as number))).toFixed(0),
  ];
}

function goalsOf(series: Series): readonly Goal[] {
  const goal = (to: keyof typeof listLabels, connections: Connections, ratio: number): Goal =>
    ratioGoal(
      `requests/s at ${connections === 1 ? '1 connection' : '16 connections'} ÷ ${listLabels[to]}`,
      speedUps(series, 'following', { to, connections }),
      { kind: 'at least', ratio },
    );
  const { afterOwnWrites = Number.NaN, afterOutsideWrites = Number.NaN } = series.following?.stale ?? {};
  const stale = afterOwnWrites + afterOutsideWrites;
  return [
    goal('list', 1, 5),
    goal('list', 16, 15),
    goal('find', 1, 5),
    goal('find', 16, 15),
    ...(series.redis ? [goal('redis', 16, 1)] : []),
    { goal: 'no stale response', measured: String(stale), met: stale === 0 },
  ];
}

function speedUps(
  series: Series,
  name: RouteName,
  { to, connections }: { readonly to: RouteName; readonly connections: Connections },
): readonly number[] {
  return ratiosByRound(ratesOf(series[name], connections), { to: ratesOf(series[to], connections) });
}

function ratesOf(route: RouteSeries | undefined, connections: Connections): readonly number[] {
  return (route?.[connections] ?? []).map(({ requestsPerSecond }) => requestsPerSecond);
}

function cpuMicrosOf(route: RouteSeries | undefined): readonly number[] {
  return (route?.[16] ?? []).map(({ cpuMicrosPerRequest }) => cpuMicrosPerRequest);
}
