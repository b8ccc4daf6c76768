import { afterEach, describe, expect, it } from '@jest/globals';
import type { OrderOutcome } from '@toystore/contracts';
import { previousRelease } from './earlier-release/earlier-release.js';
import { stopUpgradedStore, UpgradedStore } from './earlier-release/upgraded-store.js';
import { until } from './store-under-test.js';

afterEach(stopUpgradedStore, 60_000);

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
  it('is ignored by an earlier catalog or order leader, which sells the order', async () => {
    const store = await UpgradedStore.start(previousRelease, ['catalog']);
    await expectPlaced(store, 'earlier-catalog', 1);

    await replace(store, ['catalog'], 'tested');
    await replace(store, ['order-1', 'order-2', 'order-3'], 'earlier');
    await expectPlaced(store, 'earlier-leader', 1);

    await store.expectEveryOrderOnce();
  }, 300_000);

  it('leaves refusals that earlier followers apply, and that stay unsold through a rollback and a second upgrade', async () => {
    const store = await UpgradedStore.start(previousRelease, ['order-1', 'order-2'], {}, { catalogs: 3 });
    // Any catalog may win the first election, so the standbys are chosen afterwards.
    let catalog = '';
    await until('order-3 and a catalog lead', async () => {
      const { leader, catalogLeader } = await store.under.store.status();
      catalog = catalogLeader ?? '';
      return leader === 'order-3' && catalog !== '';
    });
    const standbys = ['catalog', 'catalog-2', 'catalog-3'].filter((name) => name !== catalog);
    for (const name of standbys) await replace(store, [name], 'earlier');
    const [tested, followers] = [
      ['frontend', catalog, 'order-3'],
      ['order-1', 'order-2', ...standbys],
    ];
    await expectPlaced(store, 'before', 29.97);
    const logVersion = await store.logVersion();

    const refused = await buy(store, 'refused', 29.96);
    await expectPlaced(store, 'after', 29.97);
    await buy(store, 'last', 1);

    expect(refused).toMatchObject({ kind: 'price_too_high', price: 9.99 });
    expect(await store.logVersion()).toBe(logVersion);
    await store.expectEveryOrderOnce();

    await replace(store, tested, 'earlier');

    // The catalog still stores the last sale, and returns it to the earlier leader.
    for (const key of ['refused', 'last']) expect(await buy(store, key)).toMatchObject({ kind: 'key_reused' });
    await expectPlaced(store, 'rolled-back', 29.97);
    await store.expectEveryOrderOnce();

    await replace(store, [...tested, ...followers], 'tested');

    expect(await buy(store, 'refused')).toEqual(refused);
    await store.expectEveryOrderOnce();
  }, 300_000);
});
