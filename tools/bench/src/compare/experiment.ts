import { randomUUID } from 'node:crypto';
import { StoreClient, UndiciTransport } from '@toystore/contracts';
import { interleavedRounds, type Schedule } from '../harness/interleaved-rounds.js';
import { randomProduct, withStore } from '../store/bench-store.js';
import { type Pair, startStoreOf } from './checkout.js';
import { budgets, type Compared } from './comparison.js';

const clients = 5;
const queriesPerClient = 20;
/** The order probability rises from 0 to 1 in this many steps. */
const steps = 5;
const generatorWarmUpSweeps = 4;

/** Times the assignment's experiment on stores that have just started, so the result includes JIT compilation. */
export async function experiment(checkouts: Pair<string>, { rounds }: Schedule): Promise<Compared> {
  await withStore(({ url }) => interleavedRounds([url], generatorWarmUpSweeps, sweepSeconds, 'warm-up round'));
  const [current = [], baseline = []] = await interleavedRounds(checkouts, rounds, async (checkout) =>
    withStore(({ url }) => sweepSeconds(url), { start: await startStoreOf(checkout) }),
  );
  const name = 'seconds for the standard experiment on a cold store';
  return {
    conditions: `${rounds} new stores, each with ${clients} clients of ${queriesPerClient} queries for ${steps + 1} order probabilities; only the load generator is warm`,
    comparisons: [{ name, current, baseline, digits: 2, budget: budgets.experiment }],
  };
}

async function sweepSeconds(url: string): Promise<number> {
  const startedAtMs = performance.now();
  for (let step = 0; step <= steps; step++) await Promise.all(Array.from({ length: clients }, () => shop(url, step)));
  return (performance.now() - startedAtMs) / 1000;
}

/** Orders after `step` of every `steps` queries, so that all sweeps place the same number of orders. */
async function shop(baseUrl: string, step: number): Promise<void> {
  await using transport = new UndiciTransport({ baseUrl, receiver: 'store', connections: 1 });
  const store = new StoreClient(transport);
  for (let query = 0; query < queriesPerClient; query++) {
    const name = randomProduct();
    const read = await store.product(name);
    if (read.kind !== 'product') throw new Error(`A query failed: ${read.detail}`);
    if (query % steps >= step) continue;
    const order = await store.placeOrder({ key: randomUUID(), name, quantity: 1, deadlineMs: 10_000 });
    if (order.kind !== 'placed') throw new Error(`An order failed: ${order.kind}.`);
  }
}
