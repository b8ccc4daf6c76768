import type { OrderContent } from '@toystore/contracts';
import type { NotPlacedReason, Purchase, PurchaseState } from './purchase.js';

export interface Notice {
  readonly tone: 'plain' | 'good' | 'warn' | 'bad';
  readonly text: string;
  /** The label of the button that retries the purchase with the same idempotency key. */
  readonly again?: string;
  readonly isDismissible?: boolean;
}

const notPlacedMessages: Readonly<Record<NotPlacedReason, string>> = {
  no_leader: 'The store cannot take orders right now.',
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
            text: `We could not confirm whether your order of ${describeAmount(state.purchase)} was placed. Checking again is safe: it is placed at most once.`,
            again: 'Check again, and place it if missing',
            isDismissible: true,
          }
        : {
            tone: 'warn',
            text: `The store could not take the order, so nothing was placed.${state.purchase.note === undefined ? '' : ' You can try again without the note.'}`,
            again: 'Try again to place it',
            isDismissible: true,
          };
    case 'placed':
      return {
        tone: 'good',
        text: `Order ${state.orderNumber} is placed: ${describeOrder(state.purchase, state.cost)}.`,
      };
    case 'refused':
      return { tone: 'bad', text: rejection(state), isDismissible: true };
  }
}

function rejection(state: Extract<PurchaseState, { kind: 'refused' }>): string {
  switch (state.reason) {
    case 'insufficient_stock':
      return `Not enough in stock for ${state.purchase.quantity}. Nothing was ordered.`;
    case 'unknown_product':
      return 'The store no longer has this toy. Nothing was ordered.';
    case 'price_too_high':
      return `The price ${state.offer ? `is now ${formatPrice(state.offer.price, state.offer.currency)} each` : 'has changed'}. Nothing was ordered. Press Buy to order at the new price.`;
    case 'invalid':
    case 'other':
      return `The order was rejected: ${state.detail}`;
  }
}

function describeAmount({ quantity, offer }: Purchase): string {
  return offer ? `${quantity} at ${formatPrice(offer.price, offer.currency)}` : String(quantity);
}

/** `cost` is undefined for an order whose cost the store did not record. The currency is by default the purchase's own. */
export function describeOrder(
  { name, quantity, note, offer }: OrderContent & Pick<Purchase, 'offer'>,
  cost: number | undefined,
  currency: string | undefined = offer?.currency,
): string {
  const item =
    cost === undefined ? `${quantity} × ${name}` : `${quantity} × ${name} for ${formatPrice(cost, currency)}`;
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
 * currency, so a price in yen can have a fraction. Without a currency, as on a receipt of release 0.10.0, the amount
 * has no sign.
 */
export function formatPrice(price: number, currency: string | undefined): string {
  if (currency === undefined) return price.toLocaleString('en-US', { minimumFractionDigits: 2 });
  const usual = priceFormat(currency);
  const isExact = Number.isInteger(price) || (usual.resolvedOptions().maximumFractionDigits ?? 0) >= 2;
  return (isExact ? usual : priceFormat(currency, 2)).format(price);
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
