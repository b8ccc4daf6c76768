import { parsePriceCents, priceCentsMax } from '@toystore/contracts';
import { mayHaveStock } from '../table/column-candidates.js';
import { percentHeader } from '../table/column-words.js';
import { type Decimal, type DecimalMark, readNumber, settle } from '../cells/decimal-number.js';
import { folded } from '../cells/folded.js';
import type { ListOptions } from '../table/list-options.js';
import { currencyOf, isCurrencyCode, isSameCurrency } from '../cells/currency-signs.js';
import { currencyInHeader, readPriceCell } from '../cells/price-cell.js';
import { inheritedCell, type ProductRow } from '../table/product-rows.js';
import { flagOf } from '../table/status-words.js';
import { cellOf, cellsOf, type Role, type ToyColumns } from '../table/toy-columns.js';
import { type Choice, quoted, type ToyProblem } from '../toys-problem.js';

/** A quantity or a price in cents. `note` says how it was derived, if the cell does not show it. */
export type Figure =
  | { readonly value: number; readonly note?: string; readonly problem?: undefined }
  | { readonly value?: undefined; readonly note?: undefined; readonly problem: ToyProblem };

const quantityMax = 999_999_999;
const wantedQuantity = `a whole number from 0 to ${quantityMax}`;
const wantedPrice = 'an amount such as 25.99, with at most two decimals';
const priceRoles = ['price', 'sale-price', 'discount', 'surcharge'] as const;
const soldOut = /^(?:out ?of ?stock|sold out|ausverkauft|epuise|agotado|uitverkocht|brak|在庫切れ|売り?切れ?)$/;
const isZero = (cell: string): boolean => /^[^\p{L}1-9]*$/u.test(readPriceCell(cell)?.amount ?? cell);

const defaultQuantity: Choice = { options: '--default-quantity 10', effect: 'give toys without a count a stock of 10' };
const decimalMarks: readonly Choice[] = [
  { options: '--decimal-mark point', effect: 'read 1,000 as a thousand and 1.000 as one' },
  { options: '--decimal-mark comma', effect: 'read 1.000 as a thousand and 1,000 as one' },
];

/** Reads quantities and prices. The decimal mark and the currency are determined from all rows together. */
export class ToyFigures {
  /** The currency of the list: its ISO 4217 code if that is certain, or else its sign. */
  readonly currency: string | undefined;
  private readonly mark: DecimalMark | undefined;
  private readonly headerCurrencies: ReadonlyMap<Role, string | undefined>;
  /** Whether the stock column has no number, while an unused column could be the stock. */
  private readonly mayHaveOtherStock: boolean;

  constructor(
    rows: readonly ProductRow[],
    private readonly columns: ToyColumns,
    private readonly options: ListOptions,
    private readonly storeCurrency: string | undefined,
  ) {
    const { header, roles } = columns;
    const inHeader = (offset = -1): string | undefined =>
      currencyInHeader(header.label(offset), header.words[offset] ?? '');
    this.headerCurrencies = new Map(priceRoles.map((role) => [role, inHeader(roles.get(role)?.[0])]));
    this.currency = this.mainCurrency(rows);
    const hasNoDecimals = ['JPY', 'KRW', '¥'].includes(this.currency ?? '');
    const hasCounts = rows.some(({ row }) => /\p{N}/u.test(cellsOf(row, columns, 'quantity').join()));
    const used = [...columns.roles.values()].flat();
    this.mayHaveOtherStock =
      !hasCounts &&
      mayHaveStock(
        columns.header,
        rows.map(({ row }) => row),
        options,
        used,
      );
    this.mark = options.decimalMark ?? this.provenMark(rows) ?? (hasNoDecimals ? '.' : undefined);
  }

