import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import {
  ConnectionFailedError,
  type OrderResult,
  type PlaceOrderResult,
  UnexpectedAnswerError,
} from '@toystore/contracts';
import { publicApp } from '../testing/public-app.js';
import { type Reaction, ScriptedOrderGroup } from '@toystore/domain/testing';

const group = new ScriptedOrderGroup();
let application: NestFastifyApplication;

beforeAll(async () => {
  application = await publicApp({ group });
});

afterAll(() => application.close());

const uuid = /^[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}$/;

async function post(
  placements: Reaction<PlaceOrderResult>[],
  { body = { name: 'fox', quantity: 3 }, headers = {} }: { body?: unknown; headers?: Record<string, string> } = {},
) {
  group.play({ placements });
  const payload = typeof body === 'string' ? body : JSON.stringify(body);
  const response = await application.inject({
    method: 'POST',
    url: '/orders',
    headers: { 'content-type': 'application/json', ...headers },
    payload,
  });
  return response;
}

describe('POST /orders', () => {
  it('responds with the order number and the idempotency key', async () => {
    const response = await post([{ kind: 'placed', orderNumber: 0, replayed: false }], {
      headers: { 'idempotency-key': 'mine' },
    });

    expect(response.statusCode).toBe(200);
    expect(response.json()).toEqual({ data: { order_number: 0 } });
    expect(response.headers['idempotency-key']).toBe('mine');
    expect(response.headers['idempotency-replayed']).toBeUndefined();
    expect(group.placements).toMatchObject([{ name: 'fox', quantity: 3, key: 'mine' }]);
  });

  it('generates an idempotency key if the client sent none, and returns it', async () => {
    const response = await post([{ kind: 'placed', orderNumber: 0, replayed: false }]);

    expect(response.headers['idempotency-key']).toMatch(uuid);
    expect(group.placements[0]?.key).toBe(response.headers['idempotency-key']);
  });

  it('returns the catalog version of the sale in Min-Catalog-Seq, for read-your-writes', async () => {
    const response = await post([{ kind: 'placed', orderNumber: 5, replayed: false, version: '3;41' }]);

    expect(response.headers['min-catalog-seq']).toBe('3;41');
    expect(response.json()).toEqual({ data: { order_number: 5 } });
  });

  it('sets the Idempotency-Replayed header when the order was already placed with the same key', async () => {
    const response = await post([{ kind: 'placed', orderNumber: 5, replayed: true }], {
      headers: { 'idempotency-key': 'mine' },
    });

    expect(response.headers['idempotency-replayed']).toBe('true');
  });

  it.each<{ kind: string; placements: Reaction<PlaceOrderResult>[]; status: number; retryAfter?: string }>([
    {
      kind: 'unknown-product',
      placements: [{ kind: 'unknown_product', detail: "There is no product 'fox'." }],
      status: 404,
    },
    {
      kind: 'insufficient-stock',
      placements: [{ kind: 'insufficient_stock', detail: 'Only 1 is left.' }],
      status: 400,
    },
    { kind: 'key-reused', placements: [{ kind: 'key_reused', detail: 'Another order has this key.' }], status: 422 },
    {
      kind: 'overloaded',
      placements: [{ kind: 'overloaded', detail: 'Too much to do.', retryAfterMs: 1500 }],
      status: 429,
      retryAfter: '2',
    },
    { kind: 'no-leader', placements: [], status: 503, retryAfter: '1' },
    {
      kind: 'outcome-unknown',
      placements: [
        new ConnectionFailedError(
          { method: 'POST', path: '/orders', receiver: 'order-3' },
          { definite: false, cause: new Error('ECONNRESET') },
        ),
      ],
      status: 504,
    },
  ])(
    'responds to a failed order with $status, the problem+json type $kind, and the idempotency key for a retry',
    async ({ kind, placements, status, retryAfter }) => {
      const response = await post(placements);

      expect(response.statusCode).toBe(status);
      expect(response.headers['content-type']).toBe('application/problem+json');
      expect(response.json()).toMatchObject({ type: `urn:toystore:problem:${kind}`, status, error: { code: status } });
      expect(response.headers['retry-after']).toBe(retryAfter);
      expect(response.headers['idempotency-key']).toMatch(uuid);
    },
  );

  it.each<[string, unknown]>([
    ['quantity 0', { name: 'fox', quantity: 0 }],
    ['quantity above the limit', { name: 'fox', quantity: 100_001 }],
    ['a string as the quantity', { name: 'fox', quantity: '3' }],
    ['a fractional quantity', { name: 'fox', quantity: 1.5 }],
    ['an illegal name', { name: ' fox', quantity: 1 }],
    ['a missing name', { quantity: 1 }],
    ['an unknown property', { name: 'fox', quantity: 1, price: 0 }],
    ['an array instead of an object', []],
    ['__proto__', '{"name":"fox","quantity":1,"__proto__":{}}'],
    ['malformed JSON', '{"name":'],
  ])('responds with 400 to a body with %s, without calling the order service', async (_what, body) => {
    const response = await post([], { body });

    expect(response.statusCode).toBe(400);
    expect(group.placements).toEqual([]);
  });

  it('forwards a quoted Idempotency-Key to the order service without removing the quotes', async () => {
    const response = await post([{ kind: 'placed', orderNumber: 0, replayed: false }], {
      headers: { 'idempotency-key': '"my key"' },
    });

    expect(response.headers['idempotency-key']).toBe('"my key"');
    expect(group.placements).toMatchObject([{ key: '"my key"' }]);
  });

  it.each([[''], ['""'], ['"  "'], ["''"], ['two words'], ['x'.repeat(256)]])(
    'responds with 400 to the invalid Idempotency-Key %j',
    async (key) => {
      const response = await post([], { headers: { 'idempotency-key': key } });

      expect(response.statusCode).toBe(400);
      expect(response.json()).toMatchObject({ type: 'urn:toystore:problem:invalid-idempotency-key' });
      expect(group.placements).toEqual([]);
    },
  );
});

