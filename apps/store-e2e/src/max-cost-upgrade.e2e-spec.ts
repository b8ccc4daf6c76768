import { afterEach, describe, expect, it } from '@jest/globals';
import type { OrderOutcome } from '@toystore/contracts';
import { previousRelease } from './earlier-release/earlier-release.js';
import { stopUpgradedStore, UpgradedStore } from './earlier-release/upgraded-store.js';

afterEach(stopUpgradedStore, 60_000);

const replicas = ['order-1', 'order-2', 'order-3'];

/** Orders three toys that cost 9.99 each. */
function buy({ under }: UpgradedStore, key: string, maxCost?: number): Promise<OrderOutcome> {
  return under.shop.placeOrder({ name: 'tux', quantity: 3, key, maxCost, deadlineMs: 30_000 });
}

async function expectPlaced(store: UpgradedStore, key: string, maxCost: number): Promise<void> {
  const outcome = await buy(store, key, maxCost);
  if (outcome.kind !== 'placed') throw new Error(outcome.detail);
  store.acknowledged.push({ name: 'tux', quantity: 3, number: outcome.orderNumber, cost: 29.97, source: key });
}

async function replace(store: UpgradedStore, names: readonly string[], release: 'tested' | 'earlier'): Promise<void> {
  await store.replaceAtOnce(names, release);
  await store.under.store.waitUntilReady({ limitMs: 60_000 });
}

describe('Max-Cost in a store that also runs the previous release', () => {
  it('is checked by a catalog and an order leader of different releases, which replay each other’s refusals', async () => {
    const store = await UpgradedStore.start(previousRelease, ['catalog']);
    const refused = await buy(store, 'earlier-catalog', 29.96);
    await expectPlaced(store, 'before', 29.97);

    await replace(store, ['catalog'], 'tested');
    await replace(store, replicas, 'earlier');

    expect(refused).toMatchObject({ kind: 'price_too_high', price: 9.99 });
    expect(await buy(store, 'earlier-catalog')).toEqual(refused);
    expect(await buy(store, 'earlier-leader', 29.96)).toEqual(refused);
    await expectPlaced(store, 'after', 29.97);

    await replace(store, replicas, 'tested');

    expect(await buy(store, 'earlier-leader')).toEqual(refused);
    await store.expectEveryOrderOnce();
  }, 300_000);
});
