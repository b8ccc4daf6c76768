import { describe, expect, it } from '@jest/globals';
import { MemoryTransport, type PeerAnswer } from '../testing/index.js';
import { AssignmentStore } from './assignment-store.js';

const order = { key: 'key-1', name: 'Tux', quantity: 2, deadlineMs: 1_000 };
const json = (status: number, body: unknown): PeerAnswer => ({ kind: 'answer', status, json: body });

function storeResponding(...responses: PeerAnswer[]): { store: AssignmentStore; transport: MemoryTransport } {
  const transport = new MemoryTransport(() => responses.shift() ?? { kind: 'refuse_connection' });
  return { store: new AssignmentStore(transport), transport };
}

describe('AssignmentStore (client for third-party implementations of the store API)', () => {
  it.each<[number, unknown, object]>([
    [200, { data: { order_number: 7 } }, { kind: 'placed', orderNumber: 7 }],
    [201, { order_number: '7' }, { kind: 'placed', orderNumber: 7 }],
    [200, { data: { orderNumber: 0 }, error: null }, { kind: 'placed', orderNumber: 0 }],
    [400, { error: { code: 400, message: 'out of stock' } }, { kind: 'insufficient_stock', detail: 'out of stock' }],
    [404, { error: { code: 404, message: 'out of stock' } }, { kind: 'insufficient_stock' }],
    [409, { error: 'sold out' }, { kind: 'insufficient_stock', detail: 'sold out' }],
    [422, undefined, { kind: 'insufficient_stock' }],
    [200, { error: { code: '400', message: 'out of stock' } }, { kind: 'insufficient_stock' }],
    [200, { data: { order_number: -1 } }, { kind: 'insufficient_stock' }],
    [200, { error: { code: 500, message: 'no leader' } }, { kind: 'outcome_unknown' }],
    [503, { error: { code: 503, message: 'no leader' } }, { kind: 'outcome_unknown' }],
    [408, undefined, { kind: 'outcome_unknown' }],
    [429, undefined, { kind: 'overloaded' }],
  ])(
    'interprets differently shaped order responses as placed, out of stock, overloaded or of unknown outcome (status %i, body %j)',
    async (status, body, expected) => {
      expect(await storeResponding(json(status, body)).store.placeOrder(order)).toMatchObject(expected);
    },
  );

  it.each<[number, unknown, object]>([
    [200, { data: { name: 'Tux', price: 1.5, quantity: 20 } }, { product: { quantity: 20 } }],
    [200, { name: 'Tux', price: '1.505', quantity: '20' }, { product: { quantity: 20 } }],
    [200, { data: { stock: -3 } }, { product: { quantity: -3 } }],
    [200, { error: { code: 404, message: 'not found' } }, { kind: 'absent' }],
    [500, undefined, { kind: 'unavailable' }],
  ])(
    'interprets differently shaped product responses as found, absent or unavailable (status %i, body %j)',
    async (status, body, expected) => {
      expect(await storeResponding(json(status, body)).store.product('Tux')).toMatchObject(expected);
    },
  );

  it('throws an error that names the missing field and quotes the response when order_number is missing', async () => {
    const { store } = storeResponding(json(200, { data: { ok: true } }));

    await expect(store.placeOrder(order)).rejects.toThrow(/"order_number", received: \{"data":\{"ok":true/);
  });

  it('accepts a looked-up order that has a string quantity, a lower-case name and no order number', async () => {
    const { store } = storeResponding(json(200, { order_number: 7 }), json(200, { name: 'tux', quantity: '2' }));
    await store.placeOrder(order);

    expect(await store.order(7)).toEqual({ kind: 'order', order: { number: 7, name: 'Tux', quantity: 2 } });
  });

  it('retries a product query immediately after a broken connection, and stops reusing connections', async () => {
    const { store, transport } = storeResponding({ kind: 'break_connection' }, json(200, { quantity: 1 }), {
      kind: 'break_connection',
    });

    await store.product('Tux');
    await expect(store.placeOrder(order)).rejects.toMatchObject({ definite: false });

    expect(transport.calls.map(({ method, headers }) => [method, headers['connection']])).toEqual([
      ['GET', undefined],
      ['GET', 'close'],
      ['POST', 'close'],
    ]);
  });
});
