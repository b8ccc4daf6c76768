const codes: ReadonlySet<string> = new Set(Intl.supportedValuesOf('currency'));

/**
 * The signs that identify one currency. `Intl` lacks many of them, and has others that are also units, such as `L`. A
 * final dot is optional.
 */
const ownSigns = `
  AED د.إ. | AFN ؋ | AMD ֏ | ARS AR$ | AUD A$ AU$ | AZN ₼ | BDT ৳ Tk. | BGN лв. | BRL R$ | BZD BZ$ | CAD CA$ Can$
  CHF SFr. | CLP CLP$ | CNY CN¥ RMB | COP COL$ | CRC ₡ | CZK Kč Kc | DKK Dkr. | DOP RD$ | EGP E£ LE L.E. ج.م.
  EUR € euro euros | FJD FJ$ | GEL ₾ | GHS ₵ GH₵ | HKD HK$ | HUF Ft | IDR Rp. | ILS ₪ NIS ש"ח ש״ח | INR ₹ | JMD J$
  JPY 円 JP¥ | KES KSh. | KHR ៛ | KRW ₩ 원 | KZT ₸ тг. | LAK ₭ | MNT ₮ | MXN MX$ Mex$ | MYR RM | NAD N$ | NGN ₦
  NOK Nkr. | NZD NZ$ | PEN S/. | PHP ₱ | PLN zł zl | PYG ₲ | QAR ر.ق. | RON lei | RSD дин. din. | RUB ₽ | SAR ر.س.
  SEK Skr. | SGD S$ SG$ | THB ฿ บาท | TRY ₺ TL | TTD TT$ | TWD NT$ NTD | UAH ₴ грн. | USD US$ U$S | UYU $U
  VND ₫ đ VNĐ | XCD EC$ | ZAR R`;

/** The signs of several currencies, with the currencies for which `Intl` has another sign. */
const sharedSigns = `
  AED Dh Dhs. | BOB Bs. | BYN руб. р. | CAD C$ | CHF Fr. | CNY 元 | DKK kr. | EGP £ | INR Rs. | IRR ریال
  LBP £ | MAD Dh Dhs. | MOP $ 元 | RUB руб. р. | SAR SR ریال ريال | SCR SR Rs. | TWD 元 | VES Bs. | XAF CFA FCFA Fr.
  XOF CFA FCFA Fr.`;

/** The currencies that use the own sign of another one. */
const borrowedSigns = 'KPW ₩ | MDL lei | SVC ₡';

/** Returns each sign of a table in lower case, with its currency. */
function entriesOf(table: string): readonly (readonly [sign: string, code: string])[] {
  return table.split(/[|\n]/).flatMap((entry) => {
    const [code = '', ...signs] = entry.trim().split(' ');
    return signs.flatMap((sign) => [sign, withoutDot(sign)]).map((sign) => [sign.toLowerCase(), code] as const);
  });
}

function withoutDot(sign: string): string {
  return sign.replace(/\.$/, '');
}

const ownerOfSign: ReadonlyMap<string, string> = new Map(entriesOf(ownSigns));
const localSigns = entriesOf(`${sharedSigns} | ${borrowedSigns}`);
const knownSigns: ReadonlySet<string> = new Set([...ownerOfSign.keys(), ...localSigns.map(([sign]) => sign)]);

/** Whether the text is an ISO 4217 code, a currency sign or an abbreviation, in any letter case. */
export function isCurrency(text: string): boolean {
  return (
    knownSigns.has(text.toLowerCase()) || codes.has(text.toUpperCase()) || /^(?:\p{Sc}|[A-Z]{1,2}\$)$/iu.test(text)
  );
}

export function isCurrencyCode(text: string): boolean {
  return codes.has(text);
}

/**
 * Returns the ISO 4217 code for text such as `€` or `eur`. Any other text is returned as it is, such as the shared sign
 * `$`, or `lei` in a store that sells in Moldovan lei.
 */
export function currencyOf(text: string, storeCurrency: string | undefined): string {
  if (codes.has(text.toUpperCase())) return text.toUpperCase();
  const owner = ownerOfSign.get(text.toLowerCase());
  if (owner === undefined || owner === storeCurrency) return owner ?? text;
  return storeCurrency !== undefined && usesSign(storeCurrency, text) ? text : owner;
}

/** Compares two results of `currencyOf`. `$` matches USD and CAD, but not EUR. */
export function isSameCurrency(a: string, b: string): boolean {
  return a === b || withoutDot(a).toLowerCase() === withoutDot(b).toLowerCase() || usesSign(a, b) || usesSign(b, a);
}

const signsByCode = new Map<string, readonly string[]>();

function usesSign(currency: string, sign: string): boolean {
  if (!codes.has(currency)) return false;
  return signsByCode.getOrInsertComputed(currency, signsOf).includes(withoutDot(sign).toLowerCase());
}

function signsOf(currency: string): readonly string[] {
  const format = new Intl.NumberFormat('en', { style: 'currency', currency, currencyDisplay: 'narrowSymbol' });
  const narrow = format.formatToParts(1).flatMap(({ type, value }) => (type === 'currency' ? value.toLowerCase() : []));
  return [...narrow, ...localSigns.flatMap(([each, code]) => (code === currency ? each : []))];
}
