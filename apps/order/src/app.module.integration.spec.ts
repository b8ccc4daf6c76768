import { existsSync, readFileSync } from 'node:fs';
import { afterEach, describe, expect, it } from '@jest/globals';
import { computedFields, optionalFields } from '@toystore/contracts';
import { CatalogReachability, Leadership } from '@toystore/domain/order';
import { FakeCatalog } from '@toystore/domain/testing';
import { until } from '@toystore/harness';
import { OrderApp } from './testing/order-app.js';

let order: OrderApp;

afterEach(() => order.stop());

async function start(catalog = new FakeCatalog({ tux: 10, fox: 1 }), admission = {}) {
  order = await OrderApp.start(catalog, admission);
  return catalog;
}

const problem = (code: string) => expect.objectContaining({ type: `urn:toystore:problem:${code}` });

/** Expects exactly these fields and a time. It ignores the other computed fields, to which a fork may add. */
function expectFields(body: unknown, fields: object): void {
  const otherComputed: readonly string[] = computedFields.filter((field) => field !== 'time');
  const received = Object.entries(body as object).filter(([field]) => !otherComputed.includes(field));
  expect(Object.fromEntries(received)).toEqual({ ...fields, time: expect.any(String) });
}

describe('POST /orders', () => {
  it('responds with the order number, starting at 0', async () => {
    const catalog = await start();

    const first = await order.place({ name: 'tux', quantity: 3 }, { 'idempotency-key': 'a' });
    const second = await order.place({ name: 'fox', quantity: 1 }, { 'idempotency-key': 'b' });

    expect(first).toMatchObject({ status: 200, body: { order_number: 0 } });
    expect(second).toMatchObject({ status: 200, body: { order_number: 1 } });
    expect(catalog.stock.get('tux')).toBe(7);
  });

  it('returns the original response for a repeated Idempotency-Key, and marks it as replayed', async () => {
    const catalog = await start();
    await order.place({ name: 'tux', quantity: 3 });

    const again = await order.place({ name: 'tux', quantity: 3 });

    expect(again).toMatchObject({ status: 200, body: { order_number: 0 } });
    expect(again.headers['idempotency-replayed']).toBe('true');
    expect(catalog.stock.get('tux')).toBe(7);
  });

  it('responds with 422 to an Idempotency-Key that was used for a different order', async () => {
    await start();
    await order.place({ name: 'tux', quantity: 3 });

    const other = await order.place({ name: 'tux', quantity: 4 });

    expect(other).toMatchObject({ status: 422, body: problem('key-reused') });
  });

  it.each([
    ['an unknown product', { name: 'unicorn', quantity: 1 }, 404, 'unknown-product'],
    ['a quantity above the stock', { name: 'fox', quantity: 2 }, 400, 'insufficient-stock'],
    ['no quantity', { name: 'fox' }, 400, 'validation-failed'],
    ['a fractional quantity', { name: 'fox', quantity: 1.5 }, 400, 'validation-failed'],
    ['quantity 0', { name: 'fox', quantity: 0 }, 400, 'validation-failed'],
    ['an unknown name that looks like a formula', { name: '=1+1', quantity: 1 }, 404, 'unknown-product'],
    ['a name with a line break', { name: 'a\nb', quantity: 1 }, 400, 'validation-failed'],
    ['a note of 201 characters', { name: 'fox', quantity: 1, note: 'x'.repeat(201) }, 400, 'validation-failed'],
    ['a note that is not a string', { name: 'fox', quantity: 1, note: 7 }, 400, 'validation-failed'],
    [
      'a terminal escape sequence in the note',
      { name: 'fox', quantity: 1, note: '\u001b[2J' },
      400,
      'validation-failed',
    ],
    ['a lone surrogate in the note', { name: 'fox', quantity: 1, note: '\ud83c' }, 400, 'validation-failed'],
    ['unknown properties', { name: 'fox', quantity: 1, price: 0 }, 400, 'validation-failed'],
  ])('rejects an order with %s', async (_what, body, status, code) => {
    await start();

    expect(await order.place(body)).toMatchObject({ status, body: problem(code) });
    expect((await order.get('/audit')).body).toMatchObject({ orders: 0, openIntents: 0 });
  });

  it.each(['', '""', '"  "', 'two words', 'x'.repeat(256)])(
    'responds with 400 to the invalid Idempotency-Key %p',
    async (key) => {
      await start();

      const response = await order.place({ name: 'tux', quantity: 1 }, { 'idempotency-key': key });

      expect(response).toMatchObject({ status: 400, body: problem('invalid-idempotency-key') });
    },
  );

  it('responds with 400 to a Deadline-Ms header that is not a number', async () => {
    await start();

    expect(await order.place({ name: 'tux', quantity: 1 }, { 'deadline-ms': 'soon' })).toMatchObject({ status: 400 });
  });

  it('responds with 503 and queues no order when the request’s deadline has already passed', async () => {
    await start();

    const response = await order.place({ name: 'tux', quantity: 1 }, { 'deadline-ms': '0' });

    expect(response).toMatchObject({ status: 503, body: problem('unavailable') });
    expect(order.app.get(Leadership).unrecordedCount).toBe(0);
  });

  it('responds with 504 when the catalog misses the deadline, and a retry with the same key gets the order number', async () => {
    const catalog = await start();
    const release = catalog.holdCalls();

    // The deadline outlasts a stall, because an order that has not been sent to the catalog by then gets a 503.
    const late = await order.place({ name: 'tux', quantity: 1 }, { 'deadline-ms': '4000' });
    release();
    const again = await order.place({ name: 'tux', quantity: 1 });

    expect(late).toMatchObject({ status: 504, body: problem('outcome-unknown') });
    expect(again).toMatchObject({ status: 200, body: { order_number: 0 } });
  });

  it('responds with 503 to new orders while the catalog is unreachable, and completes pending ones when it is back', async () => {
    const catalog = await start();
    const leadership = order.app.get(Leadership);
    const reachability = order.app.get(CatalogReachability);
    catalog.at = () => 'break';
    const open = order.place({ name: 'tux', quantity: 1 }, { 'idempotency-key': 'open', 'deadline-ms': '60000' });
    await until('the catalog is believed unreachable', () => !reachability.isReachable);

    const rejected = await order.place({ name: 'tux', quantity: 1 }, { 'idempotency-key': 'new' });

    expect(rejected).toMatchObject({ status: 503, body: problem('unavailable') });
    expect(rejected.headers['retry-after']).toBe('1');
    expect(['open', 'new'].map((key) => leadership.sales?.isPending(key))).toEqual([true, false]);
    catalog.at = () => 'go on';
    expect(await open).toMatchObject({ status: 200, body: { order_number: 0 } });
    await until('the catalog is believed reachable', () => reachability.isReachable);
    const retried = await order.place({ name: 'tux', quantity: 1 }, { 'idempotency-key': 'new' });
    expect(retried).toMatchObject({ status: 200, body: { order_number: 1 } });
  });

  it('accepts orders again when the catalog recovers, even if no pending order triggers a call to it', async () => {
    const catalog = await start();
    const reachability = order.app.get(CatalogReachability);
    await order.place({ name: 'tux', quantity: 1 }, { 'idempotency-key': 'before' });
    catalog.at = () => {
      catalog.at = () => 'go on';
      reachability.stayedSilent();
      return 'go on';
    };
    await order.place({ name: 'tux', quantity: 1 }, { 'idempotency-key': 'meanwhile' });

    await until('the catalog is believed reachable', () => reachability.isReachable);

    expect(await order.place({ name: 'tux', quantity: 1 }, { 'idempotency-key': 'after' })).toMatchObject({
      status: 200,
    });
  });

  it('responds with 429 immediately above the limit of concurrent requests, and completes the accepted orders', async () => {
    const catalog = new FakeCatalog({ tux: 10 });
    await start(catalog, { requestsMax: 2 });
    const release = catalog.holdCalls();
    const leadership = order.app.get(Leadership);
    const taken = ['a', 'b'].map((key) => order.place({ name: 'tux', quantity: 1 }, { 'idempotency-key': key }));
    await until('two orders are pending', () => leadership.unrecordedCount === 2);

    const third = await order.place({ name: 'tux', quantity: 1 }, { 'idempotency-key': 'c' });
    release();

    expect(third).toMatchObject({ status: 429, body: problem('overloaded') });
    expect((await Promise.all(taken)).map((response) => response.status)).toEqual([200, 200]);
  });

  it('responds with 429 to new orders while too many orders are waiting for the catalog', async () => {
    const catalog = new FakeCatalog({ tux: 10 });
    await start(catalog, { pendingOrdersMax: 1 });
    const release = catalog.holdCalls();
    const leadership = order.app.get(Leadership);
    const taken = order.place({ name: 'tux', quantity: 1 }, { 'idempotency-key': 'a' });
    await until('an order is open', () => leadership.unrecordedCount === 1);

    const second = await order.place({ name: 'tux', quantity: 1 }, { 'idempotency-key': 'b' });
    const joined = order.place({ name: 'tux', quantity: 1 }, { 'idempotency-key': 'a' });
    release();

    expect(second).toMatchObject({ status: 429 });
    expectFields((await taken).body, { order_number: 0 });
    expectFields((await joined).body, { order_number: 0 });
  });
});

