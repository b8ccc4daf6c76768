import { execFile } from 'node:child_process';
import { cp, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, afterEach, beforeAll, describe, expect, it } from '@jest/globals';
import { UndiciTransport } from '@toystore/contracts';
import { findFreeBasePort } from '@toystore/lab';
import { isAlive, labMain, startLab } from './lab-up.js';
import { startStoreUnderTest, until, type StoreUnderTest } from './store-under-test.js';
import { StallTolerantClient } from './stall-tolerant-client.js';

const pathOf = (path: string): string => fileURLToPath(new URL(`../../../${path}`, import.meta.url));

interface Ended {
  code: number;
  stdout: string;
  stderr: string;
}

function run(args: string[], env: Record<string, string> = {}): Promise<Ended> {
  return new Promise((resolve) => {
    execFile(process.execPath, args, { env: { ...process.env, ...env }, timeout: 120_000 }, (error, stdout, stderr) => {
      resolve({ code: error === null ? 0 : typeof error.code === 'number' ? error.code : -1, stdout, stderr });
    });
  });
}

describe('a service started with an invalid configuration', () => {
  const folders: string[] = [];
  afterEach(async () => {
    for (const folder of folders.splice(0)) await rm(folder, { recursive: true, force: true });
  }, 60_000);

  async function newFolder(): Promise<string> {
    const folder = await mkdtemp(join(tmpdir(), 'toystore-operation-'));
    folders.push(folder);
    return folder;
  }

  it.each(['catalog', 'order', 'frontend'])(
    '%s lists every invalid setting and exits with 1',
    async (app) => {
      const env = {
        PORT: 'eighty',
        MEMBERS: 'order-1',
        CATALOG_URL: 'not a url',
        NODE_ID: '',
        DATA_DIR: await newFolder(),
        RESTOCK_INTERVAL_MS: '-1',
        LOG_LEVEL: 'loud',
      };

      const { code, stdout, stderr } = await run([pathOf(`apps/${app}/dist/main.js`)], env);

      expect(code).toBe(1);
      expect(`${stdout}${stderr}`).toContain('PORT');
      expect(`${stdout}${stderr}`).toContain('LOG_LEVEL');
    },
    60_000,
  );
});

