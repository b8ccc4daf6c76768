import { copyFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from '@jest/globals';
import { namedBlock } from '../named-block.js';
import { until } from '../store-under-test.js';
import { Deployment, machines, spare } from '../three-machines/deployment.js';
import { ImpatientShoppers } from '../three-machines/impatient-shoppers.js';
import { canCreateNamespaces } from '../three-machines/network-namespaces.js';

/** An export of a store on one machine, with 32 orders. */
const laptopExport = join(import.meta.dirname, '../../fixtures/export-1.toystore');

const isPossible = await canCreateNamespaces();
if (!isPossible) console.warn('NO NETWORK NAMESPACES: recovery is not tested here. That takes root and iproute2.');

(isPossible ? describe : describe.skip)('an operator of three machines who follows the manual', () => {
  let store: Deployment;
  let shoppers: ImpatientShoppers | undefined;

  afterEach(async () => {
    await shoppers?.stop();
    await store.remove();
  }, 60_000);

  async function open(edit?: (text: string) => string): Promise<void> {
    store = await Deployment.create(edit);
    for (const place of machines) await store.start(place);
    await store.untilServing(machines);
  }

  async function shop(places: readonly number[]): Promise<ImpatientShoppers> {
    shoppers = new ImpatientShoppers(store, places);
    await shoppers.untilMorePlaced();
    return shoppers;
  }

  /** Stops the shoppers, and checks that the store is valid and has all of their orders. */
  async function expectAllOrdersOf(buyers: ImpatientShoppers): Promise<void> {
    await buyers.untilMorePlaced();
    await buyers.stop();
    const orders = await buyers.save(join(store.folder, 'orders.csv'));
    expect(await store.verify([orders])).toMatchObject({ ok: true, violations: [] });
  }

  const untilRejected = (place: number): Promise<void> =>
    until(`machine ${place} reports another group`, async () => (await store.journal(place)).includes('ANOTHER GROUP'));

  it.each([
    ['its address', 3, undefined],
    ['its host name', spare, (text: string) => text.replaceAll('//10.0.0.', '//toys-')],
  ])(
    'replaces a dead machine by reusing %s, and no order fails',
    async (_, place, edit) => {
      await open(edit);
      const buyers = await shop([1, 2]);

      await store.powerOff(3);
      await buyers.untilMorePlaced();
      await store.installLike(1, place, 3);
      await store.resolveNames([1, 2, place]);
      await store.network.repair(place);
      await store.follow('replace-machine', [place]);
      await store.untilServing([1, 2, place]);

      await expectAllOrdersOf(buyers);
      expect(buyers.failed).toEqual([]);
      // The new machine is a full member if it can form a majority with one survivor.
      await store.powerOff(2);
      await shop([place]);
    },
    600_000,
  );

  it('replaces a dead machine with one at another address, and loses no order', async () => {
    await open();
    const buyers = await shop([1, 2]);

    await store.powerOff(3);
    for (const place of [1, 2]) {
      await store.follow('change-address', [place]);
      await store.untilServing([1, 2]);
    }
    await store.installLike(1, spare, 3);
    await store.follow('replace-machine', [spare]);
    await store.untilServing([1, 2, spare]);

    await expectAllOrdersOf(buyers);
  }, 600_000);

  it('recovers from the loss of two machines, and an old machine that returns cannot join', async () => {
    await open();
    const buyers = await shop([1]);
    await Promise.all([store.powerOff(2), store.powerOff(3)]);
    await buyers.stop();

    const report = await store.follow('export-offline', [1]);
    await store.installLike(1, 2);
    for (const place of [2, 3]) await store.network.repair(place);
    await store.follow('import-machine', [1, 2]);
    for (const place of [3, 1, 2]) await store.start(place);
    await store.untilServing([1, 2]);
    await untilRejected(3);
    await store.stop(3, 'SIGKILL');
    await store.installLike(1, 3);
    await store.follow('import-machine', [3]);
    await store.follow('start-restored', [3]);

    const count = Number(/The last order has number (\d+)\./.exec(report)?.[1]) + 1;
    const saved = await buyers.save(join(store.folder, 'saved.csv'), count);
    expect(count).toBeGreaterThan(0);
    expect(await store.verify([saved])).toMatchObject({ ok: true, orders: count });
    await store.untilServing(machines);
    await expectAllOrdersOf(await shop(machines));
  }, 600_000);

  it('moves a store from one machine, and restores its backup twice', async () => {
    store = await Deployment.create();
    const restore = async (places: readonly number[]): Promise<void> => {
      await store.follow('import-machine', places);
      await store.follow('start-restored', places);
    };
    const acceptLoss = async (places: readonly number[]): Promise<void> => {
      await expect(store.follow('import-machine', places)).rejects.toThrow(/--dry-run[^]*order\/orders\.csv/);
      await store.follow('accept-loss-machine', places);
    };
    await copyFile(laptopExport, join(store.folder, 'shop.toystore'));
    await restore(machines);
    await store.untilServing(machines);
    expect(await store.verify()).toMatchObject({ ok: true, orders: 32 });

    const buyers = await shop(machines);
    const backup = namedBlock('backup-machine').replaceAll('/backup/monday', 'shop');
    const report = await store.shell(1, `set -e\n${backup}`);
    await expectAllOrdersOf(buyers);
    const orders = Number(/has (\d+) orders/.exec(report)?.[1]);
    await acceptLoss(machines);
    await restore(machines);
    await store.untilServing(machines);
    const saved = await buyers.save(join(store.folder, 'saved.csv'), orders);
    expect(await store.verify([saved])).toMatchObject({ ok: true, orders });

    // Machine 3 misses the second restore, and keeps running with the longer log of the first.
    await expectAllOrdersOf(await shop(machines));
    await acceptLoss([1, 2]);
    await store.follow('import-machine', [1, 2]);
    for (const place of [1, 2]) await store.start(place);
    await store.untilServing([1, 2]);
    await untilRejected(3);
    expect(await store.read(1, `/orders/${orders - 1}`)).toBeDefined();
    expect(await store.read(1, `/orders/${orders}`)).toBeUndefined();
    await shop([1, 2]);
  }, 900_000);
});
