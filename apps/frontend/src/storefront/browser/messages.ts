import type { OrderContent } from '@toystore/contracts';
import type { NotPlacedReason, PurchaseState } from './purchase.js';

export interface Notice {
  readonly tone: 'plain' | 'good' | 'warn' | 'bad';
  readonly text: string;
  /** The label of the button that retries the purchase with the same idempotency key. */
  readonly again?: string;
}

const notPlacedMessages: Readonly<Record<NotPlacedReason, string>> = {
  no_leader: 'The store has no leader right now.',
  overloaded: 'The store is too busy right now.',
  unavailable: 'The store cannot take orders right now.',
};

/** Returns the notice that the page shows for a purchase, or undefined if there is no purchase. */
export function noticeFor(state: PurchaseState): Notice | undefined {
  switch (state.kind) {
    case 'idle':
      return undefined;
    case 'sending':
      return state.attempt === 1 && !state.mayBePlaced
        ? { tone: 'plain', text: 'Placing your order…' }
        : { tone: 'warn', text: `Sending the same order again (attempt ${state.attempt})…` };
    case 'waiting':
      return {
        tone: 'warn',
        text: `${notPlacedMessages[state.why]} ${state.mayBePlaced ? 'Your order may or may not be placed' : 'Nothing was placed yet'}; trying the same order again in ${seconds(state.retryAfterMs)}.`,
      };
    case 'unanswered':
      return state.mayBePlaced
        ? {
            tone: 'warn',
            text: `We could not confirm whether your order of ${state.purchase.quantity} was placed. Checking again is safe: it is placed at most once.`,
            again: 'Check again',
          }
        : {
            tone: 'warn',
            text: `The store could not take the order, so nothing was placed.${state.purchase.note === undefined ? '' : ' You can try again without the note.'}`,
            again: 'Try again',
          };
    case 'placed':
      return {
        tone: 'good',
        text: `Order ${state.orderNumber} is placed: ${describeOrder(state.purchase, state.cost)}.`,
      };
    case 'refused':
      return { tone: 'bad', text: rejection(state) };
  }
}

function rejection(state: Extract<PurchaseState, { kind: 'refused' }>): string {
  switch (state.reason) {
    case 'insufficient_stock':
      return `Not enough in stock for ${state.purchase.quantity}. Nothing was ordered.`;
    case 'unknown_product':
      return 'The store no longer has this toy. Nothing was ordered.';
    case 'invalid':
    case 'other':
      return `The order was rejected: ${state.detail}`;
  }
}

/** `cost` is undefined for an order whose cost the store did not record. */
export function describeOrder({ name, quantity, note }: OrderContent, cost: number | undefined): string {
  const item = cost === undefined ? `${quantity} × ${name}` : `${quantity} × ${name} for ${formatPrice(cost)}`;
  return note === undefined ? item : `${item}, “${note}”`;
}

export function describeStock(quantity: number): { readonly level: 'none' | 'few' | 'plenty'; readonly text: string } {
  if (quantity <= 0) return { level: 'none', text: 'Out of stock' };
  if (quantity <= 10) return { level: 'few', text: `Only ${quantity} left` };
  return { level: 'plenty', text: `${quantity} in stock` };
}

/** Cached, because creating an `Intl.NumberFormat` is slow and a page can have thousands of prices. */
const priceFormats = new Map<string, Intl.NumberFormat>();

/**
 * Formats an amount with the usual decimals of its currency, but never rounds it. The store keeps hundredths in every
 * currency, so a price in yen can have a fraction.
 */
export function formatPrice(price: number, currency: string = pageCurrency()): string {
  const usual = priceFormat(currency);
  const isExact = Number.isInteger(price) || (usual.resolvedOptions().maximumFractionDigits ?? 0) >= 2;
  return (isExact ? usual : priceFormat(currency, 2)).format(price);
}

function pageCurrency(): string {
  return globalThis.document?.documentElement.dataset['currency'] ?? 'USD';
}

function priceFormat(currency: string, minimumFractionDigits?: number): Intl.NumberFormat {
  const key = `${currency} ${minimumFractionDigits}`;
  const format =
    priceFormats.get(key) ?? new Intl.NumberFormat('en-US', { style: 'currency', currency, minimumFractionDigits });
  priceFormats.set(key, format);
  return format;
}

function seconds(ms: number): string {
  const whole = Math.max(1, Math.ceil(ms / 1000));
  return whole === 1 ? '1 second' : `${whole} seconds`;
}
