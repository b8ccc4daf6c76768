import { describe, expect, it } from '@jest/globals';
import { OpenSale, parseDto, parseProductName, priceCentsMax } from '@toystore/contracts';
import { isPlaceholder, placeholderFor, refusedPriceIn, standsFor } from './price-refusal.js';

const order = { key: 'k', fingerprint: '0123456789abcdef', name: 'tux', quantity: 3, note: 'for Ada' };

describe('the placeholder of an order that was refused for its price', () => {
  it('has the format that stored logs contain, without the note', () => {
    expect(placeholderFor(order, 9_900)).toStrictEqual({
      key: 'k',
      fingerprint: '01234560000026ac',
      name: '\nprice too high',
      quantity: 3,
    });
  });

  it.each([1, 4_699, priceCentsMax])('is a valid sale that no toy matches, and keeps a price of %i cents', (price) => {
    const placeholder = placeholderFor(order, price);

    expect(parseDto(OpenSale, { ...placeholder, outcome: 'unknown_product' }).ok).toBe(true);
    expect(parseProductName(placeholder.name)).toBeUndefined();
    expect([isPlaceholder(placeholder), refusedPriceIn(placeholder)]).toEqual([true, price]);
  });

  it('stands only for its own order', () => {
    const placeholder = placeholderFor(order, 9_900);

    expect([order.fingerprint, '0123457789abcdef'].map((each) => standsFor(placeholder, each))).toEqual([true, false]);
  });
});
