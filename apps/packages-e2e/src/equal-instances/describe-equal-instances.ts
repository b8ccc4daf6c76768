import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it } from '@jest/globals';
import { freePort } from '@quorumkit/leader/testing';
import { untilTrue } from '../counting.js';
import { compile, copyFixtures } from '../fresh-application.js';
import { generatePrismaClient } from '../orm-packages.js';
import { instancesProgram, linesOfTheManual, programWithOutsideWrites, trigger } from './manual-programs.js';
import { Shop } from './shop.js';

/** Asserts that a price change on one of three instances is visible on all, before and after the leader is killed. */
export async function expectThreeToShowEachChange(application: string, program: string): Promise<void> {
  const shop = await Shop.open(application, program);
  try {
    for (let count = 0; count < 3; count += 1) await shop.start();
    await shop.expectChangeEverywhere(12);

    await shop.untilAllCache();
    await untilTrue(() => shop.killLeader());
    await shop.expectChangeEverywhere(14);
    await shop.untilAllCache();
  } finally {
    await shop.close();
  }
}

/** Tests every example of `docs/cache/instances.md` in one application. */
export function describeEqualInstances(orms: () => string): void {
  let application: string;
  let shop: Shop;
  beforeAll(async () => {
    application = join(orms(), 'instances');
    copyFixtures('transactions', join(application, 'src'));
    await writeFile(join(application, 'src/instances.ts'), instancesProgram);
    await writeFile(join(application, 'src/outside-writes.ts'), programWithOutsideWrites());
    await writeFile(join(application, 'src/lines-of-the-manual.ts'), linesOfTheManual());
    await generatePrismaClient(application);
    // Drizzle's type declarations import drivers that are not installed.
    await compile(application, { skipLibCheck: true });
  });

  it('all three instances return the new value after each write, also after their leader is killed', async () => {
    await expectThreeToShowEachChange(application, 'dist/instances.js');
  });

  it('every instance returns the new value after a write, even if no connection reaches the leader because another process serves its port', async () => {
    const PORT = `${await freePort()}`;
    const sharing = await Shop.open(application, 'dist/instances.js');
    try {
      // The leader advertises the second process's port, so no connection reaches the leader. This imitates the worst
      // case for Node.js cluster workers that share one port.
      await sharing.start({ LEADER_URL: `http://127.0.0.1:${PORT}` });
      await sharing.start({ PORT });
      await sharing.start();

      await sharing.expectChangeEverywhere(12);
    } finally {
      await sharing.close();
    }
  });

  describe('cached reads on three instances after a price update', () => {
    let price = 10;
    beforeAll(async () => {
      shop = await Shop.open(application, 'dist/transactions.js');
      for (let count = 0; count < 3; count += 1) await shop.start();
    });
    afterAll(() => shop.close());

    describe.each(['TypeORM', 'Prisma', 'Drizzle', 'pg'])('in a %s transaction', (client) => {
      it.each([
        ...(client === 'pg' ? [] : [['is as in the manual', 'new', 200] as const]),
        ['commits', 'new', 200],
        ['rolls back', 'old', 409],
        ['throws after its commit', 'new', 409],
        ['has a change inside', 'new', 200],
      ])('when the transaction %s, every instance returns the %s price', async (manner, shown, status) => {
        await shop.untilAllCache();
        const before = await shop.prices();
        price += 1;

        const response = await shop.change({ client, manner, price, reader: shop.urls[1] });

        expect(response.status).toBe(status);
        expect(await shop.prices()).toEqual(shown === 'new' ? [price] : before);
      });
    });
  });

  describe('after a database write from outside the application’s instances', () => {
    afterEach(() => shop.close());

    async function threeThatCache(settingsOfTheLast = {}): Promise<void> {
      shop = await Shop.open(application, 'dist/outside-writes.js');
      for (const settings of [{}, {}, settingsOfTheLast]) await shop.start(settings);
      await shop.untilAllCache();
    }
    const untilAllShow = (price: number) => untilTrue(async () => String(await shop.prices()) === String(price));

    it('every instance returns the new value once a cache DELETE request to one instance has succeeded', async () => {
      const INTERNAL_PORT = `${await freePort()}`;
      const internal = `http://127.0.0.1:${INTERNAL_PORT}/cache`;
      await threeThatCache({ INTERNAL_PORT });
      await untilTrue(async () => (await fetch(`${internal}/explain/toys/tux`)).ok);
      await shop.query('update toys set price = 12');

      const response = await fetch(`${internal}/toys/tux`, { method: 'DELETE' });

      expect(response.status).toBe(204);
      expect(await shop.prices()).toEqual([12]);
    });

    it('every instance returns the new value when a separate script wrote it through mutate()', async () => {
      await threeThatCache();

      await shop.run({ LEADER_OBSERVER: 'true', PRICE: '12' }).printed('the price is changed');

      expect(await shop.prices()).toEqual([12]);
    });

    it('every instance returns the new value after a trigger’s NOTIFY, also after a leader change', async () => {
      await threeThatCache();
      await shop.query(trigger);

      await shop.query('update toys set price = 12');
      await untilAllShow(12);
      await untilTrue(() => shop.killLeader());
      await shop.untilAllCache();
      await shop.query('update toys set price = 14');

      await untilAllShow(14);
    });

    it('every instance returns the new value after a PostgreSQL NOTIFY on the cache channel, even though the notification names no cache key', async () => {
      await threeThatCache();

      await shop.query('update toys set price = 12; notify cache');

      await untilAllShow(12);
    });
  });
}
