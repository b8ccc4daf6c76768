import { toDecimal } from '@toystore/contracts';

/** A report with the ISO 4217 currency code of its prices, if the currency is known. */
export type Priced<Report> = Report & { readonly currency?: string | undefined };

/** Formats a price for the terminal: `25.99 EUR`, or `25.99` if the currency is unknown. */
export function priceText(cents: number, currency: string | undefined): string {
  const amount = toDecimal(cents).toFixed(2);
  return currency ? `${amount} ${currency}` : amount;
}
