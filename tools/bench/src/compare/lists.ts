import { once } from 'node:events';
import { get, type IncomingMessage } from 'node:http';
import { toys } from '@toystore/harness';
import type { LocalStore } from '@toystore/lab';
import { interleavedRounds, type Schedule, warmUpInTurns } from '../harness/interleaved-rounds.js';
import { lightOrderLoad } from '../store/light-order-load.js';
import { type Pair, withStorePair } from './checkout.js';
import { budgets, type Compared } from './comparison.js';

const connections = 6;
const toyCount = 9400;
/** Long enough for the reader to use up the burst of rebuilds that the frontend allows. */
const leadInSeconds = 0.5;
const products = Array.from(
  { length: toyCount },
  (_, offset) => toys[offset] ?? `Wooden railway with tunnel ${offset}`,
);

/** Compares the share of the orders that remains while one client polls a long list without a pause. */
export function lists(checkouts: Pair<string>, schedule: Schedule): Promise<Compared> {
  return withStorePair(checkouts, (stores) => compare(stores, schedule), {}, products);
}

async function compare(stores: Pair<LocalStore>, { rounds, seconds, warmUpSeconds }: Schedule): Promise<Compared> {
  await warmUpInTurns(stores, warmUpSeconds, orderCount);
  const [current = [], baseline = []] = await interleavedRounds(stores, rounds, async (store) => {
    const measure = (): Promise<number> => orderCount(store, leadInSeconds).then(() => orderCount(store, seconds));
    const alone = await measure();
    return (await whilePolling(store, measure)) / alone;
  });
  const name = `share of the orders that remains while a client polls ${toyCount} toys`;
  return {
    conditions: `${rounds} rounds of ${seconds} s at ${connections} connections, without and with the client, after ${warmUpSeconds} s of warm-up`,
    comparisons: [{ name, current, baseline, digits: 2, budget: budgets.lists }],
  };
}

async function orderCount({ url }: LocalStore, seconds: number): Promise<number> {
  return (await lightOrderLoad({ url, connections, seconds })).length;
}

/** The client does not decompress the lists, because it would take that CPU time from the store. */
async function whilePolling<T>({ url }: LocalStore, measure: () => Promise<T>): Promise<T> {
  let isMeasuring = true;
  const poll = async (): Promise<void> => {
    while (isMeasuring) {
      const request = get(`${url}/products`, { headers: { 'accept-encoding': 'gzip, br' } });
      const [response] = (await once(request, 'response')) as [IncomingMessage];
      await once(response.resume(), 'end');
      if (response.statusCode !== 200) throw new Error(`GET /products returned status ${response.statusCode}.`);
    }
  };
  const [measured] = await Promise.all([measure().finally(() => (isMeasuring = false)), poll()]);
  return measured;
}
