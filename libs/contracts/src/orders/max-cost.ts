import { decimalAmount, parseAmountCents } from '../money/price.js';
import { headerNames } from '../routes.js';

/** The syntax of the `Max-Cost` header, as a schema for the API docs. */
export const maxCostSchema = { type: 'string', pattern: decimalAmount.source } as const;

export type ParsedMaxCost =
  { readonly ok: true; readonly cents: number | undefined } | { readonly ok: false; readonly detail: string };

/** Parses an optional `Max-Cost` header. One that was sent twice arrives joined with a comma, and is invalid. */
export function parseMaxCost(header: string | undefined): ParsedMaxCost {
  const cents = header === undefined ? undefined : parseAmountCents(header);
  if (header === undefined || cents !== undefined) return { ok: true, cents };
  const detail =
    'Max-Cost must be sent once, as an amount such as 140.97, with at most 13 digits before the point and two after it. This request placed nothing.';
  return { ok: false, detail };
}

/** @param maxCost - A decimal amount. Rounding it to the cent removes the error of a product such as `3 * 0.35`. */
export function writeMaxCost(maxCost: number | undefined): Record<string, string> {
  return maxCost === undefined ? {} : { [headerNames.maxCost]: maxCost.toFixed(2) };
}