describe('GET /metrics', () => {
  it('counts orders by outcome, and counts retried attempts', async () => {
    const sample = async (line: RegExp) => Number(line.exec((await application.inject('/metrics')).body)?.[1] ?? 0);
    const soldOut = () => sample(/^toystore_frontend_order_seconds_count\{outcome="insufficient_stock"\} (\d+)$/m);
    const repetitions = () => sample(/^toystore_frontend_order_repetitions_total (\d+)$/m);
    const before = [await soldOut(), await repetitions()];

    await post([
      { kind: 'not_leader', detail: 'no', leader: undefined, term: 8 },
      { kind: 'insufficient_stock', detail: 'Only 1 is left.' },
    ]);

    expect([await soldOut(), await repetitions()]).toEqual(before.map((count) => count + 1));
  });
});

describe('GET /orders/:number', () => {
  async function get(number: string, lookups: Reaction<OrderResult>[]) {
    group.play({ lookups });
    return application.inject(`/orders/${number}`);
  }

  it('responds with the order', async () => {
    const response = await get('0', [{ kind: 'order', order: { number: 0, name: 'fox', quantity: 3 } }]);

    expect(response.statusCode).toBe(200);
    expect(response.json()).toEqual({ data: { number: 0, name: 'fox', quantity: 3 } });
  });

  it('responds with 404 for an unknown order', async () => {
    const response = await get('7', [{ kind: 'absent' }]);

    expect(response.statusCode).toBe(404);
    expect(response.json()).toMatchObject({ type: 'urn:toystore:problem:order-not-found' });
  });

  it.each(['-1', '01', '1e3', 'abc', '9007199254740993', '1.0'])(
    'responds with 404 for %s, which is not a valid order number',
    async (number) => {
      const response = await get(number, []);

      expect(response.statusCode).toBe(404);
      expect(group.lookups).toEqual([]);
    },
  );

  it.each([
    [401, 'unavailable'],
    [403, 'bad-gateway'],
    [500, 'no-leader'],
  ])('reports a leader that keeps responding with %i as %s', async (status, code) => {
    const target = { method: 'GET', path: '/orders/0', receiver: 'order-3' };

    const response = await get('0', [new UnexpectedAnswerError(target, { status, reason: 'no' })]);

    expect(response.json()).toMatchObject({ type: `urn:toystore:problem:${code}` });
  });

  it('responds with 503 when no leader is found in time', async () => {
    const response = await get('0', []);

    expect(response.statusCode).toBe(503);
    expect(response.headers['retry-after']).toBe('1');
  });
});
