import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { namedBlock } from '../named-block.js';
import { until } from '../store-under-test.js';
import { Deployment, machines } from '../three-machines/deployment.js';
import { ImpatientShoppers } from '../three-machines/impatient-shoppers.js';
import { canCreateNamespaces } from '../three-machines/network-namespaces.js';

const linesOf = (block: string): string[] => namedBlock(block).split('\n');
const [, exportLine = ''] = linesOf('export-offline');
const [stop = '', , importLine = ''] = linesOf('import-machine');
const [start = '', verify = ''] = linesOf('start-restored');
const status = 'npm run lab -- status --env /etc/toystore/store.env';
const backup = 'npm run lab -- export shop.toystore --env /etc/toystore/store.env';

const isPossible = await canCreateNamespaces();
if (!isPossible) console.warn('NO NETWORK NAMESPACES: restores are not tested here. That takes root and iproute2.');

(isPossible ? describe : describe.skip)('an operator of three named machines who skips a step of a restore', () => {
  let store: Deployment;
  let shoppers: ImpatientShoppers[];

  beforeEach(async () => {
    shoppers = [];
    store = await Deployment.create((text) => text.replaceAll('//10.0.0.', '//toys-'));
    await run(start);
    await store.untilServing(machines);
    await sell(machines);
  }, 300_000);

  afterEach(async () => {
    for (const each of shoppers) await each.stop();
    await store.remove();
  }, 60_000);

  /** Runs a line on these machines, and continues after a failure as a tired operator would. Returns the output. */
  async function run(line: string, places = machines): Promise<string> {
    return (await Promise.all(places.map((place) => store.run(place, line).catch(String)))).join('');
  }

  function shop(places: readonly number[]): ImpatientShoppers {
    shoppers.push(new ImpatientShoppers(store, places));
    return shoppers.at(-1) as ImpatientShoppers;
  }

  async function sell(places: readonly number[]): Promise<void> {
    const buyers = shop(places);
    await buyers.untilMorePlaced();
    await buyers.stop();
  }

  /** Sells at every frontend, restarts all machines, and looks up every order that was ever acknowledged. */
  async function expectNoLoss(serving = machines): Promise<void> {
    await store.untilServing(serving);
    await sell(machines);
    for (const place of machines) await store.stop(place, 'SIGKILL');
    await run(start);
    await store.untilServing(serving);
    const placed = shoppers.flatMap((each) => each.placed);
    expect(new Set(placed.map(({ number }) => number)).size).toBe(placed.length);
    for (const { number, name } of shoppers.flatMap((each) => each.placed.slice(-3)))
      expect(await store.read(1, `/orders/${number}`)).toMatchObject({ data: { name } });
  }

  const scenario = (title: string, body: () => Promise<void>): void => it(title, body, 600_000);

  scenario('keeps the old store without the stop, without the export, and without the import', async () => {
    expect(await run(exportLine, [1])).toContain('could accept more orders');
    await run(stop);
    expect(await run(importLine)).toContain('cannot be imported');
    await run(start);
    await store.untilServing(machines);
    await store.run(1, backup);
    expect(await run(importLine)).toContain('could still accept orders');
    await run(start);

    await store.run(1, verify);
    await expectNoLoss();
  });

  scenario('is told which machine was not stopped, while the others sell', async () => {
    await store.run(1, backup);
    await run(stop, [1, 2]);
    await run(importLine);
    await run(start);

    await expectNoLoss([1, 2]);
    for (const line of [status, verify.replace('60000', '1000')])
      expect(await run(line, [3])).toMatch(/order-3 belongs to another store/);
  });

  scenario('is told that the store is not running without the start', async () => {
    await run(stop);
    await store.run(1, exportLine);
    await run(importLine);

    await expect(store.run(1, verify.replace('60000', '1000'))).rejects.toThrow(/respond|reach/);
    await run(start);
    await store.run(1, verify);
    await expectNoLoss();
  });

  scenario('sells nothing without the import if two machines are new, and fails to verify three new ones', async () => {
    await run(stop);
    await store.run(1, exportLine);
    for (const place of [2, 3]) await store.installLike(1, place);
    await run(start);
    const buyers = shop(machines);
    await until('orders are rejected', () =>
      Promise.resolve(buyers.attempts.filter((each) => each.status === 503).length >= 6),
    );
    await buyers.stop();

    expect(buyers.placed).toEqual([]);
    expect(await run(status, [1])).toContain('restore');
    await run(stop);
    for (const place of machines) await store.installLike((place % 3) + 1, place);
    await run(start);
    await expect(store.run(1, verify)).rejects.toThrow('but it does not exist');
  });

  scenario('sells nothing while the services run on folders that were moved and imported again', async () => {
    await store.run(1, backup);
    await run('mv /var/lib/toystore /var/lib/toystore-old');
    await run(importLine);
    const buyers = shop(machines);
    await until('orders are rejected', () => Promise.resolve(buyers.failed.length >= 3));
    await buyers.stop();

    expect(buyers.placed).toEqual([]);
    expect(await run(status, [1])).toMatch(/files/i);
    await run(stop);
    await run(importLine);
    await run(start);
    await expectNoLoss();
  });
});
