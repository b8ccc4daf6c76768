import { type OrderOutcome, type PlaceOrderResult, unreachable } from '@toystore/contracts';

/**
 * The decision after one attempt. `final` carries the outcome to return to the shopper. `again` means that the order
 * should be retried under the same key, and its `placedNothing` is true if this attempt certainly had no effect.
 */
export type AttemptVerdict =
  | { readonly kind: 'final'; readonly outcome: OrderOutcome }
  | { readonly kind: 'again'; readonly placedNothing: boolean };

/**
 * Decides whether a replica's response is final, or whether the order must be retried.
 *
 * `inDoubt` is true if an earlier attempt under this key may have had an effect. In that case, a response that only
 * means "this attempt did nothing" must not reach the shopper as "nothing was placed". For example:
 *
 * 1. Replica A makes the sale and crashes before it responds.
 * 2. Replica B, the new leader, rejects the retry because it is overloaded.
 * 3. B records A's sale, so the order is placed after all.
 *
 * A response about the order itself, such as "placed" or "insufficient stock", is stored in the log under the key and
 * is always final.
 */
export function judgeResponse(response: PlaceOrderResult, inDoubt: boolean): AttemptVerdict {
  switch (response.kind) {
    case 'placed':
    case 'unknown_product':
    case 'insufficient_stock':
    case 'price_too_high':
    case 'invalid':
    case 'key_reused':
      return { kind: 'final', outcome: response };
    case 'overloaded':
    case 'unavailable':
      return inDoubt ? { kind: 'again', placedNothing: true } : { kind: 'final', outcome: response };
    case 'not_leader':
    case 'no_leader':
      return { kind: 'again', placedNothing: true };
    case 'outcome_unknown':
      return { kind: 'again', placedNothing: false };
    default:
      return unreachable(response);
  }
}