describe('an order replica that is not the leader', () => {
  it('responds with 421 to orders and order lookups, but still serves the order list and /audit', async () => {
    await start();
    await order.place({ name: 'tux', quantity: 1 });
    await order.app.get(Leadership).endTerm();

    const placed = await order.place({ name: 'tux', quantity: 1 }, { 'idempotency-key': 'b' });
    const lookup = await order.get('/orders/0');

    expect(placed).toMatchObject({ status: 421, body: problem('not-leader') });
    expect(lookup).toMatchObject({ status: 421, body: problem('not-leader') });
    expect((await order.get('/orders?after=-1')).body).toMatchObject({
      orders: [{ number: 0, name: 'tux', quantity: 1 }],
    });
    expect(await order.get('/audit')).toMatchObject({ status: 200 });
  });
});

describe('GET /orders', () => {
  it('returns an existing order by its number, and responds with 404 for an unknown number', async () => {
    await start();
    await order.place({ name: 'tux', quantity: 2 });

    const found = await order.get('/orders/0');

    expect(found.status).toBe(200);
    expectFields(found.body, { number: 0, name: 'tux', quantity: 2 });
    expect(await order.get('/orders/1')).toMatchObject({ status: 404, body: problem('order-not-found') });
  });

  it.each(['01', '-1', '1e3', '1.0', 'abc', '9007199254740993'])(
    'responds with 400 to the invalid order number %s',
    async (number) => {
      await start();

      expect(await order.get(`/orders/${number}`)).toMatchObject({ status: 400 });
    },
  );

  it('returns an order’s 200-character note and its time', async () => {
    await start();
    const content = { name: 'tux', quantity: 2, note: '🎁'.repeat(200) };

    const placed = await order.place(content);
    const found = await order.get('/orders/0');
    const page = await order.get('/orders');

    expectFields(placed.body, { order_number: 0 });
    expectFields(found.body, { number: 0, ...content });
    expect(page.body['orders']).toEqual([found.body]);
  });

  it('pages through the committed orders', async () => {
    await start();
    for (const key of ['a', 'b', 'c']) await order.place({ name: 'tux', quantity: 1 }, { 'idempotency-key': key });

    const first = await order.get('/orders?after=-1&limit=2');
    const rest = await order.get('/orders?after=1');

    expect(first.body).toMatchObject({ orders: [{ number: 0 }, { number: 1 }], more: true });
    expect(rest.body).toMatchObject({ orders: [{ number: 2 }], more: false });
    expect(rest.body['appliedIndex']).toBe(rest.body['commitIndex']);
  });

  it.each(['/orders?after=x', '/orders?after=-2', '/orders?limit=0', '/orders?after=1&after=2'])(
    'responds with 400 to the invalid paging query %s',
    async (url) => {
      await start();

      expect(await order.get(url)).toMatchObject({ status: 400 });
    },
  );
});

