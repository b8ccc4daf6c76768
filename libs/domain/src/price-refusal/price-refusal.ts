import type { KeyedOrder } from '@toystore/contracts';

/*
 * An order that is refused for its price enters both logs as a placeholder: an order under the same idempotency key,
 * for a name that no toy can have. Every release rejects it as an unknown product, and stores that outcome under the
 * sale's number and under the key. A refusal is therefore final, and needs no new log version.
 *
 * The order log retains only the fingerprint of a rejected order, so the placeholder's fingerprint has the price.
 * Stored logs contain this format, so it never changes.
 */

/** No product name contains a line break. */
const placeholderName = '\nprice too high';

/** A placeholder keeps this many of the fingerprint's 16 hexadecimal digits. The other nine can hold any price. */
const keptDigits = 7;
const priceDigits = 9;

/** Returns the order that the logs store in place of one that does not accept the unit price `priceCents`. */
export function placeholderFor({ key, fingerprint, quantity }: KeyedOrder, priceCents: number): KeyedOrder {
  const price = priceCents.toString(16).padStart(priceDigits, '0');
  return { key, fingerprint: fingerprint.slice(0, keptDigits) + price, name: placeholderName, quantity };
}

export function isPlaceholder({ name }: Pick<KeyedOrder, 'name'>): boolean {
  return name === placeholderName;
}

/** Returns the unit price in cents that the fingerprint of a placeholder contains. */
export function refusedPriceIn(placeholder: Pick<KeyedOrder, 'fingerprint'>): number {
  return Number.parseInt(placeholder.fingerprint.slice(keptDigits), 16);
}

/** Whether a placeholder stands for the order with this fingerprint. Another order matches with a chance of 2^-28. */
export function standsFor(placeholder: Pick<KeyedOrder, 'fingerprint'>, fingerprint: string): boolean {
  return fingerprint.startsWith(placeholder.fingerprint.slice(0, keptDigits));
}

/** Returns the refused unit price if a stored rejection is that of the placeholder for the order with `fingerprint`. */
export function refusedPriceFor(
  rejected: { readonly fingerprint: string; readonly reason: string },
  fingerprint: string,
): number | undefined {
  return rejected.reason === 'unknown_product' && standsFor(rejected, fingerprint)
    ? refusedPriceIn(rejected)
    : undefined;
}
