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

  it.each([77.97, 0, undefined])('is %s with include=cost when that is the order’s recorded cost', (cost) => {
    const field = cost === undefined ? {} : { cost };
    const plain = { number: 7, name: 'tux', quantity: 3 };

    expect(publicOrderView({ ...plain, cost }, { include: 'cost' })).toStrictEqual({ ...plain, ...field });
    expect(publicPlacedView({ ...placed, cost }, { include: 'cost' })).toStrictEqual({ order_number: 7, ...field });
  });
});

describe('the order cost in a response between services', () => {
  it.each([
    [undefined, undefined],
    ['3', undefined],
    ['latest', undefined],
    ['4', 77.97],
    ['10', 77.97],
  ])('depends on the caller’s release: a request with the Log-Version header %s gets the cost %s', (header, cost) => {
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
  ])('given the query parameters %j, returns ok = %s', (query, ok) => {
    expect(parseDto(OrderQuery, query).ok).toBe(ok);
  });

  it('rejects a body that contains a cost', () => {
    expect(parseDto(PlaceOrderBody, { name: 'tux', quantity: 1, cost: 0 }).ok).toBe(false);
  });
});
