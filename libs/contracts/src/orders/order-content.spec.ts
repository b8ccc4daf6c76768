import { describe, expect, it } from '@jest/globals';

import { parseDto } from '../validation/parse-dto.js';

import { contentOf, KeyedOrder, keyedOrderOf } from './order-content.js';
import { OrderView } from './order-view.js';

describe('an order’s content (product name, quantity and optional fields)', () => {
  it('is serialized for the log with a fixed set and order of fields (keyedOrderOf)', () => {
    const read = { outcome: 'sold', quantity: 3, name: 'tux', fingerprint: '0123456789abcdef', key: 'k' };

    expect(JSON.stringify(keyedOrderOf(read))).toBe(
      '{"key":"k","fingerprint":"0123456789abcdef","name":"tux","quantity":3}',
    );
  });

  it('is extracted from a larger message without the other fields (contentOf)', () => {
    const { value } = parseDto(OrderView, { number: 7, name: 'tux', quantity: 3 }) as { value: OrderView };

    expect(contentOf(value)).toStrictEqual({ name: 'tux', quantity: 3 });
  });

  it('is validated less strictly in the replicated log than in the HTTP API: only the log accepts a name with a leading space', () => {
    const order = { key: 'k', fingerprint: '0123456789abcdef', name: ' tux', quantity: 3 };

    expect(parseDto(KeyedOrder, order)).toMatchObject({ ok: true, value: order });
    expect(parseDto(OrderView, { number: 7, name: ' tux', quantity: 3 })).toMatchObject({ ok: false });
  });
});
