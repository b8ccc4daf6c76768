import { execFile } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { hasPostgres, startPostgres } from '@toystore/harness';
import { namedBlock } from '../named-block.js';
import { startStoreUnderTest, type StoreUnderTest, until } from '../store-under-test.js';

const run = promisify(execFile);

(hasPostgres ? describe : describe.skip)('a store on PostgreSQL', () => {
  let server: Awaited<ReturnType<typeof startPostgres>>;
  let running: StoreUnderTest;

  beforeEach(async () => {
    server = await startPostgres();
    running = await startStoreUnderTest({ stock: 100, catalogs: 2, env: { ENGINE: server.url, STORE_NAME: 'shop' } });
  }, 120_000);
  afterEach(async () => {
    await running?.stop();
    await server?.dispose();
  }, 120_000);

  const sell = (key: string): Promise<void> =>
    until(
      `order ${key} is placed`,
      async () =>
        (await running.shop.placeOrder({ name: 'tux', quantity: 1, key, deadlineMs: 60_000 })).kind === 'placed',
    );

  async function cachedStock(): Promise<unknown> {
    let quantity: unknown;
    await until('the stock is cached', async () => {
      const response = await fetch(`${running.store.url}/products/tux`);
      quantity = ((await response.json()) as { data?: { quantity: number } }).data?.quantity;
      return /\bhit\b/.test(response.headers.get('cache-status') ?? '');
    });
    return quantity;
  }

  it('sells and caches the restored stock at a frontend that runs throughout pg_restore', async () => {
    const { store, dataDir } = running;
    const follow = (block: string): Promise<unknown> =>
      run('sh', ['-c', namedBlock(block)], {
        cwd: dataDir,
        env: { ...process.env, ENGINE: server.url },
      });
    const members = (await store.status()).services.filter(({ kind }) => kind !== 'frontend');
    const stopMembers = (): Promise<unknown> => Promise.all(members.map(({ name }) => store.kill(name)));
    const startMembers = (): void => members.forEach(({ name }) => store.start(name));
    await follow('pg-dump');
    for (const key of ['first', 'second']) {
      await stopMembers();
      startMembers();
      await sell(key);
    }
    expect(await cachedStock()).toBe(98);

    await stopMembers();
    await follow('pg-restore');
    await run('sh', ['-c', namedBlock('accept-loss').replaceAll('data/var', dataDir)]);
    startMembers();
    await sell('restored');

    expect(await cachedStock()).toBe(99);
  }, 300_000);

  it('keeps a replica with another STORE_NAME from leading, and reports it', async () => {
    const { store, dataDir } = running;
    await store.kill('order-3');
    Object.assign(store.services.find(({ spec }) => spec.name === 'order-3')?.spec.env ?? {}, { STORE_NAME: 'old' });

    store.start('order-3');
    const stray = async () => (await store.status()).services.find(({ name }) => name === 'order-3');
    await until('it reports the other group', async () =>
      /ANOTHER GROUP.*STORE_NAME/.test((await stray())?.obstacle ?? ''),
    );
    await sell('first');

    await until('it reports its own group, and has never led', async () => {
      const status = await stray();
      return status?.term === 0 && status.groupId?.startsWith('store-old-') === true;
    });
    await until('the others log it', async () =>
      (await readFile(join(dataDir, 'order-1', 'service.log'), 'utf8')).includes('ANOTHER GROUP: order-3'),
    );
  }, 300_000);
});
