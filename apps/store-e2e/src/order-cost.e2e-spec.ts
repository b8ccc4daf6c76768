import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { optionalFields } from '@toystore/contracts';
import type { OrderOutcome } from '@toystore/contracts';
import { parseOrderRecords } from '@toystore/lab';
import { startStoreUnderTest, until, type StoreUnderTest } from './store-under-test.js';

describe('an order’s cost', () => {
  const startedAt = Date.now();
  let sut: StoreUnderTest;
  beforeAll(async () => {
    sut = await startStoreUnderTest({ stock: 1_000 });
  }, 180_000);
  afterAll(() => sut?.stop(), 60_000);

  const place = (key: string): Promise<OrderOutcome> =>
    sut.shop.placeOrder({ name: 'tux', quantity: 3, key, deadlineMs: 30_000 });
  const get = async (path: string): Promise<string> => (await fetch(`${sut.store.url}${path}`)).text();
  const post = (path: string, key: string): Promise<Response> =>
    fetch(`${sut.store.url}${path}`, {
      method: 'POST',
      headers: { 'content-type': 'application/json', 'idempotency-key': key },
      body: '{"name":"tux","quantity":3}',
    });

  it('is returned with the time from a new store’s first order on, by the order, its retry and its lookup', async () => {
    const placed = await (await post('/orders', 'first')).text();
    const { time } = (JSON.parse(placed) as { data: { time: string } }).data;

    expect(placed).toBe(`{"data":{"order_number":0,"cost":29.97,"time":"${time}"}}`);
    expect(await (await post('/orders', 'first')).text()).toBe(placed);
    expect(await get('/orders/0')).toBe(
      `{"data":{"number":0,"name":"tux","quantity":3,"cost":29.97,"time":"${time}"}}`,
    );
    expect(time).toMatch(/^\d{4}-\d\d-\d\dT\d\d:\d\d:00Z$/);
    expect(Date.parse(time)).toBeGreaterThan(startedAt - 60_000);
    expect(Date.parse(time)).toBeLessThanOrEqual(Date.now());
  });

  it.each(['cost', 'time', 'cost,time', 'time,cost'])(
    'is returned in the same way with ?include=%s',
    async (fields) => {
      const plain = await (await post('/orders', 'first')).text();

      expect(await (await post(`/orders?include=${fields}`, 'first')).text()).toBe(plain);
      expect(await get(`/orders/0?include=${fields}`)).toBe(await get('/orders/0'));
    },
  );

  it('is described in the OpenAPI document', async () => {
    const withCost = {
      properties: { cost: { type: 'number' }, time: { type: 'string' } },
      required: expect.not.arrayContaining(['cost']),
    };

    expect(JSON.parse(await get('/docs/openapi.json'))).toMatchObject({
      components: { schemas: { OrderView: withCost, OrderPlacedView: withCost } },
    });
  });

  it('is unchanged when the order is retried with the same key after a price change and a leader kill', async () => {
    await sut.store.importToys({ list: Buffer.from('name,quantity,price\ntux,0,0.10\n'), apply: true });
    expect(await place('second')).toMatchObject({ orderNumber: 1, cost: 0.3 });

    const { name } = await sut.store.kill('leader');

    expect(await place('first')).toMatchObject({ orderNumber: 0, replayed: true, cost: 29.97 });
    expect(await place('second')).toMatchObject({ orderNumber: 1, replayed: true, cost: 0.3 });
    sut.store.start(name);
    await sut.store.waitUntilReady({ limitMs: 60_000 });
  }, 180_000);

  it('is written to orders.csv before the time, and verification detects an altered cost', async () => {
    const fields = optionalFields.map(({ field }) => field).join();
    const gaps = ','.repeat(optionalFields.length - 1);
    const cell = async (number: number) =>
      (JSON.parse(await get(`/orders/${number}`)).data.time as string).slice(0, 16).replace('T', ' ');
    const rows = `0,tux,3,${gaps},29.97,${await cell(0)}\n1,tux,3,${gaps},0.30,${await cell(1)}\n`;
    const csv = `\ufeffnumber,name,quantity,${fields},cost,time_utc\n${rows}`;
    const path = join(sut.dataDir, 'order-1', 'orders.csv');
    const throughTime = async () => (await readFile(path, 'utf8')).replaceAll(/(?<=,time_utc| \d\d:\d\d),.*$/gm, '');
    await until('the file has both orders', async () => (await throughTime()) === csv);

    const sound = await sut.store.verify({ acknowledged: parseOrderRecords(csv, path) });
    const altered = await sut.store.verify({ acknowledged: parseOrderRecords(csv.replace('0.30', '0.31'), path) });

    expect([sound.violations.length, altered.violations.length]).toEqual([0, 3]);
  }, 180_000);
});
