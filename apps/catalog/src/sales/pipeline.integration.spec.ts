import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { UseGuards, UseInterceptors, UsePipes } from '@nestjs/common';
import { Test } from '@nestjs/testing';
import { MemoryLogStore } from '@quorumkit/leader/internal/testing';
import { callOnStream, jsonPost, PipelineProbe } from '@toystore/cluster/testing';
import { keyedOrderOf, maxPricesOf, salesPerBatchMax } from '@toystore/contracts';
import { AppModule } from '../app.module.js';
import { CatalogApp } from '../testing/catalog-app.js';
import { DebitsController } from './debits.controller.js';
import { SalesController } from './sales.controller.js';

const onController = new PipelineProbe();
for (const controller of [SalesController, DebitsController]) {
  UseGuards(onController.guard)(controller);
  UseInterceptors(onController.interceptor)(controller);
  UsePipes(onController.pipe)(controller);
}

let folder: string;
let catalog: CatalogApp;
let probe: PipelineProbe;
let bodies: Record<'/sales' | '/debits', Record<string, unknown>>;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'catalog-pipeline-'));
  await writeFile(join(folder, 'toys.csv'), 'name,quantity,price\ntux,10,9.99\n');
  probe = new PipelineProbe();
  const builder = Test.createTestingModule({ imports: [probe.around(AppModule)] });
  catalog = await CatalogApp.start({ store: new MemoryLogStore(), folder }, builder);
  await catalog.app.listen(0, '127.0.0.1');
  const { till, first } = (await byHttp('/tills', { term: 3 })).body;
  const order = { key: 'a', fingerprint: '0123456789abcdef', name: 'tux', quantity: 2 };
  bodies = {
    '/sales': { term: 3, till, first, recordedThrough: 0, orders: [order] },
    '/debits': { term: 3, settledThrough: 0, debits: [{ intent: 7, name: 'tux', quantity: 2 }] },
  };
  probe.seen.length = onController.seen.length = 0;
});

afterEach(async () => {
  await catalog?.stop();
  await rm(folder, { recursive: true });
});

async function byHttp(url: string, body: object) {
  const response = await catalog.call(jsonPost(url, body));
  return { status: response.statusCode, hasVersion: 'min-catalog-seq' in response.headers, body: response.json() };
}

async function byStream(url: string, body: object) {
  const response = await callOnStream(catalog.app, jsonPost(url, body));
  return {
    status: response.status,
    hasVersion: 'min-catalog-seq' in response.headers,
    body: JSON.parse(response.body.toString()),
  };
}

describe.each([
  ['over HTTP', byHttp],
  ['over a persistent stream', byStream],
])('a sale request sent to the catalog %s', (_transport, send) => {
  it.each(['/sales', '/debits'] as const)(
    'runs through the global middleware and through the global and controller-level guards, interceptors and pipes (route: %s)',
    async (url) => {
      const response = await send(url, bodies[url]);

      expect(response.status).toBe(200);
      expect(probe.seen).toEqual(['middleware', 'guard', 'interceptor', 'pipe']);
      expect(onController.seen).toEqual(['guard', 'interceptor', 'pipe']);
      expect(await catalog.quantityOf('tux')).toBe(8);
    },
  );

  it.each(['/sales', '/debits'] as const)(
    'sells nothing and gets the exception filter’s response when a guard denies it (route: %s)',
    async (url) => {
      probe.denies = true;
      const response = await send(url, bodies[url]);
      probe.denies = false;

      expect([response.status, await catalog.quantityOf('tux')]).toEqual([418, 10]);
    },
  );
});

it('the catalog returns the same responses over a persistent stream connection as over HTTP', async () => {
  const sales = bodies['/sales'];

  for (const [url, body] of [
    ['/sales', sales],
    ['/debits', bodies['/debits']],
    ['/sales', { ...sales, till: Number(sales['till']) - 1 }],
    ['/sales', { ...sales, orders: [{}] }],
    ['/nothing', sales],
  ] as const) {
    const streamed = await byStream(url, body);

    expect(streamed).toEqual(await byHttp(url, body));
  }
  expect(await catalog.quantityOf('tux')).toBe(6);
});

it('the catalog checks the highest prices of the largest batch, over HTTP and over a stream', async () => {
  const orders = Array.from({ length: salesPerBatchMax }, (_, offset) => ({
    key: `k${offset}`,
    fingerprint: '0123456789abcdef',
    name: 'tux',
    quantity: 1,
    maxCostCents: offset === 0 ? 998 : Number.MAX_SAFE_INTEGER,
  }));
  const call = jsonPost('/sales', { ...bodies['/sales'], orders: orders.map(keyedOrderOf) });
  const limited = (header: string) => ({ ...call, headers: { ...call.headers, 'max-prices': header } });

  const streamed = await callOnStream(catalog.app, limited(maxPricesOf(orders).join()));
  const repeated = await catalog.call(limited(maxPricesOf(orders).join()));
  const incomplete = await catalog.call(limited('998'));

  expect(JSON.parse(streamed.body.toString()).results.slice(0, 2)).toEqual([
    { outcome: 'unknown_product', refusedPriceCents: 999 },
    { outcome: 'sold', costCents: 999 },
  ]);
  expect([repeated.body, incomplete.statusCode]).toEqual([streamed.body.toString(), 400]);
});

it('the catalog reports the cost of a sale, also in the next session', async () => {
  const sold = await byHttp('/sales', bodies['/sales']);
  const reopened = await byHttp('/tills', { term: 4 });

  expect(sold.body['results']).toEqual([{ outcome: 'sold', costCents: 1998 }]);
  expect(reopened.body['open']).toMatchObject([{ key: 'a', outcome: 'sold', costCents: 1998 }]);
});
