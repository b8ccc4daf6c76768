import { describe, expect, it } from '@jest/globals';
import type { OrderRecord } from '../shopping/order-record.js';
import { judgeOrders } from './judge-orders.js';

function acknowledged(
  number: number,
  over: Partial<{ key: string; name: string; quantity: number }> = {},
): OrderRecord {
  return { kind: 'acknowledged', key: `key-${number}`, name: 'tux', quantity: 1, number, ...over };
}

const tux = (number: number) => ({ number, name: 'tux', quantity: 1 });

describe('judgeOrders, which compares the responses that shoppers got with the stored orders,', () => {
  it('reports nothing when every acknowledged order is stored with its number and content', () => {
    expect(judgeOrders([acknowledged(0), acknowledged(1)], [tux(0), tux(1)])).toEqual([]);
  });

  it('accepts a stored order whose shopper never got a response', () => {
    const unknown: OrderRecord = { kind: 'unknown', key: 'lost', name: 'tux', quantity: 1, why: 'connection reset' };

    expect(judgeOrders([acknowledged(0), unknown], [tux(0), tux(1)])).toEqual([]);
  });

  const cases: [string, OrderRecord[], { number: number; name: string; quantity: number }[], RegExp][] = [
    ['an acknowledged order that is missing', [acknowledged(0), acknowledged(1)], [tux(0)], /Order 1 .* is missing/],
    [
      'an order that is stored with different content than was acknowledged',
      [acknowledged(0, { quantity: 3 })],
      [tux(0)],
      /acknowledged as 3 × tux and is stored as 1 × tux/,
    ],
    [
      'one order number given to two idempotency keys',
      [acknowledged(0), acknowledged(0, { key: 'other' })],
      [tux(0)],
      /for two keys: key-0 and other/,
    ],
    ['a gap in the order numbers', [acknowledged(0), acknowledged(2)], [tux(0), tux(2)], /no order 1/],
    [
      'an order that no shopper can have placed',
      [acknowledged(0)],
      [tux(0), tux(1)],
      /1 were placed twice or without a request/,
    ],
    [
      'a stored order whose request was rejected',
      [acknowledged(0), { kind: 'refused', key: 'no', name: 'tux', quantity: 1, why: 'insufficient stock' }],
      [tux(0), tux(1)],
      /placed twice or without a request/,
    ],
    ['an order number listed twice', [acknowledged(0)], [tux(0), tux(0)], /listed twice/],
  ];
  it.each(cases)('reports a violation for %s', (_title, records, stored, description) => {
    expect(judgeOrders(records, stored).join('\n')).toMatch(description);
  });
});
