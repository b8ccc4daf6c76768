import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { LabError, type OrderPlaced, StoreClient, type TourResult, UndiciTransport } from '@toystore/contracts';
import type { TouredStore } from './toured-store.js';

/**
 * The time limit of each wait in the tour. It only serves to detect a broken store, so it allows for a slow machine.
 */
const waitLimitMs = 60_000;
const pollMs = 50;
/** The number of acknowledged orders that the tour waits for before a fault, so that the leader fails under load. */
const ordersBefore = 40;

function canPartitionLeader({ hasFaults, isOnServer }: TouredStore): boolean {
  return hasFaults && !isOnServer;
}

/** Returns the reason if the running toy store can neither partition nor pause its leader, and otherwise undefined. */
export function whyLeaderCannotBeIsolated(store: TouredStore): string | undefined {
  if (canPartitionLeader(store) || store.canPause) return undefined;
  const advice = store.isOnServer ? '' : ' Start the store with --faults to partition the leader instead.';
  return `Windows cannot pause a process.${advice}`;
}

/** Partitions the leader, or pauses it if the store cannot be partitioned. Both look the same to the followers. */
export async function isolateLeader(store: TouredStore): Promise<string> {
  if (canPartitionLeader(store))
    return `${(await store.cut('leader', 'replicas')).cut[0]?.a ?? 'The leader'} was partitioned`;
  const { name } = await store.pause('leader');
  return store.isOnServer
    ? `${name} was paused`
    : `${name} was paused, because this store was started without --faults`;
}

/** Undoes every fault, including the armed ones, and waits until the store has recovered. */
export async function repair(store: TouredStore): Promise<void> {
  await store.mend();
  await store.waitUntilReady({ limitMs: waitLimitMs });
  await untilAllHaveCaughtUp(store);
}

export async function letShoppersIn(store: TouredStore): Promise<void> {
  const { traffic } = store;
  if (traffic.view().state === 'leaving') await traffic.stop();
  if (traffic.view().state === 'idle') traffic.start({ perSecond: 40, orderShare: 0.5, seconds: 180 });
  await until(store, 'shoppers have bought something', () =>
    Promise.resolve(traffic.view().totals.orders >= ordersBefore),
  );
}

/** Waits until orders are acknowledged again, and reports the length of the outage. */
export async function measureOutage(store: TouredStore, what: string): Promise<TourResult> {
  const latest = () => store.traffic.view().marks.findLast(({ silentMs }) => silentMs !== null);
  await until(store, 'orders are acknowledged again', () => Promise.resolve(latest()?.isSilent === false));
  const seconds = ((latest()?.silentMs ?? 0) / 1_000).toFixed(2);
  return { ok: true, found: `${what}. No order was acknowledged for ${seconds} s.` };
}

/** Waits until every replica has reached the currently highest applied index, and resolves to that index. */
export async function untilAllHaveCaughtUp(store: TouredStore): Promise<number> {
  const applied = async (): Promise<readonly number[]> =>
    (await store.status()).services.flatMap(({ kind, appliedIndex }) => (kind === 'order' ? [appliedIndex ?? 0] : []));
  const goal = Math.max(...(await applied()));
  await until(store, 'every replica has caught up', async () => (await applied()).every((index) => index >= goal));
  return goal;
}

/** The toy that the tour prefers. It is in the default toy list. */
const usualToy = 'tux';

/** Picks a toy that is in stock. If all are sold out, it waits for a restock, although restocking may be disabled. */
export async function toyOf(store: TouredStore): Promise<string> {
  let toy: string | undefined;
  await until(store, 'a toy is in stock', async () => {
    const list = await withShop(store, (shop) => shop.products({ deadlineMs: 30_000 }));
    if (list.kind !== 'products') toy = usualToy;
    else {
      const names = list.products.filter(({ quantity }) => quantity > 0).map(({ name }) => name);
      toy = names.includes(usualToy) ? usualToy : names[0];
    }
    return toy !== undefined;
  });
  return toy ?? usualToy;
}

/** Orders one of the toy. If it has just sold out, it waits for a restock. */
export async function buyToy(store: TouredStore, name: string): Promise<OrderPlaced> {
  for (const deadline = performance.now() + waitLimitMs; ; await sleep(pollMs)) {
    const order = { name, quantity: 1, key: randomUUID(), deadlineMs: 30_000 };
    const response = await withShop(store, (shop) => shop.placeOrder(order));
    if (response.kind === 'placed') return response;
    if (response.kind !== 'insufficient_stock' || performance.now() > deadline)
      throw await unfinished(store, `The order was not placed: ${response.detail}`);
  }
}

/** Reads the toy's stock at a frontend, as a shopper would. The next read may then be a cache hit. */
export async function readStock(url: string, name: string): Promise<number> {
  const response = await withShop({ url }, (shop) => shop.product(name, { deadlineMs: 5_000 }));
  return response.kind === 'product' ? response.product.quantity : 0;
}

async function withShop<T>({ url }: Pick<TouredStore, 'url'>, request: (shop: StoreClient) => Promise<T>): Promise<T> {
  await using transport = new UndiciTransport({ baseUrl: url, receiver: 'store', connections: 1 });
  return await request(new StoreClient(transport, { sessionId: 'lab-tour' }));
}

export async function until(store: TouredStore, what: string, isSo: () => Promise<boolean>): Promise<void> {
  const deadline = performance.now() + waitLimitMs;
  while (!(await isSo())) {
    if (performance.now() > deadline)
      throw await unfinished(store, `Timed out after ${waitLimitMs / 1_000} s while waiting until ${what}.`);
    await sleep(pollMs);
  }
}

/** Creates the error of a step that cannot finish. It names what is down, partitioned or sold out at this moment. */
export async function unfinished(store: TouredStore, what: string): Promise<LabError> {
  const list = await withShop(store, (shop) => shop.products({ deadlineMs: 2_000 })).catch(() => undefined);
  const isSoldOut = list?.kind === 'products' && list.products.every(({ quantity }) => quantity === 0);
  const causes = [
    ...store.services.filter(({ state }) => state !== 'running').map(({ name, state }) => `${name} is ${state}.`),
    ...store.cuts.map(({ a, b }) => `${a} is partitioned from ${b}.`),
    ...(isSoldOut ? ['Every toy is sold out. If restocking is off, restart the store with restocking on.'] : []),
  ];
  return new LabError('not-ready', [what, ...causes].join(' '), { definite: false });
}
