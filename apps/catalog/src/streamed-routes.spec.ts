import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { MemoryLogStore } from '@quorumkit/leader/testing';
import { createJsonLogger, serveStreamedCalls } from '@toystore/service';
import { DebitsController } from './debits.controller.js';
import { SalesController } from './sales.controller.js';
import { CatalogApp } from './testing/catalog-app.js';

let folder: string;
let catalog: CatalogApp;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'streamed-routes-'));
  await writeFile(join(folder, 'toys.csv'), 'name,quantity,price\ntux,10,9.99\n');
  catalog = await CatalogApp.start({ store: new MemoryLogStore(), folder });
});

afterEach(async () => {
  await catalog.stop();
  await rm(folder, { recursive: true });
});

const asJson = { 'content-type': 'application/json' };

async function byHttp(url: string, payload: object) {
  const answer = await catalog.app.inject({ method: 'POST', url, headers: asJson, payload: JSON.stringify(payload) });
  return [answer.statusCode, 'min-catalog-seq' in answer.headers, answer.json()] as const;
}

function byStream(url: string, body: object) {
  const logger = createJsonLogger({ level: 'silent', worker: 'test' });
  const routes = { ...catalog.app.get(SalesController).streamed, ...catalog.app.get(DebitsController).streamed };
  const serve = serveStreamedCalls(routes, { logger });
  return new Promise((resolve) => {
    const answer = (head: string, bytes: Uint8Array = Buffer.from('null')): void => {
      const [status, headers] = JSON.parse(head) as [number, Record<string, string>];
      resolve([status, 'min-catalog-seq' in headers, JSON.parse(Buffer.from(bytes).toString())]);
    };
    serve({ head: JSON.stringify(['POST', url, {}]), body: Buffer.from(JSON.stringify(body)), answer });
  });
}

it('whatever sells is answered on a stream as by HTTP', async () => {
  const [, , till] = await byHttp('/tills', { term: 3 });
  const order = { key: 'a', fingerprint: '0123456789abcdef', name: 'tux', quantity: 2 };
  const sales = { term: 3, till: till.till, first: till.first, recordedThrough: 0, orders: [order] };
  const debits = { term: 3, settledThrough: 0, debits: [{ intent: 7, name: 'tux', quantity: 1 }] };

  for (const [url, body] of [
    ['/sales', sales],
    ['/debits', debits],
    ['/sales', { ...sales, till: till.till - 1 }],
    ['/sales', { ...sales, orders: [{}] }],
  ] as const) {
    const streamed = await byStream(url, body);

    expect(streamed).toEqual(await byHttp(url, body));
  }
  expect(await catalog.quantityOf('tux')).toBe(7);
});
