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

describe('a purchase', () => {
  it('is sent immediately', () => {
    expect(after(buy)).toEqual({ kind: 'sending', purchase, attempt: 1, mayBePlaced: false });
  });

  it('keeps its key when the shopper presses Buy again before the response arrives', () => {
    const state = after(buy, { kind: 'buy', purchase: { name: 'fox', quantity: 1, key: 'k2' } });

    expect(state).toMatchObject({ kind: 'sending', purchase: { key: 'k1' } });
  });

  it('is retried under the same key after a response that nothing was placed', () => {
    const waiting = after(buy, responded(notPlaced));
    const sending = nextPurchase(waiting, { kind: 'retry_due' });

    expect(waiting).toMatchObject({ kind: 'waiting', retryAfterMs: 1000, mayBePlaced: false });
    expect(sending).toMatchObject({ kind: 'sending', attempt: 2, purchase: { key: 'k1' } });
  });

  it('stops retrying automatically and prompts the shopper, still under the same key', () => {
    let state = after(buy);
    for (let attempt = 1; attempt < attemptsMax; attempt++)
      state = [responded(notPlaced), { kind: 'retry_due' } as const].reduce(nextPurchase, state);
    state = nextPurchase(state, responded(notPlaced));

    expect(state).toEqual({ kind: 'unanswered', purchase, mayBePlaced: false });
    expect(nextPurchase(state, { kind: 'check_again' })).toMatchObject({ kind: 'sending', purchase: { key: 'k1' } });
  });

  it('stays in doubt when a later attempt reports that it placed nothing', () => {
    const state = after(buy, responded(unknown), { kind: 'check_again' }, responded(notPlaced));

    expect(state).toMatchObject({ kind: 'waiting', mayBePlaced: true });
    expect(noticeFor(state)?.text).toContain('may or may not be placed');
  });

  it('from an earlier page view can be checked but not discarded', () => {
    const state = after({ kind: 'restored', purchase });

    expect(isOpen(state)).toBe(true);
    expect(noticeFor(state)?.again).toBe('Check again');
  });

  it('ends once it is placed or rejected', () => {
    const placed = after(buy, responded({ kind: 'placed', orderNumber: 7 }));
    const rejected = after(buy, responded({ kind: 'refused', reason: 'insufficient_stock', detail: '' }));

    expect(isOpen(placed)).toBe(false);
    expect(noticeFor(placed)).toEqual({ tone: 'good', text: 'Order 7 is placed: 3 × fox.' });
    expect(noticeFor(rejected)).toEqual({ tone: 'bad', text: 'Not enough in stock for 3. Nothing was ordered.' });
    expect(nextPurchase(placed, { kind: 'buy', purchase: { ...purchase, key: 'k2' } })).toMatchObject({
      kind: 'sending',
      purchase: { key: 'k2' },
    });
  });

  it('ignores stale responses and timers', () => {
    const placed = after(buy, responded({ kind: 'placed', orderNumber: 7 }));

    expect(nextPurchase(placed, responded(unknown))).toBe(placed);
    expect(nextPurchase(placed, { kind: 'retry_due' })).toBe(placed);
  });
});

describe('a purchase that the page has stopped retrying', () => {
  it.each([
    { mayBePlaced: false, key: 'other' },
    { mayBePlaced: true, key: 'first' },
  ])('is replaced by a new purchase unless it may have been placed: $mayBePlaced', ({ mayBePlaced, key }) => {
    const first = { name: 'tux', quantity: 1, key: 'first' };

    const next = nextPurchase(
      { kind: 'unanswered', purchase: first, mayBePlaced },
      { kind: 'buy', purchase: { ...first, key: 'other' } },
    );

    expect(next).toMatchObject({ purchase: { key } });
  });
});
