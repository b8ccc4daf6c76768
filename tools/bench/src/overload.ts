import { randomUUID } from 'node:crypto';
import { setMaxListeners } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { StoreClient, UndiciTransport } from '@toystore/contracts';
import type { LocalStore } from '@toystore/lab';
import { benchProducts, withStore } from './bench-store.js';
import { quantile, round } from './figures.js';
import type { Measurement } from './measurement.js';
import { storeService } from './order-services.js';
import { reportStep } from './progress.js';

/** The number of orders that a frontend handles concurrently (`ORDERS_MAX`). */
const concurrentOrdersMax = 160;

interface Tally {
  readonly placedMs: number[];
  readonly rejectedMs: number[];
  /** Counts unexpected order outcomes by kind: all but `placed`, `overloaded`, `no_leader` and `unavailable`. */
  readonly other: Map<string, number>;
  /** The CPU use of the frontend, the rest of the store and the load generator, in percent of one core. */
  cpuPercent: readonly number[];
}

/**
 * Measures orders with as many shoppers as the store handles concurrently, then with two and five times as many, and
 * finally with a normal load again. A rejected shopper waits for `Retry-After`.
 */
export async function benchOverload({ seconds = 6, warmUpSeconds = 8 } = {}): Promise<Measurement> {
  return withStore(async (store) => {
    reportStep('warm-up', 0, 1);
    await shop(store.url, 64, warmUpSeconds);
    const rows: (string | number)[][] = [];
    const { cpuMicros } = await storeService(store);
    const measure = async (title: string, shoppers: number, forSeconds = seconds) => {
      reportStep('load level', rows.length, 5);
      const tally = await shop(store.url, shoppers, forSeconds, cpuMicros);
      const rate = tally.placedMs.length / forSeconds;
      const rejectedP99 = tally.rejectedMs.length === 0 ? 0 : quantile(tally.rejectedMs, 0.99);
      const others = [...tally.other].map(([kind, count]) => `${count} ${kind}`).join(', ');
      const placed = [round(quantile(tally.placedMs, 0.5)), round(quantile(tally.placedMs, 0.99))];
      rows.push([
        title,
        shoppers,
        Math.round(rate),
        ...placed,
        tally.rejectedMs.length,
        round(rejectedP99),
        others || '–',
        ...tally.cpuPercent,
      ]);
      return { rate, rejectedP99, p50: quantile(tally.placedMs, 0.5) };
    };
    const term = await termOf(store);
    const calm = await measure('few', 16);
    const best = await measure('as many as are served concurrently', concurrentOrdersMax);
    const double = await measure('twice as many', 2 * concurrentOrdersMax);
    const five = await measure('five times as many', 5 * concurrentOrdersMax);
    const after = await measure('low load again, immediately afterwards', 16, 5);
    const terms = (await termOf(store)) - term;
    const least = Math.min(double.rate, five.rate) / Math.max(best.rate, calm.rate);
    const slowest = Math.max(double.rejectedP99, five.rejectedP99);
    return {
      title: 'More shoppers than the store can serve',
      conditions: `${seconds} s each, load on the same cores; rejected shoppers wait for the time in Retry-After`,
      columns: [
        'shoppers',
        'count',
        'placed/s',
        'p50 ms',
        'p99 ms',
        'refused',
        'rejection p99 ms',
        'other responses',
        'CPU %: frontend',
        'rest of the store',
        'shoppers',
      ],
      rows,
      goals: [
        { goal: 'at least 90 % of the best rate', measured: `${Math.round(100 * least)} %`, met: least >= 0.9 },
        { goal: 'rejections within 50 ms (p99)', measured: `${round(slowest)} ms`, met: slowest <= 50 },
        { goal: 'no election', measured: `${terms}`, met: terms === 0 },
        {
          goal: 'back to normal within 5 s',
          measured: `p50 ${round(after.p50)} ms, before ${round(calm.p50)} ms`,
          met: after.p50 <= 1.5 * calm.p50,
        },
      ],
    };
  });
}

async function shop(
  url: string,
  shoppers: number,
  seconds: number,
  cpuMicros = (): Readonly<Record<string, number>> => ({}),
): Promise<Tally> {
  const tally: Tally = { placedMs: [], rejectedMs: [], other: new Map(), cpuPercent: [] };
  const used = (): readonly number[] => {
    const { frontend = 0, ...rest } = cpuMicros();
    const { user, system } = process.cpuUsage();
    return [frontend, Object.values(rest).reduce((sum, micros) => sum + micros, 0), user + system];
  };
  const transport = new UndiciTransport({ baseUrl: url, receiver: 'store', connections: shoppers });
  const store = new StoreClient(transport);
  const stop = new AbortController();
  setMaxListeners(0, stop.signal);
  const load = Array.from({ length: shoppers }, async (_, shopper) => {
    // The starts are staggered, so that the shoppers do not run in lockstep.
    await sleep((1000 * shopper) / shoppers);
    for (let count = shopper; !stop.signal.aborted; count++) {
      const waitMs = await orderOnce(store, count, tally, stop.signal);
      if (waitMs > 0) await sleep(waitMs, undefined, { signal: stop.signal }).catch(() => undefined);
    }
  });
  await sleep(1000);
  for (const times of [tally.placedMs, tally.rejectedMs]) times.length = 0;
  const before = used();
  await sleep(seconds * 1000);
  tally.cpuPercent = used().map((micros, part) => Math.round((micros - (before[part] as number)) / seconds / 10_000));
  stop.abort();
  await Promise.all(load);
  await transport.close();
  return tally;
}

/** Places one order, and resolves to the time that the shopper must then wait, in ms. */
async function orderOnce(store: StoreClient, count: number, tally: Tally, stop: AbortSignal): Promise<number> {
  const name = benchProducts[count % benchProducts.length] as string;
  const startedAt = performance.now();
  const outcome = await store
    .placeOrder({ name, quantity: 1, key: randomUUID(), deadlineMs: 15_000 })
    .catch((error: Error) => ({ kind: error.name }));
  if (stop.aborted) return 0;
  const latencyMs = performance.now() - startedAt;
  if (outcome.kind === 'placed') {
    tally.placedMs.push(latencyMs);
    return 0;
  }
  if (outcome.kind === 'overloaded' || outcome.kind === 'no_leader' || outcome.kind === 'unavailable')
    tally.rejectedMs.push(latencyMs);
  else tally.other.set(outcome.kind, (tally.other.get(outcome.kind) ?? 0) + 1);
  return 'retryAfterMs' in outcome ? (outcome.retryAfterMs ?? 1000) : 1000;
}

async function termOf(store: LocalStore): Promise<number> {
  const { services } = await store.status();
  return Math.max(...services.map(({ term }) => term ?? 0));
}
