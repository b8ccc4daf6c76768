import {
  discountHeader,
  formerPriceHeader,
  legend,
  locationStockHeader,
  negatedHeader,
  percentHeader,
  salePriceHeader,
  suggests,
} from '../table/column-words.js';
import { readNumber, settle } from '../cells/decimal-number.js';
import { folded } from '../cells/folded.js';
import { readPriceCell } from '../cells/price-cell.js';
import { inheritedCell, type ProductRow } from '../table/product-rows.js';
import { isForSale, statusOf } from '../table/status-words.js';
import type { Role, ToyColumns } from '../table/toy-columns.js';
import type { Choice } from '../toys-problem.js';

/*
 * Users paste the option that a message suggests. An option is therefore the only choice only if the header and the
 * values of a column agree on its meaning. Otherwise these functions return undefined, and the user picks one of
 * the alternatives in `column-alternatives.ts`.
 */

/** A CSV column with its distinct values in the rows that would be imported as toys. */
export interface Column {
  readonly offset: number;
  readonly word: string;
  readonly cells: readonly string[];
}

export function statusChoice({ offset, word, cells }: Column, { header }: ToyColumns): Choice | undefined {
  const explainsFlags = suggests.hidden.test(word) || suggests.status.test(word);
  // Flags such as "Available online only" and "Delete existing images" do not decide what is for sale.
  const readsFlags =
    explainsFlags && !/\b(?:only|images?)\b/.test(word) && !negatedHeader.test(word.replace(legend, ''));
  const meanings = cells.map((cell) => (readsFlags ? isForSale(folded(cell), word) : statusOf(folded(cell))));
  if (meanings.includes(undefined) || !meanings.includes(true)) return undefined;
  const forSale = cells.filter((_, index) => meanings[index]);
  return {
    options: forSale.map((value) => header.option('only', offset, { value })).join(' '),
    effect: 'sell only the rows that are marked as for sale',
  };
}

export function priceChoice(
  { offset, word, cells }: Column,
  { header, empty, roles, assigned }: ToyColumns,
  sold: readonly ProductRow[],
): Choice | undefined {
  const as = (role: Role, effect: string): Choice | undefined =>
    role !== 'sale-price' && assigned.has(role)
      ? undefined
      : { options: header.option('column', offset, { role }), effect };
  const price = roles.get('price')?.[0] ?? -1;
  if (word.includes('surcharge')) return as('surcharge', 'add it to the price');
  if (discountHeader.test(word)) {
    const hasUnit =
      header.words.includes('discount mode') ||
      percentHeader.test(word) ||
      cells.some((cell) => cell.endsWith('%') || readPriceCell(cell)?.currency !== undefined);
    return hasUnit ? as('discount', 'subtract it from the price') : undefined;
  }
  if (empty.has(price))
    return suggests.price.test(word) && !formerPriceHeader.test(word) ? as('price', 'charge this price') : undefined;

  const differences = sold.flatMap((row) => {
    const [own, charged] = [offset, price].map((each) => amountOf(inheritedCell(row, each)));
    return own && charged ? [own - charged] : [];
  });
  if (formerPriceHeader.test(word) && differences.length > 0 && differences.every((each) => each >= 0))
    return { options: header.option('ignore', offset), effect: `charge the lower price in ${header.quoted(price)}` };
  // Do not suggest a sale price that has start or end dates. The import does not evaluate them, and the sale may have
  // ended.
  const isDated = header
    .matching(/date|datum|fecha|start|end|until|from/)
    .some((each) => !empty.has(each) && salePriceHeader.test(header.words[each] ?? ''));
  const isSale = salePriceHeader.test(word) && !formerPriceHeader.test(word) && !isDated;
  return isSale && cells.some((cell) => amountOf(cell) !== undefined) && differences.every((each) => each <= 0)
    ? as('sale-price', 'charge this lower price in the rows that have one')
    : undefined;
}

export function stockChoice({ offset }: Column, { header, roles, dismissed }: ToyColumns): Choice | undefined {
  const locations = header.matching(locationStockHeader).filter((each) => !dismissed.has(each));
  if (![offset, ...(roles.get('quantity') ?? [])].every((each) => locations.includes(each))) return undefined;
  return {
    options: locations.map((each) => header.option('column', each, { role: 'quantity' })).join(' '),
    effect: 'add up the stock of all locations',
  };
}

function amountOf(cell: string): number | undefined {
  const digits = readPriceCell(cell)?.amount ?? '';
  const reading = readNumber(digits);
  if (reading.kind === 'none') return undefined;
  // A price does not have three decimals, so the dot in `1.000` is a thousands separator.
  const number = reading.kind === 'number' ? reading.value : settle(digits, reading, digits.includes('.') ? ',' : '.');
  return Number(`${number.whole}.${number.fraction}`);
}
