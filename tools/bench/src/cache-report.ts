import { platforms, rowCounts, titleOf } from './cache-contestants.js';
import { coldCount, type DeleteSamples } from './cache-deletes.js';
import { median, quantile, round } from './figures.js';
import type { LoadFigures } from './http-load.js';
import type { Goal, Measurement } from './measurement.js';

/** The display names of the baseline servers, the store's frontend and the targets of the DELETE benchmark. */
export const titles = {
  bare: 'bare Fastify, body only',
  store: "the store's frontend, all headers",
  nginx: 'nginx proxy_cache hit',
  bareDelete: 'bare Fastify that does nothing',
  frameworkDelete: 'a cache alone, behind the framework',
  rawDelete: 'a cache alone, in front of the framework',
  storeDelete: "the store's frontend, alongside its five other processes",
} as const;

/** The goal for a hit of this many rows, as a multiple of the throughput of Nest's own interceptor. */
const hitGoals = { 1: 1, 100: 2 } as const;

export interface ContestantRounds {
  readonly name: string;
  readonly rounds: readonly LoadFigures[];
}

export interface CacheGeneration {
  /** The results of each benchmarked server. All have the same number of rounds. */
  readonly contestants: readonly ContestantRounds[];
  readonly deletes: readonly DeleteSamples[];
}

/** The throughput per CPU second of one benchmarked server, divided by that of another. */
interface Ratio {
  /** The median over all rounds. */
  readonly value: number;
  /**
   * The formatted median ratio, followed by its range. The benchmark starts fresh server processes several times, and
   * the range covers the median of each start.
   */
  readonly text: string;
}

export function reportCache(
  generations: readonly CacheGeneration[],
  { rounds, seconds, connections }: { readonly rounds: number; readonly seconds: number; readonly connections: number },
): Measurement {
  const names = generations[0]?.contestants.map(({ name }) => name) ?? [];
  const roundsOf = (name: string): readonly LoadFigures[] => generations.flatMap((each) => roundsIn(each, name));
  const ratio = (name: string, other: string): Ratio => {
    const byGeneration = generations.map((each) => ratiosIn(each, name, other));
    const medians = byGeneration.map((ratios) => round(median(ratios), 2));
    const value = round(median(byGeneration.flat()), 2);
    return { value, text: `${value} (${Math.min(...medians)} to ${Math.max(...medians)} by generation)` };
  };
  const deletes = poolDeletes(generations);
  const ownDeletes = deletes.filter(({ name }) => name === titles.rawDelete || name === titles.storeDelete);
  const hits = platforms.flatMap((platform) =>
    rowCounts.map((rows): Goal => {
      const name = titleOf({ platform, rows, cache: '@Cached()' });
      const { value, text } = ratio(name, titleOf({ platform, rows, cache: "Nest's CacheInterceptor" }));
      const goal = `${name}: at least ${hitGoals[rows]} × the requests per CPU second of Nest's CacheInterceptor`;
      return { goal, measured: text, met: value >= hitGoals[rows] };
    }),
  );
  return {
    title: 'A cached product, and its invalidation',
    conditions:
      `${generations.length} generations of processes, ${rounds} interleaved rounds of ${seconds} s each after a warm-up, ${connections} kept-alive connections, load on the same machine; medians` +
      (names.includes(titles.nginx) ? '' : '. nginx is not installed, so it was not measured'),
    columns: ['served by', 'requests/s', 'requests/CPU second', 'p99 ms', 'CPU: bare Fastify = 1'],
    rows: [
      ...names.map((name) => [
        name,
        Math.round(median(roundsOf(name).map(({ requestsPerSecond }) => requestsPerSecond))),
        Math.round(median(roundsOf(name).map(({ cpuMicrosPerRequest }) => 1e6 / cpuMicrosPerRequest))),
        round(median(roundsOf(name).map(({ p99Ms }) => p99Ms)), 2),
        ratio(name, titles.bare).value,
      ]),
      ...deletes.map(({ name, latenciesMs }) => [
        `DELETE (${latenciesMs.length} sequential, after warm-up), ${name}`,
        Math.round(1000 / quantile(latenciesMs, 0.5)),
        '',
        round(quantile(latenciesMs, 0.99), 3),
        '',
      ]),
    ],
    goals: [
      ...hits,
      {
        goal: 'a signed DELETE acknowledged within 1 ms at p99, in front of the framework and in the store',
        measured: deletes.map(describeDeletes).join('; '),
        met: ownDeletes.length === 2 && ownDeletes.every(({ latenciesMs }) => quantile(latenciesMs, 0.99) < 1),
      },
    ],
  };
}

function roundsIn({ contestants }: CacheGeneration, name: string): readonly LoadFigures[] {
  return contestants.find((contestant) => contestant.name === name)?.rounds ?? [];
}

/** Computes the ratios round by round, so that a slow period of the machine affects both servers alike. */
function ratiosIn(generation: CacheGeneration, name: string, other: string): readonly number[] {
  const others = roundsIn(generation, other);
  return roundsIn(generation, name).map(
    ({ cpuMicrosPerRequest }, number) => (others[number]?.cpuMicrosPerRequest ?? NaN) / cpuMicrosPerRequest,
  );
}

function poolDeletes(generations: readonly CacheGeneration[]): readonly DeleteSamples[] {
  const pooled = new Map<string, { name: string; coldMs: number[]; latenciesMs: number[] }>();
  for (const { name, coldMs, latenciesMs } of generations.flatMap(({ deletes }) => deletes)) {
    const pool = pooled.get(name) ?? { name, coldMs: [], latenciesMs: [] };
    pooled.set(name, pool);
    pool.coldMs.push(...coldMs);
    pool.latenciesMs.push(...latenciesMs);
  }
  return [...pooled.values()];
}

function describeDeletes({ name, coldMs, latenciesMs }: DeleteSamples): string {
  const figure = (samples: readonly number[], q: number): string => `${round(quantile(samples, q), 3)} ms`;
  return `${name}: p50 ${figure(latenciesMs, 0.5)}, p99 ${figure(latenciesMs, 0.99)}, of the first ${coldCount} calls ${figure(coldMs, 0.99)}`;
}
