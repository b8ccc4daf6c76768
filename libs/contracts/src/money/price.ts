/** Thirteen digits hold the cost of the largest order, and are exact in cents. */
export const decimalAmount = /^(0|[1-9][0-9]{0,12})(?:\.([0-9]{1,2}))?$/;

/** The maximum price in cents. The sum of 100,000 such prices is still a safe integer. */
export const priceCentsMax = 9_999_999_999;

/**
 * Converts cents to the decimal amount that the public API uses: `2599` → `25.99`. The result is exact in JSON, because
 * the double nearest to a number with two decimals prints as that number.
 */
export function toDecimal(cents: number): number {
  return cents / 100;
}

/** Reads an amount such as `25.99`, `25.9` or `25` as cents; `undefined` for anything else (signs, exponents, spaces). */
export function parseAmountCents(raw: string): number | undefined {
  const match = decimalAmount.exec(raw);
  return match === null ? undefined : Number(match[1]) * 100 + Number((match[2] ?? '').padEnd(2, '0'));
}

/** Reads a price such as `25.99`, `25.9` or `25` as cents; `undefined` for anything else (signs, exponents, spaces). */
export function parsePriceCents(raw: string): number | undefined {
  const cents = parseAmountCents(raw);
  return cents !== undefined && cents <= priceCentsMax ? cents : undefined;
}

/**
 * Converts a decimal price from a JSON number to cents. Returns `undefined` if the price is negative, too large, or has
 * more than two decimals.
 */
export function toCents(price: number): number | undefined {
  const cents = Math.round(price * 100);
  return Number.isSafeInteger(cents) && cents >= 0 && cents / 100 === price ? cents : undefined;
}
