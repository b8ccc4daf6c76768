import { describe, expect, it } from '@jest/globals';

import { parseDto } from '../validation/parse-dto.js';

import { OrderQuery } from './order-cost.js';
import { internalOrderView, publicOrderView } from './order-view.js';
import { internalPlacedView, PlaceOrderBody, publicPlacedView } from './place-order.js';

const order = { number: 7, name: 'tux', quantity: 3, note: 'for Ada', cost: 77.97 };
const placed = { orderNumber: 7, cost: 77.97 };

describe('the cost in a public response', () => {
  it('is absent unless the query requests it', () => {
    expect(JSON.stringify(publicOrderView(order, {}))).toBe('{"number":7,"name":"tux","quantity":3,"note":"for Ada"}');
    expect(JSON.stringify(publicPlacedView(placed, {}))).toBe('{"order_number":7}');
  });

  it.each([77.97, 0, undefined])('is %s on request if the order has that cost', (cost) => {
    const field = cost === undefined ? {} : { cost };
    const plain = { number: 7, name: 'tux', quantity: 3 };

    expect(publicOrderView({ ...plain, cost }, { include: 'cost' })).toStrictEqual({ ...plain, ...field });
    expect(publicPlacedView({ ...placed, cost }, { include: 'cost' })).toStrictEqual({ order_number: 7, ...field });
  });
});

describe('the cost in an internal response', () => {
  it.each([
    [undefined, undefined],
    ['3', undefined],
    ['latest', undefined],
    ['4', 77.97],
    ['10', 77.97],
  ])('for a caller with Log-Version %s is %s', (header, cost) => {
    expect([internalOrderView(order, header).cost, internalPlacedView(placed, header).cost]).toEqual([cost, cost]);
  });
});

describe('a request', () => {
  it.each([
    [{}, true],
    [{ include: 'cost' }, true],
    [{ include: 'price' }, false],
    [{ include: '' }, false],
    [{ include: ['cost', 'cost'] }, false],
  ])('with the query %j is valid: %s', (query, ok) => {
    expect(parseDto(OrderQuery, query).ok).toBe(ok);
  });

  it('cannot state a cost', () => {
    expect(parseDto(PlaceOrderBody, { name: 'tux', quantity: 1, cost: 0 }).ok).toBe(false);
  });
});
