import { randomInt, randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { StoreClient, UndiciTransport } from '@toystore/contracts';
import type { LocalStore } from '@toystore/lab';
import { randomProduct, withStores } from './bench-store.js';
import { median, quantile, round, spread, sum } from './figures.js';
import type { Measurement } from './measurement.js';
import { type OrderService, storeService } from './order-services.js';
import { reportStep } from './progress.js';

/** This rate does not saturate the cores, so contention between stores does not inflate the cost of an order. */
const purchasesPerStoreAndSecond = 10;

interface Round {
  readonly ordersPerSecond: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  /** The CPU time of all processes of the active stores, in ms per order. */
  readonly cpuMs: number;
}

/**
 * Measures whether independent stores scale linearly. Each store sells its own toys and receives the same rate of
 * orders, so the cost per order should not depend on the number of stores. A purchase consists of two toys, from two
 * stores if there are several. Every store is verified at the end.
 */
export async function benchSplit({ counts = [1, 2, 4], rounds = 5, seconds = 4 } = {}): Promise<Measurement> {
  return withStores(Math.max(...counts), async (stores) => {
    const services = await Promise.all(stores.map(storeService));
    const byCount = new Map<number, Round[]>(counts.map((count) => [count, []]));
    reportStep('warm-up', 0, 1);
    await measure(services, seconds);
    for (let number = 0; number < rounds; number++) {
      reportStep('round', number, rounds);
      for (const count of counts) byCount.get(count)?.push(await measure(services.slice(0, count), seconds));
    }
    return toMeasurement(byCount, { rounds, seconds, unsound: await unsoundOf(stores) });
  });
}

async function measure(services: readonly OrderService[], seconds: number): Promise<Round> {
  const cpu = (): number => sum(services.flatMap((service) => Object.values(service.cpuMicros())));
  const shops = services.map(({ url }) => new UndiciTransport({ baseUrl: url, receiver: 'store', connections: 16 }));
  const clients = shops.map((transport) => new StoreClient(transport));
  const purchases: Promise<readonly number[]>[] = [];
  const pauseMs = 1000 / (purchasesPerStoreAndSecond * services.length);
  const before = cpu();
  const startedAt = performance.now();
  for (let due = startedAt; due < startedAt + seconds * 1000; due += pauseMs) {
    await sleep(Math.max(0, due - performance.now()));
    purchases.push(buyTwo(clients));
  }
  const latencies = (await Promise.all(purchases)).flat();
  const tookMs = performance.now() - startedAt;
  const cpuMs = (cpu() - before) / 1000 / latencies.length;
  await Promise.all(shops.map((transport) => transport.close()));
  return {
    ordersPerSecond: (latencies.length / tookMs) * 1000,
    p50Ms: quantile(latencies, 0.5),
    p99Ms: quantile(latencies, 0.99),
    cpuMs,
  };
}

/**
 * Buys two toys as two orders, each at the store that sells it. The second is not sent if the first is rejected.
 * Resolves to the latency of each, in ms.
 */
async function buyTwo(stores: readonly StoreClient[]): Promise<readonly number[]> {
  const purchase = randomUUID();
  const first = randomInt(stores.length);
  const latencies: number[] = [];
  for (const item of [0, 1]) {
    const name = randomProduct();
    const store = stores[(first + item) % stores.length] as StoreClient;
    const startedAt = performance.now();
    // Idempotency keys are derived from the purchase id, so a client that crashes halfway can safely resend both
    // orders.
    const outcome = await store.placeOrder({ name, quantity: 1, key: `${purchase}-${item}`, deadlineMs: 15_000 });
    if (outcome.kind !== 'placed') throw new Error(`An order of ${name} had the outcome ${outcome.kind}.`);
    latencies.push(performance.now() - startedAt);
  }
  return latencies;
}

async function unsoundOf(stores: readonly LocalStore[]): Promise<number> {
  const reports = await Promise.all(stores.map((store) => store.verify()));
  return reports.filter(({ ok }) => !ok).length;
}

function toMeasurement(
  byCount: ReadonlyMap<number, readonly Round[]>,
  { rounds, seconds, unsound }: { readonly rounds: number; readonly seconds: number; readonly unsound: number },
): Measurement {
  const all = [...byCount];
  const alone = all[0]?.[1] ?? [];
  const ratios = (done: readonly Round[]): readonly number[] =>
    done.map(({ cpuMs }, number) => cpuMs / (alone[number]?.cpuMs ?? Number.NaN));
  const [most, last] = all.at(-1) ?? [0, []];
  const growth = round(median(ratios(last)), 2);
  return {
    title: 'Toys sharded across stores',
    conditions: `${purchasesPerStoreAndSecond} purchases of two toys per second and store, bought in two stores where there are two; medians of ${rounds} interleaved rounds of ${seconds} s, all stores on the same cores; the ratio is taken within a round, with its quartiles`,
    columns: ['stores', 'orders/s', 'p50 ms', 'p99 ms', 'CPU ms per order', 'one store = 1'],
    rows: all.map(([count, done]) => [
      count,
      Math.round(median(done.map(({ ordersPerSecond }) => ordersPerSecond))),
      round(median(done.map(({ p50Ms }) => p50Ms))),
      round(median(done.map(({ p99Ms }) => p99Ms))),
      round(median(done.map(({ cpuMs }) => cpuMs)), 2),
      spread(ratios(done)),
    ]),
    goals: [
      {
        goal: `an order costs at most 1.2 times as much with ${most} stores as with one`,
        measured: `${growth} times`,
        met: growth <= 1.2,
      },
      { goal: 'every invariant holds in every store', measured: `${unsound} are not`, met: unsound === 0 },
    ],
  };
}
