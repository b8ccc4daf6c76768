import type { LocalStore } from '@toystore/lab';
import { benchProducts, pidOf, withStore } from './bench-store.js';
import { cpuMicrosOf } from './cpu-time.js';
import { median, ratiosByRound, round, spread } from './figures.js';
import { loadGet } from './http-load.js';
import type { Measurement } from './measurement.js';
import { reportStep } from './progress.js';

interface List {
  readonly name: string;
  readonly store: LocalStore;
  readonly path: string;
  readonly toys: number;
  readonly encoding: string;
  /** For each round, the CPU time of the frontend and the catalog per toy, in µs. */
  readonly micros: number[];
  readonly perSecond: number[];
}

const largest = Array.from({ length: 10_000 }, (_, number) => `toy number ${number}`);

/** Checks that `GET /products` costs no more per toy with ten thousand toys than with ten. */
export async function benchProductLists({ rounds = 5, seconds = 2 } = {}): Promise<Measurement> {
  return withStore((small) =>
    withStore(
      async (large) => {
        const of = (name: string, store: LocalStore, toys: number, path: string, encoding = 'identity'): List => {
          return { name, store, path, toys, encoding, micros: [], perSecond: [] };
        };
        const lists = [
          of('10 toys', small, benchProducts.length, '/products'),
          of('10,000 toys, first page', large, 1000, '/products?page=1'),
          of('10,000 toys, last page', large, 1000, '/products?page=10'),
          of('10,000 toys, first page compressed', large, 1000, '/products?page=1', 'br'),
        ];
        for (let number = 0; number <= rounds; number++) {
          if (number === 0) reportStep('warm-up', 0, 1);
          else reportStep('round', number - 1, rounds);
          for (const list of lists) await measure(list, seconds);
        }
        // The first round was the warm-up.
        for (const { micros, perSecond } of lists) [micros, perSecond].forEach((samples) => samples.shift());
        return toMeasurement(lists, { rounds, seconds });
      },
      { products: largest },
    ),
  );
}

async function measure({ store, path, toys, encoding, micros, perSecond }: List, seconds: number): Promise<void> {
  const [frontend, catalog] = [await pidOf(store, 'frontend'), await pidOf(store, 'catalog')];
  const before = cpuMicrosOf(catalog);
  const load = await loadGet({
    url: `${store.url}${path}`,
    pid: frontend,
    seconds,
    connections: 4,
    headers: { 'accept-encoding': encoding },
  });
  const catalogMicros = (cpuMicrosOf(catalog) - before) / (load.requestsPerSecond * seconds);
  micros.push((load.cpuMicrosPerRequest + catalogMicros) / toys);
  perSecond.push(load.requestsPerSecond);
}

function toMeasurement(
  lists: readonly List[],
  { rounds, seconds }: { readonly rounds: number; readonly seconds: number },
): Measurement {
  const [small, ...others] = lists as [List, ...List[]];
  const ratios = ({ micros }: List): readonly number[] => ratiosByRound(micros, { to: small.micros });
  const highestRatio = round(Math.max(...others.map((list) => median(ratios(list)))), 2);
  return {
    title: 'The list of toys',
    conditions: `GET /products over 4 connections; medians of ${rounds} interleaved rounds of ${seconds} s; CPU of frontend and catalog`,
    columns: ['catalog size', 'lists/s', 'toys/s', 'CPU µs per toy', '10 toys = 1'],
    rows: lists.map((list) => [
      list.name,
      Math.round(median(list.perSecond)),
      Math.round(median(list.perSecond) * list.toys),
      round(median(list.micros), 2),
      spread(ratios(list)),
    ]),
    goals: [
      {
        goal: 'the CPU time per toy is no higher in a large catalog',
        measured: `at most ${highestRatio} times as much`,
        met: highestRatio <= 1,
      },
    ],
  };
}
