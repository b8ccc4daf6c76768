import { randomInt } from 'node:crypto';
import { toys } from '@toystore/harness';
import type { LocalStore } from '@toystore/lab';
import { interleavedRounds, type Schedule, warmUpInTurns } from '../harness/interleaved-rounds.js';
import { randomProduct } from '../store/bench-store.js';
import { lightOrderLoad, orderRequest } from '../store/light-order-load.js';
import { type Pair, withStorePair } from './checkout.js';
import { budgets, type Compared } from './comparison.js';

const connections = 5;
const leadInSeconds = 0.25;
/** The cache has evicted each of these long before it is queried again. */
const products = [...toys, ...Array.from({ length: 90 }, (_, offset) => `toy-${offset}`)];

const get = (path: string): string => `GET ${path} HTTP/1.1\r\nhost: shop\r\n\r\n`;
const query = (): string => get(`/products/${randomProduct()}`);
/** Each connection of the first load has placed at least one order. The store caches no lookup. */
const lookup = (): string => get(`/orders/${randomInt(connections)}`);

/** Each load sends its requests in rotation. */
const loads: Readonly<Record<string, readonly (() => string)[]>> = {
  'cache misses/s': products.map((name) => () => get(`/products/${name}`)),
  'order lookups/s': [lookup],
  'requests/s in a mix of 5 queries, 2 orders and 2 lookups': [
    query,
    query,
    orderRequest,
    query,
    query,
    orderRequest,
    query,
    lookup,
    lookup,
  ],
};

/** Compares the reads that pass through the frontend to another service, alone and mixed with orders. */
export function shopping(checkouts: Pair<string>, schedule: Schedule): Promise<Compared> {
  return withStorePair(checkouts, (stores) => compare(stores, schedule), {}, products);
}

async function compare(stores: Pair<LocalStore>, { rounds, seconds, warmUpSeconds }: Schedule): Promise<Compared> {
  for (const { url } of stores) await lightOrderLoad({ url, connections, seconds: leadInSeconds });
  const turns = Object.values(loads).flatMap((requests) => stores.map(({ url }) => rateOf(url, requests)));
  await warmUpInTurns(turns, warmUpSeconds / 2, (measure, turnSeconds) => measure(turnSeconds));
  const rates = await interleavedRounds(turns, rounds, (measure) =>
    measure(leadInSeconds).then(() => measure(seconds)),
  );
  return {
    conditions: `${rounds} rounds of ${seconds} s at ${connections} connections, after ${warmUpSeconds / 2} s of warm-up with each load, in turns`,
    comparisons: Object.keys(loads).map((name, offset) => ({
      name,
      current: rates[2 * offset] ?? [],
      baseline: rates[2 * offset + 1] ?? [],
      digits: 0,
      budget: budgets.shopping,
    })),
  };
}

function rateOf(url: string, requests: readonly (() => string)[]): (seconds: number) => Promise<number> {
  let sentCount = 0;
  const nextRequest = (): string => (requests[sentCount++ % requests.length] as () => string)();
  return async (seconds) => (await lightOrderLoad({ url, connections, seconds, nextRequest })).length / seconds;
}
