/** Currency signs and abbreviations other than ISO 4217 codes. */
const signs = /^(?:\p{Sc}|[A-Z]{1,2}\$|kr\.?|zł|Kč|Ft|Fr\.?|lei|лв\.?|руб\.?|円|元|euros?)$/iu;
const codes: ReadonlySet<string> = new Set(Intl.supportedValuesOf('currency'));
const withUnit = /^([^\d\s.,'-]+\.?)?\s*([\d].*?)\s*([^\d\s.,'’]+\.?)?$/u;
/** Matches the dash that replaces the decimals in a whole amount, as in `25,-` or `25.–`. */
const noDecimals = /[.,][-–—]+$/u;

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
  if (cell.length > cellLengthMax) return undefined;
  const match = withUnit.exec(cell.normalize('NFKC').replace(noDecimals, ''));
  if (match === null) return undefined;
  const [, before, amount = '', behind] = match;
  if (before !== undefined && behind !== undefined) return undefined;
  const currency = before ?? behind;
  return currency === undefined || isCurrency(currency) ? { amount, currency } : undefined;
}

function isCurrency(text: string): boolean {
  return signs.test(text) || codes.has(text.toUpperCase());
}

/** The signs that stand for exactly one currency. `$`, `¥` and `kr` do not. */
const codeOfSign: ReadonlyMap<string, string> = new Map(
  '€=EUR euro=EUR euros=EUR £=GBP 円=JPY zł=PLN zl=PLN kč=CZK ft=HUF lei=RON ₹=INR ₩=KRW ₺=TRY ₴=UAH ₪=ILS ₽=RUB us$=USD r$=BRL a$=AUD au$=AUD ca$=CAD nz$=NZD hk$=HKD'
    .split(' ')
    .map((pair) => pair.split('=') as [string, string]),
);

/** Returns the ISO 4217 code for text such as `€` or `EUR`, or undefined for an ambiguous sign such as `$`. */
export function currencyCodeOf(text: string): string | undefined {
  return codes.has(text.toUpperCase()) ? text.toUpperCase() : codeOfSign.get(text.toLowerCase());
}

const headerUnit = /(?: in | en | ?[([]| )([^ ()[\]]{1,4})[)\]]?$/;

/** Returns the currency at the end of a normalized header such as `price (eur)` or `preis in €`. */
export function currencyInHeader(word: string): string | undefined {
  const unit = headerUnit.exec(word)?.[1];
  if (unit === undefined || !(isCurrency(unit) || codeOfSign.has(unit))) return undefined;
  // Ignore currency codes that are also common words: in "Price [Top]", "Top" names a shop, not the Tongan currency.
  return /^(?:all|top|cup|try|pen|mad|bob|gel|sos)$/.test(unit) ? undefined : unit;
}

export function withoutCurrency(word: string): string {
  return currencyInHeader(word) === undefined ? word : word.replace(headerUnit, '');
}

const localSigns = new Map<string, string | undefined>();

/** Compares two currencies, each an ISO code or an ambiguous sign. `$` matches USD and CAD, but not EUR. */
export function isSameCurrency(a: string, b: string): boolean {
  return a === b || localSignOf(a) === b || localSignOf(b) === a;
}

function localSignOf(currency: string): string | undefined {
  if (codes.has(currency) && !localSigns.has(currency)) {
    const format = new Intl.NumberFormat('en', { style: 'currency', currency, currencyDisplay: 'narrowSymbol' });
    localSigns.set(currency, format.formatToParts(1).find(({ type }) => type === 'currency')?.value);
  }
  return localSigns.get(currency);
}