describe('GET /audit', () => {
  it('reports the replica’s role, its order count and the units sold per product', async () => {
    const catalog = await start();
    await order.place({ name: 'tux', quantity: 2 });

    const { body } = await order.get('/audit');

    expect(body).toMatchObject({ role: 'leader', orders: 1, openIntents: 0, soldDigest: catalog.soldDigest });
    expect(body['soldByProduct']).toEqual([{ name: 'tux', quantity: 2 }]);
  });
});

describe('orders.csv', () => {
  const header = `\ufeffnumber,name,quantity,${optionalFields.map(({ field }) => field).join()},cost,time_utc\n`;
  /** What follows the note. The fake catalog reports no cost. */
  const rest = `${','.repeat(optionalFields.length)},TIME\n`;

  async function csvWith(row: string) {
    const stored = () => (existsSync(order.ordersCsvPath) ? readFileSync(order.ordersCsvPath, 'utf8') : '');
    const throughTime = () => stored().replaceAll(/(?<=,time_utc| \d\d:\d\d),.*$/gm, '');
    const read = () => throughTime().replaceAll(/\d{4}-\d\d-\d\d \d\d:\d\d$/gm, 'TIME');
    await until(`${row} is written`, () => read().includes(row));
    return read();
  }

  it('gets a row with the time for each placed order', async () => {
    await start();
    await order.place({ name: 'tux', quantity: 2 }, { 'idempotency-key': 'a' });
    await order.place({ name: 'fox', quantity: 1 }, { 'idempotency-key': 'b' });

    expect(await csvWith(`1,fox,1,${rest}`)).toBe(`${header}0,tux,2,${rest}1,fox,1,${rest}`);
  });

  it('escapes notes for spreadsheets', async () => {
    await start();
    await order.place({ name: 'tux', quantity: 2 });
    await csvWith('0,tux');

    for (const [key, note] of ['=1+1', '\t@x', 'a,"b"\nc', 'a\r=b', 'last'].entries())
      await order.place({ name: 'tux', quantity: 1, note }, { 'idempotency-key': `${key}` });

    const notes = ['', "'=1+1", `"'\t@x"`, '"a,""b""\nc"', '"a\r=b"', 'last'];
    const rows = notes.map((note, number) => `${number},tux,${number === 0 ? 2 : 1},${note}${rest}`);
    expect(await csvWith(`last${rest}`)).toBe(header + rows.join(''));
  });
});
