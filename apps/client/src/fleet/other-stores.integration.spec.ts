import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { LoopbackPeer, type PeerAnswer, type ScriptedPeer } from '@toystore/contracts/testing';
import { type FleetReport, fleetPage } from '@toystore/report';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { reportText } from '../report/report-text.js';
import { FakeStore } from '../testing/fake-store.js';
import { type FleetOptions, runFleet } from './run-fleet.js';

const ok = (data: unknown): PeerAnswer => ({ kind: 'answer', status: 200, json: { data } });
const error = (code: number): PeerAnswer => ({
  kind: 'answer',
  status: code,
  json: { error: { code, message: 'no' } },
});
const raw = (status: number, body: string | Buffer): PeerAnswer => ({
  kind: 'answer',
  status,
  body: Buffer.from(body),
});

/**
 * A store with only the three basic routes (get a product, place an order, get an order). It rejects query strings and
 * ignores idempotency keys.
 */
class LabStore {
  readonly orders: { name: string; quantity: number }[] = [];
  readonly keysSeen: string[] = [];
  /** Faulty responses to inject. The store places an order normally, and then sends the next of these instead. */
  readonly faults: PeerAnswer[] = [];
  stock = 40;
  shownStock: number | undefined;
  checksStock = true;
  readsOrders = true;
  unknownToy = error(404);
  afterOrder = (): void => undefined;

  readonly respond: ScriptedPeer = ({ method, path, headers, body }) => {
    if (method === 'POST' && path === '/orders') {
      this.keysSeen.push(String(headers['idempotency-key']));
      return this.place(JSON.parse(String(body)) as { name: string; quantity: number });
    }
    if (path === '/products/Tux') return ok({ name: 'Tux', price: 1.5, quantity: this.shownStock ?? this.stock });
    if (path.startsWith('/products/')) return this.unknownToy;
    const order = this.orders[Number(/^\/orders\/(\d+)$/.exec(path)?.[1])];
    if (order === undefined) return error(404);
    return this.readsOrders ? ok(order) : error(500);
  };

  private place(order: { name: string; quantity: number }): PeerAnswer {
    if (this.checksStock && this.stock < order.quantity) return error(400);
    this.stock -= order.quantity;
    const number = this.orders.push(order) - 1;
    this.afterOrder();
    return this.faults.shift() ?? ok({ order_number: number });
  }
}

let store: LabStore;
let respond: ScriptedPeer;
let peer: LoopbackPeer;
let url: string;

beforeEach(async () => {
  store = new LabStore();
  respond = store.respond;
  peer = new LoopbackPeer((call) => respond(call));
  url = await peer.start();
});

afterEach(() => peer.stop());

const retry = { retriesMax: 3, retryDelayMs: 1 };
const shop = (options: Partial<FleetOptions> = {}): Promise<FleetReport> =>
  runFleet({ url, toys: ['Tux'], clients: 1, requests: 30, probs: [1], seed: 1, retry, ...options });
const withStatus = ({ requirements = [] }: FleetReport, status: string): readonly string[] =>
  requirements.filter((result) => result.status === status).map(({ id }) => id);

