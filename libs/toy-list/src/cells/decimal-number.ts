import { normalized } from './normalized.js';

/** The character that separates the integer part from the fraction. */
export type DecimalMark = '.' | ',';

/** An exact decimal number. */
export interface Decimal {
  /** The digits of the integer part without leading zeros, or `0` if there are none. */
  readonly whole: string;
  /** Decimal digits without trailing zeros. */
  readonly fraction: string;
}

/**
 * An ambiguous number such as `1.000`, which is either a thousand or one with three decimals. Other numbers in the list
 * may decide which.
 */
export interface AmbiguousNumber {
  readonly mark: DecimalMark;
}

export type NumberReading =
  | {
      readonly kind: 'number';
      readonly value: Decimal;
      /** The decimal mark that the imported file uses, if this number's notation reveals it. */
      readonly proves?: DecimalMark;
    }
  | ({ readonly kind: 'either' } & AmbiguousNumber)
  | { readonly kind: 'none' };

const none = { kind: 'none' } as const;
const plain = /^\d+$/;
const grouped = /^\d{1,3}(?:([.,' ])\d{3})(?:\1\d{3})*$/;
const exponent = /^(\d)(?:[.,](\d+))?E([-+]?\d{1,2})$/i;

/** Parses a number in European or American notation. Some numbers are ambiguous without the rest of the list. */
export function readNumber(raw: string): NumberReading {
  if (raw === '') return none;
  const text = normalized(raw, 'NFKC')
    .replace(/[’\u2019]/g, "'")
    .trim();
  if (plain.test(text)) return { kind: 'number', value: decimal(text, '') };
  const scientific = exponent.exec(text);
  if (scientific !== null) return readExponent(scientific);
  const last = Math.max(text.lastIndexOf('.'), text.lastIndexOf(','));
  const mark = text[last];
  const isGrouped = grouped.exec(text);
  if (isGrouped !== null) {
    const [, group] = isGrouped;
    const isEither = (group === '.' || group === ',') && text.length <= 7 && !text.startsWith('0');
    if (isEither) return { kind: 'either', mark: group };
    if (!text.startsWith('0')) return thousands(text, group === '.' ? ',' : group === ',' ? '.' : undefined);
  }
  if (mark !== '.' && mark !== ',') return none;
  const whole = text.slice(0, last);
  const fraction = text.slice(last + 1);
  const isWhole = plain.test(whole) || (grouped.test(whole) && !whole.includes(mark) && !whole.startsWith('0'));
  if (!isWhole || !plain.test(fraction)) return none;
  return { kind: 'number', value: decimal(whole.replace(/\D/g, ''), fraction), proves: mark };
}

/** Resolves an ambiguous number such as `1.000`, given the decimal mark that the imported file uses. */
export function settle(raw: string, { mark }: AmbiguousNumber, decimalMark: DecimalMark): Decimal {
  const text = normalized(raw, 'NFKC').trim();
  const [whole = '', fraction = ''] = text.split(mark);
  return mark === decimalMark ? decimal(whole, fraction) : decimal(whole + fraction, '');
}

function thousands(text: string, proves: DecimalMark | undefined): NumberReading {
  return { kind: 'number', value: decimal(text.replace(/\D/g, ''), ''), ...(proves && { proves }) };
}

/**
 * Parses scientific notation, unless digits may have been lost. Spreadsheets shorten long numbers this way, so
 * `1.23E+05` may have been 123,456.
 */
function readExponent([, first = '', decimals = '', power = '']: RegExpExecArray): NumberReading {
  const shift = Number(power);
  if (shift < 0) return { kind: 'number', value: decimal('0', '0'.repeat(-shift - 1) + first + decimals) };
  if (shift > decimals.length) return none;
  return { kind: 'number', value: decimal(first + decimals.slice(0, shift), decimals.slice(shift)) };
}

function decimal(whole: string, fraction: string): Decimal {
  return { whole: whole.replace(/^0+(?=\d)/, ''), fraction: withoutTrailingZeros(fraction) };
}

/** The regex `/0+$/` would take quadratic time on zeros that another digit follows. */
function withoutTrailingZeros(digits: string): string {
  let end = digits.length;
  while (digits[end - 1] === '0') end -= 1;
  return digits.slice(0, end);
}