  quantityOf(each: ProductRow): Figure {
    const { row } = each;
    const cells = cellsOf(row, this.columns, 'quantity').filter((cell) => cell !== '');
    if (flagOf(folded(cellOf(row, this.columns, 'in-stock'))) === false)
      return { value: 0, ...(!cells.every(isZero) && { note: 'it is marked as out of stock, so its stock is 0' }) };
    const counted = cells.filter((cell) => !soldOut.test(folded(cell)));
    const isUntracked = this.isUntracked(each);
    const isZeroUntracked = isUntracked && cells.every(isZero);
    const value = this.options.defaultQuantity;
    const byDefault =
      value === undefined ? undefined : { value, note: `it has no stock count, so its stock is ${value}` };
    if (
      cells.length === 0 ||
      isZeroUntracked ||
      (counted.length > 0 && counted.every((cell) => !/\p{N}/u.test(cell)))
    ) {
      if (byDefault !== undefined) return byDefault;
      const wanted = isZeroUntracked ? 'a real count, but the stock of this product is not tracked' : wantedQuantity;
      return wrong(each, 'quantity', cells[0] ?? '', wanted, this.mayHaveOtherStock ? [] : [defaultQuantity]);
    }
    // A shop sells an untracked product whatever its leftover count is, which need not even be a whole number.
    const forLeftover = isUntracked && counted.length > 0 ? byDefault : undefined;
    if (forLeftover !== undefined && counted.every((cell) => isZero(cell) || /^[-−]\d/.test(cell))) return forLeftover;
    let sum = 0;
    for (const cell of counted) {
      // Shop systems export a negative stock for oversold products. In this store's own CSV format, it is a typing
      // error.
      const isNegative = !this.columns.isPlain && cell.startsWith('-');
      const digits = isNegative ? cell.slice(1) : cell;
      const number = this.decimalOf(digits);
      if (number === undefined || number.fraction !== '')
        return this.unreadable(each, 'quantity', { cell, digits, wanted: wantedQuantity });
      sum += Number(number.whole) * (isNegative ? -1 : 1);
    }
    if (!(Math.abs(sum) <= quantityMax)) return wrong(each, 'quantity', cells.join(' + '), wantedQuantity);
    if (sum > 0) return { value: sum };
    const advice = isUntracked ? '; it is not tracked, so --default-quantity would set it' : '';
    return forLeftover ?? { value: 0, ...(sum < 0 && { note: `its stock of ${sum} is imported as 0${advice}` }) };
  }

  priceOf(each: ProductRow): Figure {
    const regular = this.inherited(each, 'price');
    const other = this.currenciesOf(each).find((currency) => !isSameCurrency(currency, this.currency ?? ''));
    if (other !== undefined)
      return wrong(each, 'price', regular, `in ${this.currency}, not ${quoted(other)}: the store has one CURRENCY`);
    // A variant with a price of its own does not inherit the sale price of its product.
    const rows = cellOf(each.row, this.columns, 'price') === '' ? [each.row, ...each.ancestors] : [each.row];
    const isOnSale = flagOf(folded(this.inherited(each, 'on-sale'))) !== false;
    const sale = rows.flatMap((row) => cellsOf(row, this.columns, 'sale-price')).find((cell) => !isZero(cell));
    const base =
      isOnSale && sale !== undefined ? this.cents(each, 'sale-price', sale) : this.cents(each, 'price', regular);
    if (base.problem !== undefined) return base;
    const surcharge = this.change(each, 'surcharge');
    if (surcharge.problem !== undefined) return surcharge;
    const discount = this.change(each, 'discount');
    if (discount.problem !== undefined) return discount;
    const full = base.value + surcharge.value;
    const value = this.isPercent(each)
      ? Math.round((full * (10_000 - discount.value)) / 10_000)
      : full - discount.value;
    const note = base.note ?? surcharge.note ?? discount.note;
    if (value >= 0 && value <= priceCentsMax) return { value, ...(note !== undefined && { note }) };
    return wrong(each, 'price', regular, 'a valid price after its discount and surcharge');
  }

  /** Reads any other number in the list's notation. Returns undefined if the cell has none, or an ambiguous one. */
  numberIn(cell: string): number | undefined {
    const number = this.decimalOf(cell.replace(/^-/, ''));
    return number && Number(`${cell.startsWith('-') ? '-' : ''}${number.whole}.${number.fraction}`);
  }

  /**
   * Reads a discount or surcharge in cents, or in hundredths of a percent. A discount is subtracted whether or not it
   * has a minus sign.
   */
  private change(each: ProductRow, role: 'discount' | 'surcharge'): Figure {
    const cell = this.inherited(each, role);
    if (isZero(cell)) return { value: 0 };
    const figure = this.cents(each, role, cell.replace(role === 'discount' ? /^-|%$/g : /^[-+]/, '').trim());
    return role === 'surcharge' && cell.startsWith('-') && figure.problem === undefined
      ? { ...figure, value: -figure.value }
      : figure;
  }

  private isPercent(each: ProductRow): boolean {
    const word = this.columns.header.words[this.columns.roles.get('discount')?.[0] ?? -1] ?? '';
    const texts = [word, this.inherited(each, 'discount'), folded(this.inherited(each, 'discount-mode'))];
    return texts.some((text) => percentHeader.test(text));
  }

