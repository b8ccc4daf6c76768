import { describe, expect, it } from '@jest/globals';
import { type PlaceOrderRefusal, writeRefusal } from '@toystore/contracts';
import { ProblemError } from './problem-error.js';

describe('the HTTP error response for a rejected order', () => {
  it.each<[PlaceOrderRefusal, number, number | undefined]>([
    [{ kind: 'unknown_product', detail: 'd' }, 404, undefined],
    [{ kind: 'insufficient_stock', detail: 'd' }, 400, undefined],
    [{ kind: 'invalid', detail: 'd', errors: [] }, 400, undefined],
    [{ kind: 'key_reused', detail: 'd' }, 422, undefined],
    [{ kind: 'overloaded', detail: 'd', retryAfterMs: 2500 }, 429, 2500],
    [{ kind: 'no_leader', detail: 'd', retryAfterMs: undefined }, 503, 1000],
    [{ kind: 'outcome_unknown', detail: 'd' }, 504, undefined],
  ])(
    'has the status and retry delay that belong to the reason for the rejection (%j: status %i, delay %s ms)',
    (rejection, status, retryAfterMs) => {
      const problem = ProblemError.of(writeRefusal(rejection), { headers: { 'idempotency-key': 'k' } });

      expect(problem.status).toBe(status);
      expect(problem.message).toBe('d');
      expect(problem.extra.retryAfterMs).toBe(retryAfterMs);
      expect(problem.extra.headers).toEqual({ 'idempotency-key': 'k' });
    },
  );
});