describe('runFleet (the load-testing client) against a third-party implementation of the store API', () => {
  it('reports success for a correct store, and summarizes the result by requirement', async () => {
    const report = await shop();

    expect(report).toMatchObject({ ok: true, idempotencyKeys: false });
    expect(withStatus(report, 'not-checked')).toEqual(['recovery']);
    expect(reportText(report)).toMatch(/^passed +No order number is assigned twice$/m);
    expect(reportText(report) + fleetPage(report)).not.toMatch(/could not be checked|after an outage/);
  });

  it.each([
    [404, ['valid-responses']],
    [503, []],
    [408, []],
    [429, []],
  ])('grades a store that responds with %i to every order after the third: %j fails', async (status, failed) => {
    respond = (call) => (call.method === 'POST' && store.orders.length >= 3 ? error(status) : store.respond(call));

    expect(withStatus(await shop({ requests: 8 }), 'failed')).toEqual(failed);
  });

  it('uses the stock-trading form, but only if /products knows none of the names', async () => {
    const paths = new Set<string>();
    respond = (call) => (paths.add(call.path), store.respond(call));
    await shop({ toys: ['Fox', 'Tux'], probs: [0] });
    expect([...paths].join()).not.toContain('/stocks');
    store.afterOrder = () => void store.faults.push(ok({ transaction_number: store.orders.length - 1 }));
    respond = (call) =>
      call.path.startsWith('/products')
        ? error(404)
        : store.respond({ ...call, path: call.path.replace('stocks', 'products') });

    const report = await shop({ clients: 2 });

    expect(withStatus(report, 'passed')).toHaveLength(5);
    expect(store.orders[0]).toMatchObject({ type: 'buy' });
  });

  it.each(['number', 'id', 'transaction_number'])("takes a toy store's order number from %s", async (field) => {
    store.afterOrder = () => void store.faults.push(ok({ transaction_number: 900, [field]: store.orders.length - 1 }));

    expect(withStatus(await shop({ clients: 2 }), 'passed')).toHaveLength(5);
  });

  it('reports failed requirements for a store that shows the same stock forever and sells without a limit', async () => {
    Object.assign(store, { shownStock: 1_000_000, checksStock: false });

    const report = await shop({ restock: { kind: 'sold-out', level: 100 } });

    expect(report.ok).toBe(false);
    expect(withStatus(report, 'failed')).toEqual(['fresh-stock', 'no-overselling']);
    expect(reportText(report)).toContain('2 of 5 requirements FAILED');
    expect(fleetPage(report)).toContain('FAILED: Nothing is sold beyond the stock.');
  });

  it("reports no violation when the final stock is higher than expected because another client's order triggered a restock", async () => {
    store.afterOrder = () => {
      if (store.orders.length < 3) return;
      store.orders.push({ name: 'Tux', quantity: store.stock });
      store.stock = 100;
      store.afterOrder = () => undefined;
      respond = (call) => (call.method === 'POST' ? error(400) : store.respond(call));
    };

    const report = await shop({ requests: 4, restock: { kind: 'sold-out', level: 100 } });

    expect(report.ok).toBe(true);
    expect(reportText(report)).toContain('The store has order 3, which this client did not place');
  });

  it.each<[string, PeerAnswer]>([
    ['a broken connection', { kind: 'break_connection' }],
    ['500', error(500)],
    ['503', error(503)],
  ])('does not resend an order after %s, and does not count its unknown outcome as a violation', async (_, fault) => {
    store.faults.push(fault);

    const report = await shop({ requests: 3 });

    expect(new Set(store.keysSeen).size).toBe(store.keysSeen.length);
    expect(store.orders).toHaveLength(3);
    expect(report).toMatchObject({ ok: true, runs: [{ orders: { placed: 2, unknown: 1, unresolved: 0 } }] });
    expect(withStatus(report, 'not-checked')).toContain('recovery');
  });

  it('does not resend an order whose outcome an earlier run left unknown', async () => {
    const out = mkdtempSync(join(tmpdir(), 'client-other-'));
    store.faults.push({ kind: 'break_connection' });

    try {
      await shop({ requests: 1, out });
      await shop({ requests: 0, out });
    } finally {
      rmSync(out, { recursive: true });
    }

    expect(store.keysSeen).toHaveLength(1);
  });

  it('resends an order with the same key when the store is declared to support idempotency keys', async () => {
    store.faults.push(error(500));

    await shop({ requests: 1, idempotencyKeys: true });

    expect(store.keysSeen[1]).toBe(store.keysSeen[0]);
  });

  it('reports a failed run when no order has a known outcome', async () => {
    store.faults.push(error(500), error(500));

    expect((await shop({ requests: 2 })).ok).toBe(false);
  });

  it('stops verifying orders when the store is down, and does not report those orders as lost', async () => {
    store.afterOrder = () => {
      if (store.orders.length === 5) respond = () => error(500);
    };

    const report = await shop({ requests: 5 });

    expect(report).toMatchObject({ ok: false, runs: [{ orders: { placed: 5, unverified: 3 } }] });
    expect(withStatus(report, 'failed')).toEqual([]);
    expect(reportText(report)).toContain('0 of 5 orders match their records; the others could not be verified');
  });

  it('succeeds against a store that drops the connection when an unknown toy is requested', async () => {
    store.unknownToy = { kind: 'break_connection' };

    expect(await shop({ requests: 2 })).toMatchObject({ ok: true, runs: [{ orders: { placed: 2 } }] });
  });

  it.each([
    [undefined, /name its toys with --toys/],
    [['tux'], /none of the toys tux/],
  ])(
    'throws an error that says how to fix --toys when no toy to order can be found (toys: %j)',
    async (toys, message) => {
      await expect(shop({ toys })).rejects.toThrow(message);
    },
  );
});

