import { describe, expect, it } from '@jest/globals';

import { parseDto } from '../validation/parse-dto.js';

import { publicOrderView } from './order-view.js';
import { placedView, PlaceOrderBody } from './place-order.js';

const plain = { number: 7, name: 'tux', quantity: 3 };
const time = '2027-01-04T02:31:00Z';

describe('an order in the public API', () => {
  it.each([{ cost: 77.97, time }, { cost: 0 }, { time }, {}])(
    'has the cost and time that were recorded: %j',
    (fields) => {
      const recorded = { cost: undefined, time: undefined, ...fields };

      expect(publicOrderView({ ...plain, ...recorded })).toStrictEqual({ ...plain, ...fields });
      expect(placedView({ orderNumber: 7, ...recorded })).toStrictEqual({ order_number: 7, ...fields });
    },
  );

  it('has no note in a lookup', () => {
    expect(publicOrderView({ ...plain, note: 'for Ada' })).toStrictEqual(plain);
  });

  it.each(['cost', 'maxCost', 'maxCostCents'])('is rejected if its body contains %s', (field) => {
    expect(parseDto(PlaceOrderBody, { name: 'tux', quantity: 1, [field]: 0 }).ok).toBe(false);
  });
});
