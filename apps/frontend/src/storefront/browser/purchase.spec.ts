import { describe, expect, it } from '@jest/globals';
import {
  attemptsMax,
  idle,
  isOpen,
  nextPurchase,
  type PurchaseResult,
  type PurchaseEvent,
  type PurchaseState,
} from './purchase.js';
import { noticeFor } from './messages.js';

const purchase = { name: 'fox', quantity: 3, key: 'k1' };
const buy: PurchaseEvent = { kind: 'buy', purchase };
const notPlaced: PurchaseResult = { kind: 'not_placed', why: 'no_leader', retryAfterMs: 1000 };
const unknown: PurchaseResult = { kind: 'unknown' };

function after(...events: PurchaseEvent[]): PurchaseState {
  return events.reduce(nextPurchase, idle);
}

function responded(result: PurchaseResult): PurchaseEvent {
  return { kind: 'responded', result };
}

describe('a purchase in the storefront (nextPurchase)', () => {
  it('enters the sending state as soon as the shopper presses Buy', () => {
    expect(after(buy)).toEqual({ kind: 'sending', purchase, attempt: 1, mayBePlaced: false });
  });

  it('keeps its idempotency key when the shopper presses Buy again before the response arrives', () => {
    const state = after(buy, { kind: 'buy', purchase: { name: 'fox', quantity: 1, key: 'k2' } });

    expect(state).toMatchObject({ kind: 'sending', purchase: { key: 'k1' } });
  });

  it('is retried with the same idempotency key after a response that the order was not placed', () => {
    const waiting = after(buy, responded(notPlaced));
    const sending = nextPurchase(waiting, { kind: 'retry_due' });

    expect(waiting).toMatchObject({ kind: 'waiting', retryAfterMs: 1000, mayBePlaced: false });
    expect(sending).toMatchObject({ kind: 'sending', attempt: 2, purchase: { key: 'k1' } });
  });

  it('is no longer retried automatically after the last attempt, and a manual retry uses the same key', () => {
    let state = after(buy);
    for (let attempt = 1; attempt < attemptsMax; attempt++)
      state = [responded(notPlaced), { kind: 'retry_due' } as const].reduce(nextPurchase, state);
    state = nextPurchase(state, responded(notPlaced));

    expect(state).toEqual({ kind: 'unanswered', purchase, mayBePlaced: false });
    expect(nextPurchase(state, { kind: 'check_again' })).toMatchObject({ kind: 'sending', purchase: { key: 'k1' } });
  });

  it('is still shown as possibly placed when an attempt with an unknown outcome is followed by a failed one', () => {
    const state = after(buy, responded(unknown), { kind: 'check_again' }, responded(notPlaced));

    expect(state).toMatchObject({ kind: 'waiting', mayBePlaced: true });
    expect(noticeFor(state)?.text).toContain('may or may not be placed');
  });

  it('stays open and offers "Check again" when it is restored unfinished after a page reload', () => {
    const state = after({ kind: 'restored', purchase });

    expect(isOpen(state)).toBe(true);
    expect(noticeFor(state)?.again).toBe('Check again, and place it if missing');
  });

  it('is closed with a notice once the order is placed or rejected', () => {
    const placed = after(buy, responded({ kind: 'placed', orderNumber: 7 }));
    const rejected = after(buy, responded({ kind: 'refused', reason: 'insufficient_stock', detail: '' }));

    expect(isOpen(placed)).toBe(false);
    expect(noticeFor(placed)).toEqual({ tone: 'good', text: 'Order 7 is placed: 3 × fox.' });
    expect(noticeFor(rejected)).toEqual({
      tone: 'bad',
      text: 'Not enough in stock for 3. Nothing was ordered.',
      isDismissible: true,
    });
    expect(nextPurchase(placed, { kind: 'buy', purchase: { ...purchase, key: 'k2' } })).toMatchObject({
      kind: 'sending',
      purchase: { key: 'k2' },
    });
  });

  it('ignores late responses and retry timers after the order is placed', () => {
    const placed = after(buy, responded({ kind: 'placed', orderNumber: 7 }));

    expect(nextPurchase(placed, responded(unknown))).toBe(placed);
    expect(nextPurchase(placed, { kind: 'retry_due' })).toBe(placed);
  });
});

describe('a purchase that the page has stopped retrying', () => {
  it.each([
    { mayBePlaced: false, key: 'other' },
    { mayBePlaced: true, key: 'first' },
  ])(
    'is replaced by a new purchase when the shopper presses Buy, unless its order may already have been placed (mayBePlaced: $mayBePlaced)',
    ({ mayBePlaced, key }) => {
      const first = { name: 'tux', quantity: 1, key: 'first' };

      const next = nextPurchase(
        { kind: 'unanswered', purchase: first, mayBePlaced },
        { kind: 'buy', purchase: { ...first, key: 'other' } },
      );

      expect(next).toMatchObject({ purchase: { key } });
    },
  );
});
