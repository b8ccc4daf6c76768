import { describe, expect, it } from '@jest/globals';
import { formatPrice, describeStock } from './messages.js';
import { outcomeNotice } from './outcome-messages.js';

const purchase = { key: 'k', name: 'tux', quantity: 3, offer: { price: 359.3, currency: 'USD' } };

describe('the storefront’s order confirmation', () => {
  it.each([
    [1_077.9, 'Order 7 is placed: 3 × tux for $1,077.90.'],
    [0, 'Order 7 is placed: 3 × tux for $0.00. The price had fallen.'],
    [undefined, 'Order 7 is placed: 3 × tux.'],
  ])('includes the cost of the order only if it is known (cost %s: "%s")', (cost, text) => {
    expect(outcomeNotice(purchase, { kind: 'placed', orderNumber: 7, cost }).text).toBe(text);
  });
});

describe('formatPrice', () => {
  it.each([
    [25.9, 'EUR', '€25.90'],
    [25, 'EUR', '€25.00'],
    [1_500, 'JPY', '¥1,500'],
    [25.9, 'JPY', '¥25.90'],
    [1_500, undefined, '1,500.00'],
    [25.99, 'KWD', 'KWD\u00a025.990'],
    [9_999_899_999_000.01, 'KWD', 'KWD\u00a09,999,899,999,000.010'],
  ])('formats a price in its currency without rounding it: %d %s becomes %s', (price, currency, text) => {
    expect(formatPrice(price, currency)).toBe(text);
  });
});

describe('describeStock', () => {
  it('returns "Out of stock" for a sold-out toy without announcing a restock, which may be disabled', () => {
    expect(describeStock(0).text).toBe('Out of stock');
  });
});
