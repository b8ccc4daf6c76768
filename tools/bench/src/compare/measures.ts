import { rm } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { RunningProgram } from '@toystore/harness';
import { findFreeBasePort, type LocalStore } from '@toystore/lab';
import { killLeaderOnce } from '../failover/failover.js';
import { type LoadFigures, loadGet } from '../harness/http-load.js';
import { interleavedRounds, type Schedule, warmUpInTurns } from '../harness/interleaved-rounds.js';
import { newFolder } from '../harness/scratch-folder.js';
import { measureOrderSeries, orderConditions } from '../orders/order-rounds.js';
import { storeService } from '../orders/order-services.js';
import { pidOf } from '../store/bench-store.js';
import { whileOrdering } from '../store/order-load.js';
import { labMainOf, type Pair, withStorePair } from './checkout.js';
import { budgets, type Compared, type Comparison } from './comparison.js';
import { experiment } from './experiment.js';
import { hits } from './hits.js';
import { lists } from './lists.js';
import { orderComparisons, sideNames } from './order-comparisons.js';
import { outageSeconds } from './outage.js';
import { shopping } from './shopping.js';

export const measureNames = [
  'orders',
  'reads',
  'shopping',
  'lists',
  'hits',
  'experiment',
  'startup',
  'restart',
  'failover',
] as const;
export type MeasureName = (typeof measureNames)[number];

export interface CompareSchedule extends Schedule {
  /** The number of rounds of the failover benchmark. Each round kills the leader of each compared store once. */
  readonly kills: number;
}

type Measure = (checkouts: Pair<string>, schedule: CompareSchedule) => Promise<Compared>;

/** Each benchmark starts new processes, so its result does not depend on which other benchmarks ran. */
export const measures: Readonly<Record<MeasureName, Measure>> = {
  orders,
  reads,
  shopping,
  lists,
  hits,
  experiment,
  startup,
  restart,
  failover,
};

const readConnections = 16;
const failoverShoppers = 4;
const failoverLeadInMs = 500;

async function orders(checkouts: Pair<string>, schedule: Schedule): Promise<Compared> {
  const series = await withStorePair(checkouts, async ([current, baseline]) =>
    measureOrderSeries(
      [
        { ...(await storeService(current)), name: sideNames[0] },
        { ...(await storeService(baseline)), name: sideNames[1] },
      ],
      schedule,
    ),
  );
  return { conditions: orderConditions(schedule), comparisons: orderComparisons(series) };
}

async function reads(checkouts: Pair<string>, schedule: Schedule): Promise<Compared> {
  // autocannon stops only at whole seconds. A cache hit runs far less code than an order, so it needs less warm-up.
  const seconds = Math.ceil(schedule.seconds);
  const warmUpSeconds = Math.ceil(schedule.warmUpSeconds / 4);
  const read = async (store: LocalStore, seconds: number): Promise<LoadFigures> => {
    const pid = await pidOf(store, 'frontend');
    return loadGet({ url: `${store.url}/products/tux`, pid, seconds, connections: readConnections });
  };
  const [current = [], baseline = []] = await withStorePair(
    checkouts,
    async (stores) => {
      await warmUpInTurns(stores, warmUpSeconds, read);
      return interleavedRounds(stores, schedule.rounds, (store) => read(store, seconds));
    },
    // Request logging is not part of the comparison.
    { LOG_LEVEL: 'warn' },
  );
  const sides = (figure: keyof LoadFigures): Sides => ({
    current: current.map((round) => round[figure]),
    baseline: baseline.map((round) => round[figure]),
  });
  return {
    conditions: `${schedule.rounds} rounds of ${seconds} s at ${readConnections} connections, after ${warmUpSeconds} s of warm-up`,
    comparisons: [
      { name: 'cached reads/s', ...sides('requestsPerSecond'), digits: 0, budget: budgets.reads },
      { name: 'µs per cached read: frontend', ...sides('cpuMicrosPerRequest'), digits: 1 },
    ],
  };
}

async function startup(checkouts: Pair<string>, { rounds }: Schedule): Promise<Compared> {
  const sides = await afterWarmUpRound(checkouts, rounds, secondsUntilOpen);
  return {
    conditions: `${rounds} starts of a new store with the lab's "up" command, after one unmeasured start`,
    comparisons: [{ name: 'seconds until a built store is ready', ...sides, digits: 2, budget: budgets.startup }],
  };
}

async function restart(checkouts: Pair<string>, { rounds }: Schedule): Promise<Compared> {
  const sides = await withStorePair(checkouts, (stores) => afterWarmUpRound(stores, rounds, outageSeconds));
  const name = 'seconds until the next order after a restart of all order replicas';
  return {
    conditions: `${rounds} times kill -9 of all order replicas under load, after one unmeasured restart`,
    comparisons: [{ name, ...sides, digits: 2, budget: budgets.restart }],
  };
}

async function failover(checkouts: Pair<string>, { kills }: CompareSchedule): Promise<Compared> {
  const sides = await withStorePair(checkouts, (stores) => afterWarmUpRound(stores, kills, failoverMs));
  return {
    conditions: `${kills} times kill -9 of the leader under the load of ${failoverShoppers} shoppers, after one unmeasured kill`,
    comparisons: [{ name: 'failover p50 in ms', ...sides, digits: 0, budget: budgets.failover }],
  };
}

type Sides = Pick<Comparison, 'current' | 'baseline'>;

async function afterWarmUpRound<T>(
  pair: Pair<T>,
  rounds: number,
  measure: (side: T) => Promise<number>,
): Promise<Sides> {
  await interleavedRounds(pair, 1, measure, 'warm-up round');
  const [current = [], baseline = []] = await interleavedRounds(pair, rounds, measure);
  return { current, baseline };
}

/** Times the store's startup with `lab up`. `npm start` would build first, which may modify the baseline checkout. */
async function secondsUntilOpen(checkout: string): Promise<number> {
  const dataDir = await newFolder('toystore-bench-');
  const args = [labMainOf(checkout), 'up', '--port', String(await findFreeBasePort()), '--data-dir', dataDir];
  const startedAtMs = performance.now();
  const lab = new RunningProgram(process.execPath, args, { cwd: checkout });
  await lab.printed(' is open');
  const openAtMs = performance.now();
  await lab.end('SIGTERM');
  await lab.closed;
  await rm(dataDir, { recursive: true });
  return (openAtMs - startedAtMs) / 1000;
}

function failoverMs(store: LocalStore): Promise<number> {
  return whileOrdering(store.url, failoverShoppers, async (samples) => {
    await sleep(failoverLeadInMs);
    return (await killLeaderOnce(store, samples)).silentMs;
  });
}
