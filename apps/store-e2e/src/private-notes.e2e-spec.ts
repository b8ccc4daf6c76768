import { readdir, readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { startStoreUnderTest, until, type StoreUnderTest } from './store-under-test.js';

describe('the note of an order', () => {
  const order = { name: 'tux', quantity: 1, note: 'Ann Lee, 5 Elm Road', key: 'ann', deadlineMs: 30_000 };
  let sut: StoreUnderTest;
  const get = (path: string): Promise<Response> => fetch(`${sut.store.url}${path}`);
  beforeAll(async () => {
    sut = await startStoreUnderTest({ stock: 1_000 });
    expect(await sut.shop.placeOrder(order)).toMatchObject({ orderNumber: 0 });
  }, 180_000);
  afterAll(() => sut?.stop(), 60_000);

  it.each(['/orders/0', '/orders/0?include=note', '/lab/cluster', '/lab/explain/tux', '/metrics', '/health/ready'])(
    'is not in the response to GET %s',
    async (path) => {
      const response = await get(path);

      expect([response.status, await response.text()]).toEqual([200, expect.not.stringContaining('Elm Road')]);
    },
  );

  it('is not in the traces of the messages that replicated it', async () => {
    // A replica keeps its messages only for 5 s after a request for them, and a trace that takes 800 ms is omitted.
    await until('the replication of an order is traced', async () => {
      const sinceMs = Date.now();
      await sut.store.messageTraces(sinceMs);
      expect(await sut.shop.placeOrder({ ...order, key: crypto.randomUUID() })).toMatchObject({ kind: 'placed' });
      const traces = JSON.stringify(await sut.store.messageTraces(sinceMs));

      expect(traces).not.toContain('Elm Road');
      return traces.includes('AppendEntries: entries=');
    });
  }, 120_000);

  it('is not revealed to a client that reuses its key', async () => {
    const outcome = await sut.shop.placeOrder({ ...order, note: 'a guess' });

    expect(outcome).toEqual({ kind: 'key_reused', detail: expect.not.stringContaining('Elm Road') });
  });

  it('is in orders.csv, and in no file that another user can read [needs POSIX file modes]', async () => {
    const hasNote = async (path: string): Promise<boolean> =>
      (await readFile(path, 'latin1').catch(() => '')).includes(order.note);
    const copies = ['order-1', 'order-2', 'order-3'].map((name) => join(sut.dataDir, name, 'orders.csv'));
    for (const path of copies) await until(`${path} has the note`, () => hasNote(path));

    const modes = new Set<string>();
    for (const name of await readdir(sut.dataDir, { recursive: true })) {
      const path = join(sut.dataDir, name);
      if (await hasNote(path)) modes.add(((await stat(path)).mode & 0o777).toString(8));
    }

    expect([...modes]).toEqual(['600']);
  }, 180_000);
});
