import { isCurrency, isCurrencyCode } from './currency-signs.js';

const withUnit = /^([^\d\s.,'-][^\d\s,'-]*)?\s*(\d.*?)\s*([^\d\s.,'’][^\d\s,'’]*)?$/u;
/** Matches the dash that replaces the decimals in a whole amount, as in `25,-`, `25.–` or `Rs. 250/-`. */
const noDecimals = /[.,/][-–—]+$/u;
/** Spreadsheets put these invisible characters around a sign in Hebrew or Arabic script. */
const directionMarks = /[\u061c\u200e\u200f]/g;
/** Amounts in rupees have groups of two digits above the thousands, as in `1,25,000`. */
const indianGroups = /^[1-9]\d?(?:,\d\d)+,\d{3}(?=\.|$)/;

/**
 * The maximum length of a price cell. Real prices are shorter, and the price regexes take quadratic time on long text.
 */
const cellLengthMax = 64;

export interface PriceCell {
  readonly amount: string;
  /** The currency as the list writes it: `€`, `EUR`, `kr`. */
  readonly currency: string | undefined;
}

/**
 * Splits a price into its amount and the currency before or after it. Returns undefined if the cell contains other
 * words.
 */
export function readPriceCell(cell: string): PriceCell | undefined {
  if (cell === '' || cell.length > cellLengthMax) return undefined;
  const match = withUnit.exec(cell.normalize('NFKC').replace(directionMarks, '').replace(noDecimals, ''));
  if (match === null) return undefined;
  const [, before, amount = '', behind] = match;
  const currency = before ?? behind;
  if (currency === undefined) return { amount, currency };
  // The rand's R precedes its amount. After a number, a single Latin letter is a unit.
  if (!isCurrency(currency) || (behind !== undefined && (before !== undefined || isLetter(behind)))) return undefined;
  return { amount: amount.replace(indianGroups, (digits) => digits.replaceAll(',', '')), currency };
}

function isLetter(text: string): boolean {
  return /^[a-z]$/i.test(text);
}

const headerUnit = /(?: in | en | ?[([]| )([^ ()[\]]{1,4})[)\]]?$/;
/** Currency codes that are also common words: in "Price [Top]", "Top" names a shop, not the Tongan currency. */
const commonWord = /^(?:all|top|cup|try|pen|mad|bob|gel|sos)$/;

/** Returns the currency at the end of a normalized header such as `price (eur)` or `preis in €`. */
function finalCurrency(word: string): string | undefined {
  const unit = headerUnit.exec(word)?.[1];
  return unit !== undefined && isCurrency(unit) && !isLetter(unit) && !commonWord.test(unit) ? unit : undefined;
}

export function withoutCurrency(word: string): string {
  return finalCurrency(word) === undefined ? word : word.replace(headerUnit, '');
}

/**
 * Returns the currency that a header names: at its end, or anywhere as a symbol or as a code in capitals, as in
 * `EUR price` or `Price (€, net)`.
 *
 * @param word the normalized form of `cell`
 */
export function currencyInHeader(cell: string, word: string): string | undefined {
  const isCode = (part: string): boolean => isCurrencyCode(part) && !/^(?:ALL|TOP|CUP|BOB|SOS)$/.test(part);
  const parts = cell.match(/(?<!\p{L})[A-Z]{1,3}\p{Sc}|\p{Sc}|\p{L}+/gu) ?? [];
  return finalCurrency(word) ?? parts.find((part) => isCode(part) || (/\p{Sc}/u.test(part) && isCurrency(part)));
}
