import type { OrderAttempt, Retryable } from './attempt-outcome.js';

export interface RetryPolicy {
  /** The maximum number of retries after the first attempt. */
  readonly retriesMax: number;
  /** The delay before each retry, in ms. */
  readonly retryDelayMs: number;
}

/** Three retries, two seconds apart, each with the idempotency key of the first attempt. */
export const retryPolicyDefault: RetryPolicy = { retriesMax: 3, retryDelayMs: 2_000 };

/** The outcome of an order after all its attempts. */
export type OrderConclusion =
  | Exclude<OrderAttempt, Retryable>
  /** Every attempt failed, and it is certain that nothing was placed. */
  | { readonly kind: 'failed'; readonly detail: string }
  /**
   * Every attempt failed, but one may have placed the order. Only a retry with the same key can determine whether it
   * did.
   */
  | { readonly kind: 'unresolved'; readonly detail: string };

/**
 * Decides whether to retry after an attempt. `mayBePlaced` is whether an earlier attempt with this key may have placed
 * the order.
 */
export function decideAfterAttempt(
  attempt: OrderAttempt,
  history: { retries: number; mayBePlaced: boolean },
  policy: RetryPolicy & { readonly idempotencyKeys?: boolean },
):
  | { readonly kind: 'retry'; readonly afterMs: number; readonly mayBePlaced: boolean }
  | { readonly kind: 'done'; readonly outcome: OrderConclusion } {
  if (attempt.kind !== 'retryable') return { kind: 'done', outcome: attempt };
  // A definite failure now does not rule out that an earlier, interrupted attempt placed the order.
  const mayBePlaced = history.mayBePlaced || !attempt.definite;
  // Do not retry without idempotency keys, because the shop would treat the retry as a second order.
  if (mayBePlaced && policy.idempotencyKeys === false)
    return { kind: 'done', outcome: { kind: 'unresolved', detail: attempt.detail } };
  if (history.retries < policy.retriesMax) return { kind: 'retry', afterMs: policy.retryDelayMs, mayBePlaced };
  return { kind: 'done', outcome: { kind: mayBePlaced ? 'unresolved' : 'failed', detail: attempt.detail } };
}