  private isUntracked(each: ProductRow): boolean {
    const tracking = folded(this.inherited(each, 'tracking'));
    const word = this.columns.header.words[this.columns.roles.get('tracking')?.[0] ?? -1] ?? '';
    if (word.endsWith('tracker')) return cellOf(each.row, this.columns, 'tracking') === '';
    // In BigCommerce, the tracking mode "product" keeps one count for all variants, so a variant has no count of its
    // own.
    return flagOf(tracking) === false || (tracking === 'product' && each.kind === 'variant');
  }

  private cents(each: ProductRow, role: Role, cell: string): Figure {
    const digits = readPriceCell(cell)?.amount ?? '';
    const number = this.decimalOf(digits);
    const truncated = number && parsePriceCents(`${number.whole}.${number.fraction.slice(0, 2).padEnd(2, '0')}`);
    if (number === undefined || truncated === undefined)
      return this.unreadable(each, role, { cell, digits, wanted: wantedPrice });
    if (number.fraction.length <= 2) return { value: truncated };
    const value = truncated + (number.fraction.charAt(2) >= '5' ? 1 : 0);
    const rounded = (value / 100).toFixed(2);
    if (this.options.roundPrices) return { value, note: `its ${role} of ${cell} is rounded to ${rounded}` };
    const effect = `round every such amount, and this one to ${rounded}`;
    return wrong(each, role, cell, wantedPrice, [{ options: '--round-prices', effect }]);
  }

  private decimalOf(digits: string): Decimal | undefined {
    const reading = readNumber(digits);
    if (reading.kind === 'number') return reading.value;
    return reading.kind === 'either' && this.mark !== undefined ? settle(digits, reading, this.mark) : undefined;
  }

  private unreadable(each: ProductRow, role: Role, text: Record<'cell' | 'digits' | 'wanted', string>): Figure {
    const reading = readNumber(text.digits);
    if (reading.kind !== 'either' || this.mark !== undefined) return wrong(each, role, text.cell, text.wanted);
    const meanings = (['.', ','] as const)
      .map((mark) => settle(text.digits, reading, mark))
      .map(({ whole, fraction }) => (fraction === '' ? whole : `${whole}.${fraction}`))
      .sort((a, b) => a.length - b.length);
    const wanted = `written as ${meanings.join(' or ')}: nothing in the list tells which of them it is`;
    return wrong(each, role, text.cell, wanted, decimalMarks);
  }

  /** Infers the decimal mark from the rows. Returns undefined if no number reveals it, or if the numbers disagree. */
  private provenMark(rows: readonly ProductRow[]): DecimalMark | undefined {
    const proven = new Set<DecimalMark>();
    for (const each of rows) {
      const amounts = priceRoles.map((role) => readPriceCell(this.inherited(each, role))?.amount ?? '');
      for (const reading of [...cellsOf(each.row, this.columns, 'quantity'), ...amounts].map(readNumber))
        if (reading.kind === 'number' && reading.proves !== undefined) proven.add(reading.proves);
    }
    return proven.size === 1 ? [...proven][0] : undefined;
  }

  /**
   * Returns the store's currency if a row has it, or else the first one in the list. A code takes the place of a sign
   * that it uses, so that `$` does not hide a later `CAD`. A row in any other currency is invalid.
   */
  private mainCurrency(rows: readonly ProductRow[]): string | undefined {
    const listed = [...new Set(rows.flatMap((row) => this.currenciesOf(row)))];
    const [first = ''] = listed;
    return (
      listed.find((each) => each === this.storeCurrency) ??
      listed.find((each) => isCurrencyCode(each) && isSameCurrency(each, first)) ??
      listed[0]
    );
  }

  private currenciesOf(each: ProductRow): readonly string[] {
    const inColumns = priceRoles.flatMap((role) => {
      const cell = this.inherited(each, role);
      if (cell === '' && role !== 'price') return [];
      return [this.headerCurrencies.get(role), readPriceCell(cell)?.currency];
    });
    return [this.inherited(each, 'currency').slice(0, 20), ...inColumns].flatMap((text) =>
      text === undefined || text === '' ? [] : [currencyOf(text, this.storeCurrency)],
    );
  }

  private inherited(each: ProductRow, role: Role): string {
    const offset = this.columns.roles.get(role)?.[0];
    return offset === undefined ? '' : inheritedCell(each, offset);
  }
}

function wrong({ row }: ProductRow, role: Role, cell: string, wanted: string, choices?: readonly Choice[]): Figure {
  return { problem: { where: `line ${row.line}: ${role} ${quoted(cell)}`, wanted, ...(choices && { choices }) } };
}