describe('runFleet (the load-testing client) against a store whose requests fail', () => {
  const failOrders = (fault: () => PeerAnswer): void => {
    respond = (call) => (call.method === 'POST' ? fault() : store.respond(call));
  };

  it.each<[string, PeerAnswer, string]>([
    ['500 with JSON', error(500), 'status 500: {"error":{"code":500,"message":"no"}}'],
    ['400 although the toy is in stock', raw(400, 'missing field qty'), 'status 400: missing field qty'],
    ['404 with HTML', raw(404, '<h1>\n  Not Found</h1>'), 'status 404: <h1> Not Found</h1>'],
    ['405 without a body', raw(405, ''), 'status 405: (empty body)'],
    ['429', raw(429, 'slow down'), 'status 429: slow down'],
    ['200 with an error', raw(200, '{"error":"no"}'), 'status 200: {"error":"no"}'],
    ['200 without an order number', raw(200, 'done'), 'status 200: done'],
    ['binary data', raw(502, Buffer.alloc(64, 0xff)), 'status 502: (64 bytes of binary data)'],
    ['a huge body', raw(500, 'x'.repeat(100_000)), `status 500: ${'x'.repeat(600)}…`],
    ['escape sequences', raw(500, 'a\u001b[2J\u009b\u202e red text'), 'status 500: a\\u001b[2J\\u009b\\u202e red text'],
    ['a closed connection', { kind: 'break_connection' }, 'the connection closed without a complete response'],
    ['half a response', { kind: 'break_answer' }, 'the connection closed without a complete response'],
  ])('reports a failed run and shows the response only once when every order receives %s', async (_, fault, shown) => {
    failOrders(() => fault);
    const announced: unknown[] = [];

    const report = await shop({ clients: 2, requests: 3, onFirstFailure: (failure) => announced.push(failure) });

    const text = reportText(report);
    expect([report.ok, withStatus(report, 'failed')]).toEqual([false, ['valid-responses']]);
    expect(report.failedRequests).toHaveLength(1);
    expect(announced).toEqual([{ ...report.failedRequests?.[0], count: 1 }]);
    expect(text).toMatch(/^ {2}POST \/orders {"name":"Tux","quantity":\d} \(and \d+ similar\)$/m);
    expect(text.split(`\n    ${shown}`)).toHaveLength(2);
    expect(report.requirements?.find(({ id }) => id === 'recovery')?.detail).toBe('No order was acknowledged.');
    expect(text).not.toContain('served no client');
    expect(text.length).toBeLessThan(4_000);
  });

  it('groups failures that differ only in ids, and limits the number of groups', async () => {
    const bodies = ['trace a1f', 'trace 9c2', 'lock', 'disk', 'heap', 'pool'];
    failOrders(() => raw(500, bodies.shift() ?? ''));

    expect((await shop({ requests: 6 })).failedRequests).toMatchObject([
      { status: 500, body: 'trace a1f', count: 2 },
      { body: 'lock', count: 1 },
      { body: 'disk', count: 3 },
    ]);
  });

  it('escapes text from the store’s responses in the terminal report and in the HTML report', async () => {
    store.faults.push(raw(500, '<script>alert(1)</script>'));
    store.afterOrder = () => store.orders.forEach((order) => (order.name = `\u001b[2J${'x'.repeat(100_000)}`));

    const report = await shop({ requests: 2 });

    expect(fleetPage(report)).toContain('status 500: &lt;script&gt;alert(1)&lt;/script&gt;');
    expect(reportText(report)).toContain('returns');
    expect(reportText(report)).not.toMatch(/(?!\n)\p{Cc}|x{1000}/u);
  });

  it.each([500, 408, 429])(
    'does not fail the run because of one failed order (status %i), but lists that failure in the report',
    async (status) => {
      let orders = 0;
      respond = (call) => (call.method === 'POST' && (orders += 1) === 2 ? error(status) : store.respond(call));

      expect(await shop({ requests: 3 })).toMatchObject({ ok: true, failedRequests: [{ status, count: 1 }] });
    },
  );

  it('lists failed product reads and order look-ups', async () => {
    Object.assign(store, { readsOrders: false, unknownToy: error(503) });

    const { failedRequests } = await shop({ toys: ['Tux', 'Fox'], requests: 8 });

    expect(failedRequests).toMatchObject([
      { request: 'GET /products/Fox', status: 503 },
      { request: 'GET /orders/0', status: 500 },
    ]);
  });

  it('throws an error that quotes the store’s response when no toy can be read at the start', async () => {
    respond = ({ path }) => (path === '/products/Tux' ? raw(500, 'no such table') : error(404));

    await expect(shop({ toys: ['Tux', 'Fox'] })).rejects.toThrow('GET /products/Tux\n  status 500: no such table');
  });

  it.each<[string, number, Partial<FleetOptions>]>([
    ['no order is planned', 40, { probs: [0] }],
    ['the toy is sold out', 0, {}],
    ['concurrent shoppers buy the last items', 12, { clients: 5 }],
  ])('does not mistake unplaced orders for failed requests when %s', async (_, stock, options) => {
    store.stock = stock;

    expect(await shop(options)).toMatchObject({ ok: true, failedRequests: [] });
  });
});

