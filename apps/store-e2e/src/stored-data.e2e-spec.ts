import { execFile } from 'node:child_process';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { afterEach, describe, expect, it } from '@jest/globals';
import { type OrderPlaced, type ProductResult, type StoreClient, UndiciTransport } from '@toystore/contracts';
import { type LocalStore, type VerifyReport, startStore } from '@toystore/lab';
import { readBack } from './read-back.js';
import { StallTolerantClient } from './stall-tolerant-client.js';

const fixture = (name: string): string => fileURLToPath(new URL(`../fixtures/${name}`, import.meta.url));
const folders: string[] = [];
const stores: LocalStore[] = [];

afterEach(async () => {
  for (const store of stores.splice(0)) await store.stop();
  for (const folder of folders.splice(0)) await rm(folder, { recursive: true, force: true });
});

/** Selects the fields of a `lab verify` report that stay constant while no orders are placed. */
const atRest = ({ ok, orders, replicas, products, violations }: VerifyReport): unknown => ({
  ok,
  orders,
  hashes: replicas.map(({ name, hash }) => [name, hash]),
  products,
  violations,
});

/**
 * One row for each data folder format that a release has written. The folder is in `fixtures/data-N.tar.gz`, and its
 * `lab verify --json` output is in `data-N.json`. `key` is the idempotency key of order 0.
 */
const formats = [
  { format: 1, about: 'members have no ids', key: 'af9cbc7e-80c0-48bc-9e1d-3ad4117d0c63' },
  { format: 2, about: 'folders record their member', key: 'fixture-0' },
  { format: 3, about: 'immutable data is stored alongside the snapshot', key: 'fixture-0' },
  { format: 4, about: 'snapshots record sales sessions', key: 'fixture-0' },
  { format: 5, about: 'all sales of sessions are in the log', key: 'rel-1' },
  { format: 6, about: 'orders have notes, in the snapshot and in the log', key: 'fixture-0' },
  { format: 7, about: 'written by release 0bb942a, without order costs', key: 'stored-0' },
  { format: 8, about: 'orders have costs, in the snapshot and in the log', key: 'fixture-0' },
  { format: 9, about: 'written by release f488cf2', key: 'stored-0' },
  { format: 10, about: 'written by release aecdfe7', key: 'stored-0' },
  { format: 11, about: 'written by release 90fe840', key: 'stored-0' },
  { format: 12, about: 'written by release ff3c7a8', key: 'stored-0' },
  { format: 13, about: 'written by release 261264a', key: 'stored-0' },
  { format: 14, about: 'written by release 4c524f4, with a delivery', key: 'stored-0' },
  { format: 15, about: 'written by release eb51999, without the times of orders', key: 'stored-0' },
  { format: 16, about: 'written by release ecfd655, with the times of orders', key: 'stored-0' },
  { format: 17, about: 'written by release 07f41ca', key: 'stored-0' },
  { format: 18, about: 'written by release 5dda80c', key: 'stored-0' },
];

describe('a data folder that an earlier release has written', () => {
  it.each(formats)(
    'loads with all its orders, takes a new order and survives a restart: format $format, $about',
    async ({ format, key }) => {
      const dataDir = await mkdtemp(join(tmpdir(), `toystore-data-${format}-`));
      folders.push(dataDir);
      await promisify(execFile)('tar', ['-xzf', fixture(`data-${format}.tar.gz`), '-C', dataDir]);
      const stored = JSON.parse(await readFile(fixture(`data-${format}.json`), 'utf8')) as VerifyReport;
      const csv = await readFile(join(dataDir, 'order-1', 'orders.csv'), 'utf8');
      const rows = csv.trim().split('\n').slice(1);
      const orders = rows.map((row) => {
        const [number, name = '', quantity, note, cost, time] = row.split(',');
        return {
          number: Number(number),
          name,
          quantity: Number(quantity),
          note,
          cost: cost ? Number(cost) : undefined,
          time: time ? `${time.replace(' ', 'T')}:00Z` : undefined,
          source: 'orders.csv',
        };
      });
      const start = async (): Promise<{ store: LocalStore; shop: StoreClient; close: () => Promise<void> }> => {
        const store = await startStore({ port: 'free', dataDir, env: { RESTOCK_INTERVAL_MS: '3600000' } });
        stores.push(store);
        const transport = new UndiciTransport({ baseUrl: store.url, receiver: 'store', connections: 8 });
        return {
          store,
          shop: new StallTolerantClient(transport, { sessionId: 'e2e' }),
          close: () => transport.close(),
        };
      };

      const first = await start();
      expect(atRest(await first.store.verify())).toEqual(atRest(stored));
      expect(orders).toHaveLength(stored.orders);
      await readBack(first.shop, orders);
      const [{ name, quantity, cost }] = orders as [(typeof orders)[0]];
      const again = await first.shop.placeOrder({ name, quantity, key, deadlineMs: 30_000 });
      expect(again).toMatchObject({ kind: 'placed', orderNumber: 0, replayed: true });
      expect((again as OrderPlaced).cost).toBe(cost);
      const next = await first.shop.placeOrder({ name: 'tux', quantity: 1, key: 'next', deadlineMs: 30_000 });
      expect(next).toMatchObject({ kind: 'placed', orderNumber: orders.length, replayed: false });
      const { price } = ((await first.shop.product('tux')) as Extract<ProductResult, { kind: 'product' }>).product;
      await first.close();
      await first.store.stop();
      stores.length = 0;

      const second = await start();
      await readBack(second.shop, [
        ...orders,
        { number: orders.length, name: 'tux', quantity: 1, cost: price, source: 'this test' },
      ]);
      expect(await second.store.verify({ acknowledged: orders })).toMatchObject({
        ok: true,
        orders: orders.length + 1,
      });
      await second.close();
    },
    240_000,
  );
});
