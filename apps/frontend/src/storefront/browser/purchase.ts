import type { OrderRequest } from '@toystore/contracts';

/** The price of one item. */
export interface Offer {
  readonly price: number;
  /** An ISO 4217 code. */
  readonly currency: string;
}

/** One purchase. It keeps the same idempotency key until its outcome is known. */
export interface Purchase extends OrderRequest {
  /** What the shopper saw when pressing Buy. It is missing if release 0.10.0 saved the purchase. */
  readonly offer?: Offer;
}

/** Validates a purchase that was read from the browser's storage. */
export function isPurchase(value: unknown): value is Purchase {
  const candidate = value as Partial<Purchase> | null | undefined;
  return (
    typeof candidate?.name === 'string' &&
    typeof candidate.key === 'string' &&
    Number.isSafeInteger(candidate.quantity) &&
    (candidate.note === undefined || typeof candidate.note === 'string') &&
    (candidate.offer === undefined || isOffer(candidate.offer))
  );
}

function isOffer(candidate: Partial<Offer> | null): boolean {
  return Number.isFinite(candidate?.price) && /^[A-Z]{3}$/.test(String(candidate?.currency));
}

interface Rejection {
  readonly kind: 'refused';
  readonly reason: RejectionReason;
  readonly detail: string;
  /** The store's price, if it was too high. */
  readonly offer?: Offer | undefined;
}

export type PurchaseResult =
  | {
      readonly kind: 'placed';
      readonly orderNumber: number;
      readonly cost?: number | undefined;
      readonly time?: string | undefined;
    }
  | Rejection
  /** This attempt placed nothing. The order may be retried after `retryAfterMs`. */
  | { readonly kind: 'not_placed'; readonly why: NotPlacedReason; readonly retryAfterMs: number }
  /** The order may have been placed: no response arrived, or the response reports an unknown outcome. */
  | { readonly kind: 'unknown' };

/** The temporary reasons for which the store does not accept an order. */
export type NotPlacedReason = 'no_leader' | 'overloaded' | 'unavailable';

export type RejectionReason = 'insufficient_stock' | 'unknown_product' | 'price_too_high' | 'invalid' | 'other';

export type PurchaseState =
  | { readonly kind: 'idle' }
  | { readonly kind: 'sending'; readonly purchase: Purchase; readonly attempt: number; readonly mayBePlaced: boolean }
  | {
      readonly kind: 'waiting';
      readonly purchase: Purchase;
      readonly attempt: number;
      readonly mayBePlaced: boolean;
      readonly why: NotPlacedReason;
      readonly retryAfterMs: number;
    }
  | { readonly kind: 'unanswered'; readonly purchase: Purchase; readonly mayBePlaced: boolean }
  | {
      readonly kind: 'placed';
      readonly purchase: Purchase;
      readonly orderNumber: number;
      readonly cost?: number | undefined;
      readonly time?: string | undefined;
    }
  | (Rejection & { readonly purchase: Purchase });

export type PurchaseEvent =
  | { readonly kind: 'buy'; readonly purchase: Purchase }
  /** A purchase from another tab or an earlier page load whose outcome is still unknown. */
  | { readonly kind: 'restored'; readonly purchase: Purchase }
  | { readonly kind: 'responded'; readonly result: PurchaseResult }
  | { readonly kind: 'retry_due' }
  | { readonly kind: 'check_again' }
  | { readonly kind: 'dismissed' };

/** The number of attempts that the page makes automatically before it leaves the retry to the shopper. */
export const attemptsMax = 5;

export const idle: PurchaseState = { kind: 'idle' };

/**
 * The state machine of a purchase. On entering `sending`, the caller must send the order. On entering `waiting`, it
 * must raise `retry_due` after `retryAfterMs`. Every attempt has the same idempotency key, so the order is placed at
 * most once however often it is sent.
 */
export function nextPurchase(state: PurchaseState, event: PurchaseEvent): PurchaseState {
  switch (event.kind) {
    case 'buy':
      return !mayBuy(state) ? state : { kind: 'sending', purchase: event.purchase, attempt: 1, mayBePlaced: false };
    case 'restored':
      return mayBuy(state) ? { kind: 'unanswered', purchase: event.purchase, mayBePlaced: true } : state;
    case 'responded':
      return state.kind === 'sending' ? afterResult(state, event.result) : state;
    case 'retry_due':
      return state.kind === 'waiting'
        ? { kind: 'sending', purchase: state.purchase, attempt: state.attempt + 1, mayBePlaced: state.mayBePlaced }
        : state;
    case 'check_again':
      return state.kind === 'unanswered'
        ? { kind: 'sending', purchase: state.purchase, attempt: 1, mayBePlaced: state.mayBePlaced }
        : state;
    case 'dismissed':
      return state.kind === 'sending' ? state : idle;
  }
}

/** Whether the purchase has no final outcome yet, in which case its idempotency key must be kept. */
export function isOpen(
  state: PurchaseState,
): state is Extract<PurchaseState, { kind: 'sending' | 'waiting' | 'unanswered' }> {
  return state.kind === 'sending' || state.kind === 'waiting' || state.kind === 'unanswered';
}

/**
 * Whether a new purchase of the toy may start. Only one runs at a time, because a new one would replace the idempotency
 * key of an order that may have been placed.
 */
export function mayBuy(state: PurchaseState): boolean {
  return state.kind === 'unanswered' ? !state.mayBePlaced : !isOpen(state);
}

function afterResult(state: Extract<PurchaseState, { kind: 'sending' }>, result: PurchaseResult): PurchaseState {
  const { purchase, attempt } = state;
  switch (result.kind) {
    case 'placed':
      return { kind: 'placed', purchase, orderNumber: result.orderNumber, cost: result.cost, time: result.time };
    case 'refused':
      // These rejections come before the lookup of the key, so they say nothing about an earlier attempt.
      return state.mayBePlaced && (result.reason === 'invalid' || result.reason === 'other')
        ? { kind: 'unanswered', purchase, mayBePlaced: true }
        : { ...result, purchase };
    case 'not_placed':
      return attempt < attemptsMax
        ? {
            kind: 'waiting',
            purchase,
            attempt,
            mayBePlaced: state.mayBePlaced,
            why: result.why,
            retryAfterMs: result.retryAfterMs,
          }
        : { kind: 'unanswered', purchase, mayBePlaced: state.mayBePlaced };
    case 'unknown':
      return { kind: 'unanswered', purchase, mayBePlaced: true };
  }
}
