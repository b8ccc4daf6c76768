import { describe, expect, it } from '@jest/globals';

import { parseDto } from '../validation/parse-dto.js';

import { OrderQuery } from './order-cost.js';
import { internalOrderView, publicOrderView } from './order-view.js';
import { internalPlacedView, PlaceOrderBody, publicPlacedView } from './place-order.js';

const order = { number: 7, name: 'tux', quantity: 3, note: 'for Ada', cost: 77.97 };
const placed = { orderNumber: 7, cost: 77.97 };

describe('the order cost in a public API response', () => {
  it('is absent unless the query has include=cost', () => {
    expect(JSON.stringify(publicOrderView(order, {}))).toBe('{"number":7,"name":"tux","quantity":3,"note":"for Ada"}');
    expect(JSON.stringify(publicPlacedView(placed, {}))).toBe('{"order_number":7}');
  });

  it.each([77.97, 0, undefined])(
    'equals the recorded cost when the query has include=cost, and is omitted if none was recorded (recorded cost: %s)',
    (cost) => {
      const field = cost === undefined ? {} : { cost };
      const plain = { number: 7, name: 'tux', quantity: 3 };

      expect(publicOrderView({ ...plain, cost }, { include: 'cost' })).toStrictEqual({ ...plain, ...field });
      expect(publicPlacedView({ ...placed, cost }, { include: 'cost' })).toStrictEqual({ order_number: 7, ...field });
    },
  );
});

describe('the order cost in a response between services', () => {
  it.each([
    [undefined, undefined],
    ['3', undefined],
    ['latest', undefined],
    ['4', 77.97],
    ['10', 77.97],
  ])('is sent only to callers whose Log-Version header is 4 or higher (header: %s, cost sent: %s)', (header, cost) => {
    expect([internalOrderView(order, header).cost, internalPlacedView(placed, header).cost]).toEqual([cost, cost]);
  });
});

describe('validation of an order request', () => {
  it.each([
    [{}, true],
    [{ include: 'cost' }, true],
    [{ include: 'price' }, false],
    [{ include: '' }, false],
    [{ include: ['cost', 'cost'] }, false],
  ])(
    'accepts the include query parameter only if it is absent or the single value "cost" (query: %j, accepted: %s)',
    (query, ok) => {
      expect(parseDto(OrderQuery, query).ok).toBe(ok);
    },
  );

  it('rejects a body that contains a cost', () => {
    expect(parseDto(PlaceOrderBody, { name: 'tux', quantity: 1, cost: 0 }).ok).toBe(false);
  });
});
