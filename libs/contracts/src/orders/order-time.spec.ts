import { describe, expect, it } from '@jest/globals';

import { parseDto } from '../validation/parse-dto.js';

import { IncludeQuery, internalOrderView, publicOrderView } from './order-view.js';
import { internalPlacedView, publicPlacedView } from './place-order.js';

const [cost, time] = [77.97, '2027-01-04T02:31:00Z'];
const plain = { number: 7, name: 'tux', quantity: 3 };

describe('the time of an order', () => {
  it.each<[IncludeQuery, object]>([
    [{}, {}],
    [{ include: 'cost' }, { cost }],
    [{ include: 'time' }, { time }],
    [{ include: 'cost,time' }, { cost, time }],
    [{ include: 'time,cost' }, { cost, time }],
  ])('is in a public response only if the query requests it: %j', (query, fields) => {
    const responses = [
      publicOrderView({ ...plain, cost, time }, query),
      publicPlacedView({ orderNumber: 7, cost, time }, query),
    ];

    expect(parseDto(IncludeQuery, query).ok).toBe(true);
    expect(JSON.stringify(responses)).toBe(
      JSON.stringify([plain, { order_number: 7 }].map((each) => ({ ...each, ...fields }))),
    );
  });

  it.each([[''], ['Time'], ['time,'], ['time,time'], ['cost, time'], ['cost,time,cost'], [['cost', 'time']]])(
    'cannot be requested with include=%j',
    (include) => {
      expect(parseDto(IncludeQuery, { include }).ok).toBe(false);
    },
  );

  it.each([
    ['3', undefined],
    ['4', time],
  ])('is sent between services wherever the cost is (Log-Version: %s)', (header, sent) => {
    const responses = [
      internalOrderView({ ...plain, time }, header),
      internalPlacedView({ orderNumber: 7, time }, header),
    ];

    expect(responses.map((response) => response.time)).toEqual([sent, sent]);
  });
});
