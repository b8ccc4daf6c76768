import { describe, expect, it } from '@jest/globals';

import { parseDto } from '../validation/parse-dto.js';

import { contentOf, KeyedOrder, keyedOrderOf } from './order-content.js';
import { OrderView } from './order-view.js';

describe('an order', () => {
  it('has one canonical form in logs, whatever it was parsed from', () => {
    const read = { outcome: 'sold', quantity: 3, name: 'tux', fingerprint: '0123456789abcdef', key: 'k' };

    expect(JSON.stringify(keyedOrderOf(read))).toBe(
      '{"key":"k","fingerprint":"0123456789abcdef","name":"tux","quantity":3}',
    );
  });

  it('has its content extracted from any message that contains it', () => {
    const { value } = parseDto(OrderView, { number: 7, name: 'tux', quantity: 3 }) as { value: OrderView };

    expect(contentOf(value)).toStrictEqual({ name: 'tux', quantity: 3 });
  });

  it('may have a name in the log that new orders cannot use', () => {
    const order = { key: 'k', fingerprint: '0123456789abcdef', name: ' tux', quantity: 3 };

    expect(parseDto(KeyedOrder, order)).toMatchObject({ ok: true, value: order });
    expect(parseDto(OrderView, { number: 7, name: ' tux', quantity: 3 })).toMatchObject({ ok: false });
  });
});
