import { exec } from 'node:child_process';
import { createHash } from 'node:crypto';
import { chown, cp, mkdir, mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { UndiciTransport } from '@toystore/contracts';
import { hasPostgres, startPostgres } from '@toystore/harness';
import { type AcknowledgedOrder, type LocalStore, startStore } from '@toystore/lab';
import { labMain } from './lab-up.js';
import { namedBlock } from './named-block.js';
import { StallTolerantClient } from './stall-tolerant-client.js';
import { Manual } from './three-machines/manual.js';

const env = { RESTOCK: 'off' };

async function placeOrder(store: LocalStore, key: string) {
  const transport = new UndiciTransport({ baseUrl: store.url, receiver: 'store', connections: 1 });
  const order = { name: 'tux', quantity: 2, key, deadlineMs: 60_000 };
  return new StallTolerantClient(transport).placeOrder(order).finally(() => transport.close());
}

/** The name, owner, modification time and contents of everything in a folder. */
async function fingerprint(folder: string): Promise<string[]> {
  const describeEntry = async (name: string): Promise<string> => {
    const found = await stat(join(folder, name));
    const bytes = found.isFile() ? await readFile(join(folder, name)) : '';
    return `${name} ${found.uid} ${found.mtimeMs} ${createHash('sha256').update(bytes).digest('hex')}`;
  };
  return Promise.all((await readdir(folder, { recursive: true })).sort().map(describeEntry));
}

describe("the manual's recovery of a store from one order replica and one catalog", () => {
  const acknowledged: AcknowledgedOrder[] = [];
  let folder: string;
  let initialStock: number;

  /** Keeps copies of the store's folders after 2, 3 and 6 orders. */
  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'toystore-offline-'));
    await writeFile(join(folder, 'store.env'), new Manual().file('store.env'));
    for (const count of [2, 3, 6]) {
      const store = await startStore({ port: 'free', dataDir: join(folder, 'store'), env });
      try {
        for (let number = acknowledged.length; number < count; number++) {
          expect(await placeOrder(store, `key-${number}`)).toMatchObject({ kind: 'placed', orderNumber: number });
          acknowledged.push({ number, name: 'tux', quantity: 2, source: 'this test' });
        }
        // `verify` also waits until every replica has all orders.
        initialStock = (await store.verify()).products.find(({ name }) => name === 'tux')?.initial ?? 0;
      } finally {
        await store.stop();
      }
      await cp(store.dataDir, join(folder, `after-${count}`), { recursive: true });
    }
  }, 240_000);
  afterAll(() => rm(folder, { recursive: true, force: true }));

  /** Runs the lab command of a code block of the manual, with `machine` in place of /var/lib/toystore. */
  async function follow(block: string, machine: string, settings = folder): Promise<string> {
    const line = namedBlock(block).split('\n').at(-1) ?? '';
    const command = line
      .replace('npm run lab --', `"${process.execPath}" "${labMain}"`)
      .replace('shop.toystore', join(folder, 'shop.toystore'))
      .replace('/etc/toystore', settings)
      .replace('/var/lib/toystore', machine);
    return (await promisify(exec)(command)).stdout;
  }

  it.each([
    { about: 'is one sale behind', replica: 2, catalog: 3, orders: 3, sold: 3, line: 'Recovered from the catalog: 1' },
    { about: 'is far behind', replica: 2, catalog: 6, orders: 2, sold: 6, line: 'Adjusted "tux" by -8 for lost' },
    { about: 'is level', replica: 6, catalog: 6, orders: 6, sold: 6, line: 'The last order has number 5' },
    { about: 'is ahead', replica: 6, catalog: 2, orders: 6, sold: 6, line: 'Deducted from the stock: 4 orders' },
  ])(
    'changes no file, and results in a store that sells, if the order log $about',
    async ({ replica, catalog, orders, sold, line }) => {
      const [survivor, machine] = [await mkdtemp(join(folder, 'old-')), await mkdtemp(join(folder, 'new-'))];
      await cp(join(folder, `after-${replica}`, 'order-1'), join(survivor, 'order'), { recursive: true });
      await cp(join(folder, `after-${catalog}`, 'catalog'), join(survivor, 'catalog'), { recursive: true });
      const before = await fingerprint(survivor);

      expect(await follow('export-offline', survivor)).toContain(line);
      await follow('import-machine', machine);

      expect(await fingerprint(survivor)).toEqual(before);
      // The lab expects all three replicas in one data folder.
      for (const name of ['order-1', 'order-2', 'order-3'])
        await cp(join(machine, 'order'), join(machine, name), { recursive: true });
      const store = await startStore({ port: 'free', dataDir: machine, env });
      try {
        const report = await store.verify({ acknowledged: acknowledged.slice(0, orders) });
        expect(report).toMatchObject({ ok: true, orders });
        expect(report.products.find(({ name }) => name === 'tux')?.current).toBe(initialStock - 2 * sold);
        expect(await placeOrder(store, `key-${orders - 1}`)).toMatchObject({ orderNumber: orders - 1, replayed: true });
        expect(await placeOrder(store, 'new')).toMatchObject({ orderNumber: orders, replayed: false });
        expect(await store.verify()).toMatchObject({ ok: true, orders: orders + 1 });
      } finally {
        await store.stop();
      }
    },
    240_000,
  );

  (hasPostgres ? it : it.skip)(
    'imports only once for all machines if their settings select PostgreSQL',
    async () => {
      const server = await startPostgres();
      try {
        const machine = await mkdtemp(join(folder, 'server-'));
        await writeFile(join(machine, 'store.env'), `ENGINE=${server.url}\nSTORE_NAME=restored\n`);
        await follow('export-offline', join(folder, 'after-6'));

        expect(await follow('engine-import', machine, machine)).toContain('without another import');
        await expect(follow('engine-import', machine, machine)).rejects.toThrow('One import is enough');

        const store = await startStore({
          port: 'free',
          dataDir: machine,
          env: { ENGINE: server.url, STORE_NAME: 'restored' },
        });
        expect(await store.verify({ acknowledged }).finally(() => store.stop())).toMatchObject({ ok: true, orders: 6 });
      } finally {
        await server.dispose();
      }
    },
    240_000,
  );

  it("gives the imported files to the data folder's owner, as whom the services run", async () => {
    const machine = join(folder, 'owned');
    await mkdir(machine);
    if (process.getuid?.() === 0) await chown(machine, 64_123, 64_123);

    await follow('export-offline', join(folder, 'after-6'));
    await follow('import-machine', machine);

    const owners = (await fingerprint(machine)).map((entry) => Number(entry.split(' ')[1]));
    expect(new Set(owners)).toEqual(new Set([(await stat(machine)).uid]));
  });
});