describe('a running toy store', () => {
  let sut: StoreUnderTest;
  beforeAll(async () => {
    sut = await startStoreUnderTest();
  }, 180_000);
  afterAll(() => sut?.stop(), 60_000);

  it('rejects a second store on the same data folder, and names the folder', async () => {
    const port = await findFreeBasePort();

    const { code, stderr, stdout } = await run([labMain, 'up', '--data-dir', sut.dataDir, '--port', String(port)]);

    expect(code).not.toBe(0);
    expect(`${stdout}${stderr}`).toContain(sut.dataDir);
  }, 180_000);

  it('makes a second replica on the same data folder exit with 1 and name the process that uses the folder', async () => {
    const order = sut.store.services.find(({ name }) => name === 'order-1');
    const port = await findFreeBasePort();

    const env: Record<string, string> = { ...order?.spec.env, PORT: String(port) };
    const same = await run([order?.spec.entry ?? ''], env);
    // With its new port in the member list, the second process gets far enough to fail on the data folder's lock.
    const members = (env['MEMBERS'] ?? '').replace(order?.spec.env['PORT'] ?? '', String(port));
    const moved = await run([order?.spec.entry ?? ''], { ...env, MEMBERS: members });

    expect([same.code, moved.code]).toEqual([1, 1]);
    expect(`${same.stdout}${same.stderr}`).toContain('Member order-1 of group orders is already running');
    expect(`${moved.stdout}${moved.stderr}`).toContain(String(order?.pid));
  }, 180_000);

  const command = (...args: string[]): Promise<Ended> => run([labMain, ...args, '--data-dir', sut.dataDir, '--json']);

  it('pauses and resumes a process with `lab pause` and `lab resume` [needs POSIX signals]', async () => {
    expect(JSON.parse((await command('pause', 'catalog')).stdout)).toMatchObject({ name: 'catalog' });
    expect(JSON.parse((await command('resume', 'catalog')).stdout)).toMatchObject({ name: 'catalog' });
    await sut.store.waitUntilReady({ limitMs: 60_000 });
  }, 240_000);

  it('prints a single JSON document for each command of the lab CLI with --json', async () => {
    const status = JSON.parse((await command('status')).stdout) as {
      services: { name: string; kind: string; state: string; pid: number; hash: string }[];
    };
    expect(status.services.map(({ name }) => name).sort()).toEqual([
      'catalog',
      'frontend',
      'order-1',
      'order-2',
      'order-3',
    ]);
    expect(status.services.map(({ state }) => state)).toEqual(Array(5).fill('running'));
    // The leader may have changed by now, so the test accepts any order replica.
    const killed = JSON.parse((await command('kill', 'leader')).stdout) as { name: string; pid: number };
    expect(killed.name).toMatch(/^order-/);
    expect(killed.pid).toBe(status.services.find(({ name }) => name === killed.name)?.pid);
    expect(JSON.parse((await command('start', killed.name)).stdout)).toMatchObject({ name: killed.name });
    await sut.store.waitUntilReady({ limitMs: 60_000 });
    const verify = await command('verify');
    expect([verify.code, JSON.parse(verify.stdout)]).toEqual([
      0,
      expect.objectContaining({ ok: true, orders: 0, violations: [] }),
    ]);
    expect((await command('kill', 'nobody')).code).not.toBe(0);
  }, 240_000);

  it('processes orders as soon as it reports ready after a catalog outage', async () => {
    const order = { name: 'unicorn', quantity: 1, deadlineMs: 60_000 };
    await sut.store.kill('catalog');
    await sut.rawShop.placeOrder({ ...order, key: 'without-the-catalog' });

    sut.store.start('catalog');
    await sut.store.waitUntilReady({ limitMs: 60_000 });

    expect(await sut.shop.placeOrder({ ...order, key: 'with-it' })).toMatchObject({ kind: 'unknown_product' });
  }, 240_000);

  it('serves no stale toy or "did you mean" suggestion from the cache after `lab toys set` and `lab toys remove`', async () => {
    const toys = (...args: string[]): Promise<Ended> => run([labMain, 'toys', ...args, '--data-dir', sut.dataDir]);
    const read = async (name: string): Promise<string> => JSON.stringify(await sut.shop.product(name));
    expect(await read('Fox')).toContain('did you mean');
    await read('fox');

    expect(await toys('set', 'fox', '--quantity', '4321', '--price', '1.25')).toMatchObject({ code: 0 });
    expect(await sut.shop.product('fox')).toMatchObject({ product: { quantity: 4321, price: 1.25 } });
    expect(await toys('remove', 'fox')).toMatchObject({ code: 0 });

    expect(await sut.shop.product('fox')).toMatchObject({ kind: 'absent' });
    expect(await read('Fox')).not.toContain('did you mean');
  }, 240_000);

  it('sells a removed toy again only after `lab toys import --bring-back`', async () => {
    const toys = (...args: string[]): Promise<Ended> => run([labMain, 'toys', ...args, '--data-dir', sut.dataDir]);
    const list = join(sut.dataDir, 'usual.csv');
    await writeFile(list, 'name,quantity,price\nyo-yo,4,3.50\n');
    await toys('import', list);
    expect(await toys('remove', 'yo-yo')).toMatchObject({ code: 0 });

    expect(JSON.stringify(await toys('import', list))).toMatch(/removed: .*yo-yo.*--bring-back/);
    expect(await sut.shop.product('yo-yo')).toMatchObject({ kind: 'absent' });

    expect(await toys('import', list, '--bring-back')).toMatchObject({ code: 0 });
    expect(await sut.shop.product('yo-yo')).toMatchObject({ product: { quantity: 4 } });
  }, 240_000);

  it('restarts from a copy of its data folder at another path, with every order and the next order number', async () => {
    const order = { name: 'tux', quantity: 2, deadlineMs: 60_000 };
    expect(await sut.shop.placeOrder({ ...order, key: 'before-the-backup' })).toMatchObject({ kind: 'placed' });
    await sut.store.stop();
    const restored = join(await mkdtemp(join(tmpdir(), 'toystore-restored-')), 'restored');
    await cp(sut.dataDir, restored, { recursive: true });

    const up = await startLab(restored);
    try {
      // Without a terminal, as under nohup, every process survives SIGHUP. Windows cannot send that signal.
      if (process.platform !== 'win32') for (const pid of [up.pid, ...up.pids]) process.kill(pid, 'SIGHUP');
      const transport = new UndiciTransport({ baseUrl: up.url, receiver: 'store' });
      const shop = new StallTolerantClient(transport, { sessionId: 'e2e' });
      const placed = await shop.placeOrder({ ...order, key: 'after-the-restore' });
      const repeated = await shop.placeOrder({ ...order, key: 'before-the-backup' });
      await transport.close();

      expect([placed, repeated]).toMatchObject([{ orderNumber: 1 }, { orderNumber: 0 }]);
      const { stdout } = await run([labMain, 'verify', '--data-dir', restored, '--json']);
      expect(JSON.parse(stdout)).toMatchObject({ ok: true, orders: 2, replicas: [{}, {}, {}] });
    } finally {
      await up.end('SIGKILL');
      // Killing the `lab up` process must also end the services that it started.
      await until('all services have ended', () => Promise.resolve(!up.pids.some(isAlive)));
      await rm(dirname(restored), { recursive: true, force: true });
    }
  }, 240_000);
});
