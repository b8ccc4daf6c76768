import { describe, expect, it } from '@jest/globals';
import type { OrderAttempt } from './attempt-outcome.js';
import { decideAfterAttempt, retryPolicyDefault } from './retry-policy.js';

const unavailable: OrderAttempt = { kind: 'retryable', definite: true, detail: 'no leader' };
const brokenConnection: OrderAttempt = { kind: 'retryable', definite: false, detail: 'connection reset' };
const fresh = { retries: 0, mayBePlaced: false };
const spent = { retries: 3, mayBePlaced: false };

describe('decideAfterAttempt (the client’s retry policy for orders)', () => {
  it.each<[string, OrderAttempt]>([
    ['placed', { kind: 'placed', orderNumber: 7 }],
    ['refused', { kind: 'refused', reason: 'insufficient_stock', detail: 'only 1 left' }],
    ['wrong', { kind: 'wrong', detail: 'status 400' }],
  ])('does not retry an order that was placed, was rejected or got an invalid response (result "%s")', (_, attempt) => {
    expect(decideAfterAttempt(attempt, fresh, retryPolicyDefault)).toEqual({ kind: 'done', outcome: attempt });
  });

  it('retries after two seconds until three retries have been made', () => {
    for (const retries of [0, 1, 2]) {
      expect(decideAfterAttempt(unavailable, { retries, mayBePlaced: false }, retryPolicyDefault)).toEqual({
        kind: 'retry',
        afterMs: 2000,
        mayBePlaced: false,
      });
    }
  });

  it('reports the order as failed when the retries are used up and no attempt can have placed it', () => {
    expect(decideAfterAttempt(unavailable, spent, retryPolicyDefault)).toEqual({
      kind: 'done',
      outcome: { kind: 'failed', detail: 'no leader' },
    });
  });

  it('reports the order as unresolved when the connection broke during the last retry', () => {
    expect(decideAfterAttempt(brokenConnection, spent, retryPolicyDefault)).toMatchObject({
      outcome: { kind: 'unresolved' },
    });
  });

  it('reports the order as unresolved when an earlier attempt may have placed it and later ones did not', () => {
    const next = decideAfterAttempt(brokenConnection, fresh, retryPolicyDefault);

    expect(next).toMatchObject({ kind: 'retry', mayBePlaced: true });
    expect(decideAfterAttempt(unavailable, { retries: 3, mayBePlaced: true }, retryPolicyDefault)).toMatchObject({
      outcome: { kind: 'unresolved' },
    });
  });
});
