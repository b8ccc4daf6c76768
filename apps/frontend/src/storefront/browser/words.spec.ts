import { describe, expect, it } from '@jest/globals';
import { nextPurchase, type PurchaseState } from './purchase.js';
import { wordsFor } from './words.js';

const purchase = { key: 'k', name: 'tux', quantity: 3 };
const sending: PurchaseState = { kind: 'sending', purchase, attempt: 1, mayBePlaced: false };

describe('the confirmation of an order', () => {
  it.each([
    [1_077.9, 'Order 7 is placed: 3 × tux for $1,077.90.'],
    [0, 'Order 7 is placed: 3 × tux for $0.00.'],
    [undefined, 'Order 7 is placed: 3 × tux.'],
  ])('with the cost %s reads "%s"', (cost, text) => {
    const placed = nextPurchase(sending, { kind: 'answered', answer: { kind: 'placed', orderNumber: 7, cost } });

    expect(wordsFor(placed)?.text).toBe(text);
  });
});
