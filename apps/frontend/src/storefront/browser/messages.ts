import type { OrderContent } from '@toystore/contracts';
import type { Purchase } from './purchase.js';

export interface Notice {
  readonly tone: 'plain' | 'good' | 'warn' | 'bad';
  readonly text: string;
}

export function showNotice(box: HTMLElement, notice: Notice | undefined): void {
  box.dataset['tone'] = notice?.tone ?? 'plain';
  box.textContent = notice?.text ?? '';
}

export const timeFormat: Intl.DateTimeFormat = new Intl.DateTimeFormat('en-US', {
  dateStyle: 'medium',
  timeStyle: 'short',
});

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
 * currency, so a price in yen can have a fraction. Without a currency, the amount has no sign.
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
