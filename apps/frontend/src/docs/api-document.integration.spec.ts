import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { request as httpRequest, type IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import type { OpenAPIObject } from '@nestjs/swagger';
import { Test } from '@nestjs/testing';
import { BackpressureError } from '@quorumkit/leader';
import type { Attempt, CallOptions, Leader } from '@quorumkit/leader/internal';
import { Validator } from '@seriousme/openapi-schema-validator';
import { ConnectionFailedError, UnexpectedAnswerError } from '@toystore/contracts';
import { type Script, ScriptedOrderGroup } from '@toystore/domain/testing';
import { Readiness } from '@toystore/service';
import { AppModule } from '../app.module.js';
import { MemoryCatalog, publicApp } from '../testing/public-app.js';
import { DescribedApi } from './testing/described-api.js';

class OrderGroup extends ScriptedOrderGroup {
  isFull = false;

  override call<T>(fn: (leader: Leader, attempt: Attempt) => Promise<T>, options?: CallOptions): Promise<T> {
    return this.isFull ? Promise.reject(new BackpressureError('callsMax', 1)) : super.call(fn, options);
  }
}

const builder = Test.createTestingModule({ imports: [AppModule] });
const catalog = new MemoryCatalog();
const group = new OrderGroup();
const member = { id: 'order-1', url: 'http://127.0.0.1:9', priority: 1, kind: 'voter' as const };
let application: NestFastifyApplication;
let document: OpenAPIObject;
let api: DescribedApi;

beforeAll(async () => {
  // Every price with two decimals below 30, because each one has a different binary rounding error.
  for (let cents = 0; cents < 3_000; cents++) catalog.set(`toy ${cents}`, { priceCents: cents, quantity: 1 });
  application = await publicApp({
    builder,
    catalog,
    group,
    members: [{ member, reply: { kind: 'silent', why: 'timeout' } }],
  });
  document = (await application.inject('/docs/openapi.json')).json();
  api = new DescribedApi(document);
});

afterAll(() => application.close());

const call = { method: 'GET', path: '/', receiver: 'order-3' };
const order = '{"name":"fox","quantity":3}';

interface Exchange {
  readonly response: string;
  readonly url?: string;
  readonly body?: string;
  readonly headers?: Record<string, string>;
  /** The scripted responses of the order service. */
  readonly script?: Script;
  readonly isFull?: boolean;
  readonly catalogFailure?: Error;
  readonly notReady?: string;
}

const unreachable = new ConnectionFailedError(call, { definite: true, cause: new Error('ECONNREFUSED') });
const broken = new ConnectionFailedError(call, { definite: false, cause: new Error('ECONNRESET') });
const useless = new UnexpectedAnswerError(call, { status: 403, reason: 'it failed' });
const form = { 'content-type': 'text/plain', origin: 'http://a.example' };

const exchanges: Exchange[] = [
  { response: 'GET /products 200' },
  { response: 'GET /products 200', url: '/products?page=2' },
  { response: 'GET /products 200', url: '/products?page=3' },
  { response: 'GET /products 400', url: '/products?page=0' },
  { response: 'GET /products 304', headers: { 'if-none-match': '*' } },
  { response: 'GET /products 502', catalogFailure: useless },
  { response: 'GET /products 503', catalogFailure: unreachable },
  { response: 'GET /products/{name} 200', url: '/products/toy%202599' },
  { response: 'GET /products/{name} 304', url: '/products/toy%202599', headers: { 'if-none-match': '*' } },
  { response: 'GET /products/{name} 404', url: '/products/unicorn' },
  { response: 'GET /products/{name} 502', url: '/products/fox', catalogFailure: useless },
  { response: 'GET /products/{name} 503', url: '/products/fox', catalogFailure: unreachable },
  {
    response: 'POST /orders 200',
    body: order,
    script: { placements: [{ kind: 'placed', orderNumber: 0, replayed: true, version: '3;41' }] },
  },
  { response: 'POST /orders 400', body: '{"name":"=","quantity":0,"x":1}' },
  { response: 'POST /orders 400', body: '{' },
  { response: 'POST /orders 400', body: order, headers: { 'max-cost': 'cheap' } },
  { response: 'POST /orders 400', body: order, headers: { 'idempotency-key': 'a b' } },
  {
    response: 'POST /orders 400',
    body: order,
    script: { placements: [{ kind: 'insufficient_stock', detail: 'None.' }] },
  },
  { response: 'POST /orders 404', body: order, script: { placements: [{ kind: 'unknown_product', detail: 'None.' }] } },
  {
    response: 'POST /orders 409',
    body: order,
    script: { placements: [{ kind: 'price_too_high', detail: 'Dearer.', price: 99.99 }] },
  },
  { response: 'POST /orders 413', body: ' '.repeat(20_000) },
  { response: 'POST /orders 415', body: order, headers: form },
  { response: 'POST /orders 422', body: order, script: { placements: [{ kind: 'key_reused', detail: 'Another.' }] } },
  { response: 'POST /orders 429', body: order, isFull: true },
  { response: 'POST /orders 502', body: order, script: { placements: [useless] } },
  { response: 'POST /orders 503', body: order },
  { response: 'POST /orders 504', body: order, script: { placements: [broken] } },
  {
    response: 'GET /orders/{number} 200',
    url: '/orders/0',
    script: { lookups: [{ kind: 'order', order: { number: 0, name: 'fox', quantity: 3 } }] },
  },
  { response: 'GET /orders/{number} 404', url: '/orders/x' },
  { response: 'GET /orders/{number} 429', url: '/orders/0', isFull: true },
  { response: 'GET /orders/{number} 502', url: '/orders/0', script: { lookups: [useless] } },
  { response: 'GET /orders/{number} 503', url: '/orders/0' },
  // A frontend remembers the currency, so this exchange comes first.
  { response: 'GET /store 503', catalogFailure: unreachable },
  { response: 'GET /store 200' },
  { response: 'GET /lab/cluster 200' },
  { response: 'GET /lab/explain/{name} 200', url: '/lab/explain/fox' },
  { response: 'GET /lab/explain/{name} 404', url: '/lab/explain/%00' },
  { response: 'GET /health/live 200' },
  { response: 'GET /health/ready 200' },
  { response: 'GET /health/ready 503', notReady: 'no lease from the catalog is in force' },
  { response: 'GET /metrics 200' },
];

describe('the frontend’s OpenAPI document', () => {
  it('is valid according to the OpenAPI schema', async () => {
    expect(await new Validator().validate(structuredClone(document) as never)).toEqual({ valid: true });
  });

  it.each(exchanges)('matches the actual response for $response', async (exchange) => {
    const [method = '', path = '', status] = exchange.response.split(' ');
    group.play(exchange.script ?? {});
    group.isFull = exchange.isFull ?? false;
    catalog.failure = exchange.catalogFailure;
    const { notReady } = exchange;
    application.get(Readiness).register('leader', () => ({ ready: true }));
    application
      .get(Readiness, { strict: false })
      .register('catalog', () => (notReady === undefined ? { ready: true } : { ready: false, reason: notReady }));

    const reply = await application.inject({
      method: method as 'GET',
      url: exchange.url ?? path,
      headers: exchange.headers ?? {},
      ...(exchange.body !== undefined && { payload: exchange.body }),
    });

    expect(String(reply.statusCode)).toBe(status);
    const { statusCode, headers, body } = reply;
    expect(api.problemsOf(`${method} ${path}`, { status: statusCode, headers, body })).toEqual([]);
  });

  it('matches the actual response to an order whose body stalls', async () => {
    await application.listen(0, '127.0.0.1');
    const headers = { 'content-length': order.length };
    const stalled = httpRequest(`${await application.getUrl()}/orders`, { method: 'POST', headers });

    stalled.flushHeaders();
    const [reply] = (await once(stalled, 'response')) as [IncomingMessage];

    const body = await text(reply);
    expect(reply.statusCode).toBe(408);
    expect(api.problemsOf('POST /orders', { status: 408, headers: reply.headers, body })).toEqual([]);
  });

  it('documents no response that these tests do not cover', () => {
    expect(new Set([...exchanges.map(({ response }) => response), 'POST /orders 408'])).toEqual(
      new Set(api.responses()),
    );
  });

  it('gives every parameter a type', () => {
    const parameters = Object.values(document.paths).flatMap(({ get, post }) =>
      [get, post].flatMap((operation) => operation?.parameters ?? []),
    );

    for (const parameter of parameters) expect(parameter).toHaveProperty('schema.type');
  });

  it('describes a note in an order, but not in a lookup', () => {
    expect(api.facts().filter((fact) => fact.includes('.note'))).toEqual(['PlaceOrderBody.note?: string']);
  });

  it('lists products and orders first', () => {
    expect(document.tags?.map(({ name }) => name).slice(0, 2)).toEqual(['products', 'orders']);
  });

  it('still has every route, parameter and field of the released API', () => {
    const released = readFileSync(new URL('testing/released-api.txt', import.meta.url), 'utf8')
      .trim()
      .split('\n');

    expect(api.facts()).toEqual(expect.arrayContaining(released));
  });

  describe('compared with the frontend’s request validation', () => {
    const send = async (url: string, request: { body?: unknown; headers?: Record<string, string> } = {}) => {
      group.play({ placements: [placed], lookups: [{ kind: 'absent' }] });
      group.isFull = false;
      const { body, headers = {} } = request;
      const reply = await application.inject({
        method: body === undefined ? 'GET' : 'POST',
        url,
        headers: { ...(body !== undefined && { 'content-type': 'application/json' }), ...headers },
        ...(body !== undefined && { payload: JSON.stringify(body) }),
      });
      return group.placements.length + group.lookups.length > 0 ? 'taken' : reply.statusCode;
    };
    const placed = { kind: 'placed', orderNumber: 0, replayed: false } as const;

    it.each<[unknown, boolean]>([
      [{ name: 'tux', quantity: 3 }, true],
      [{ name: 'Lego® car (red), 3+', quantity: 100_000 }, true],
      [{ name: 'x'.repeat(64), quantity: 1 }, true],
      [{ name: 'x'.repeat(65), quantity: 1 }, false],
      [{ name: 'tux', quantity: 3, price: 1 }, false],
      [{ name: 'tux' }, false],
      [{ name: 'tux', quantity: 0 }, false],
      [{ name: 'tux', quantity: 100_001 }, false],
      [{ name: 'tux', quantity: 1.5 }, false],
      [{ name: 'tux', quantity: '3' }, false],
      [{ name: 'tux', quantity: null }, false],
      [{ name: '', quantity: 1 }, false],
      [{ name: ' tux', quantity: 1 }, false],
      [{ name: 'tux ', quantity: 1 }, false],
      [{ name: 'a\nb', quantity: 1 }, false],
      [[], false],
    ])('agrees on whether the order body %j is valid', async (body, isTaken) => {
      expect(await send('/orders', { body })).toBe(isTaken ? 'taken' : 400);
      expect(api.violationsIn('POST /orders', { body }).length === 0).toBe(isTaken);
    });

    it.each([
      ['monday-1', true],
      ['"monday 1"', true],
      ['"a \\"b\\""', true],
      ['x'.repeat(255), true],
      ['x'.repeat(256), false],
      ['monday 1', false],
      ['"a", "b"', false],
      ['', false],
      ['""', false],
      ['"  "', false],
      ["''", false],
    ])('agrees on whether the Idempotency-Key %s is valid', async (key, isTaken) => {
      const body = { name: 'tux', quantity: 3 };

      expect(await send('/orders', { body, headers: { 'idempotency-key': key } })).toBe(isTaken ? 'taken' : 400);
      expect(api.violationsIn('POST /orders', { header: { 'Idempotency-Key': key } }).length === 0).toBe(isTaken);
    });

    it.each([
      ['140.97', true],
      ['140.9', true],
      ['0', true],
      ['9999999999999.99', true],
      ['10000000000000', false],
      ['140.971', false],
      ['140,97', false],
      ['140.97, 140.97', false],
      ['140.', false],
      ['-1', false],
      ['1e3', false],
      ['$5', false],
      ['', false],
    ])('agrees on whether the Max-Cost %s is valid', async (maxCost, isTaken) => {
      const body = { name: 'tux', quantity: 3 };

      expect(await send('/orders', { body, headers: { 'max-cost': maxCost } })).toBe(isTaken ? 'taken' : 400);
      expect(api.violationsIn('POST /orders', { header: { 'Max-Cost': maxCost } }).length === 0).toBe(isTaken);
    });

    it.each([
      [0, true],
      [12, true],
      [Number.MAX_SAFE_INTEGER, true],
      [-1, false],
      [1.5, false],
      ['zero', false],
    ])('agrees on whether the order number %s is valid in GET /orders/{number}', async (number, isTaken) => {
      expect(await send(`/orders/${number}`)).toBe(isTaken ? 'taken' : 404);
      expect(api.violationsIn('GET /orders/{number}', { path: { number } }).length === 0).toBe(isTaken);
    });
  });
});