describe('runFleet (the load-testing client) against a store whose order lookups fail', () => {
  const reset: PeerAnswer = { kind: 'break_connection' };
  const failLookups = (fault: PeerAnswer, isAffected: (number: number) => boolean = () => true): void => {
    respond = (call) =>
      call.path.startsWith('/orders/') && isAffected(Number(call.path.slice(8))) ? fault : store.respond(call);
  };

  it.each<[string, PeerAnswer, (number: number) => boolean]>([
    ['500 for one order', error(500), (number) => number === 3],
    ['500 for the first orders', error(500), (number) => number < 4],
    ['503 for the last orders', error(503), (number) => number > 1],
    ['a reset for some orders', reset, (number) => number % 2 === 0],
    ['500 for all orders but new ones', error(500), (number) => number < 6],
    ['404 for all orders but new ones', error(404), (number) => number < 6],
    ['"order not found" for every order', raw(404, '{"error":"Order not found"}'), () => true],
  ])('fails durability after %s', async (_, fault, isLost) => {
    failLookups(fault, isLost);

    const report = await shop({ requests: 6 });

    expect(withStatus(report, 'failed')).toEqual(['durable-orders']);
    expect(reportText(report)).toContain('NOT all orders match');
  });

  describe.each([1_000, 8])('with a stock of %i', (stock) => {
    it.each<[string, PeerAnswer]>([
      ['400', error(400)],
      ['404', error(404)],
      ['404 with HTML', raw(404, '<pre>Cannot GET /orders/3</pre>')],
      ['405', raw(405, '')],
      ['500', error(500)],
      ['501', raw(501, 'Unsupported method')],
      ['200 with HTML', raw(200, '<h1>Toys</h1>')],
      ['a reset', reset],
    ])('fails the API and does not check durability if every lookup receives %s', async (_, fault) => {
      store.stock = stock;
      failLookups(fault);

      const report = await shop({ requests: 10 });

      expect(withStatus(report, 'failed')).toEqual(['valid-responses']);
      expect(withStatus(report, 'not-checked')).toContain('durable-orders');
      expect(reportText(report)).toContain('GET /orders/:number is missing');
      expect(reportText(report)).not.toMatch(/lost|NOT all|does not have/);
    });
  });

  it.each([0, 2])('fails nothing after an outage of any length that begins at lookup %i', async (first) => {
    for (const length of [4, 8, 9, 10, 11, 12, Infinity]) {
      store = new LabStore();
      let failed = 0;
      respond = (call) => {
        if (failed === length || (failed === 0 && call.path !== `/orders/${first}`)) return store.respond(call);
        failed += 1;
        return error(500);
      };

      expect([length, withStatus(await shop({ requests: 5 }), 'failed')]).toEqual([length, []]);
    }
  });
});

describe('runFleet (the load-testing client) against this project’s store', () => {
  it('detects support for idempotency keys although the first request gets a 502, and sends no extra order', async () => {
    const own = new FakeStore();
    own.faults.push({ kind: 'break_connection' });
    respond = () => {
      respond = own.respond;
      return { kind: 'answer', status: 502 };
    };

    const report = await shop({ toys: ['tux'], requests: 1 });

    expect(report).toMatchObject({ ok: true, idempotencyKeys: true });
    expect(own.keysSeen).toEqual([own.keysSeen[0], own.keysSeen[0]]);
  });
});
