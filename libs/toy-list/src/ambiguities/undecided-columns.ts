import { priceAlternatives, statusAlternatives, stockAlternatives } from './column-alternatives.js';
import { type Column, priceChoice, statusChoice, stockChoice } from './column-choices.js';
import { discountHeader, legend, suggests, withoutTax, withTax } from '../table/column-words.js';
import { readNumber } from '../cells/decimal-number.js';
import { folded } from '../cells/folded.js';
import { linesOf } from '../rows/inferred-parents.js';
import { readPriceCell } from '../cells/price-cell.js';
import { inheritedCell, type ProductRow } from '../table/product-rows.js';
import { decidingCells, type RowSelection } from '../rows/rows-for-sale.js';
import { inertColumns, isCustomDetail } from '../table/shop-layouts.js';
import { flagOf, isForSale, statusOf } from '../table/status-words.js';
import type { Role, ToyColumns } from '../table/toy-columns.js';
import { samples, type ToyProblem } from '../toys-problem.js';

type Likeness = 'status' | 'price' | 'quantity';

/** A column with more distinct values than this is not treated as a product status column. */
const statusValuesMax = 12;
/** The most distinct values that are parsed to tell whether a column holds numbers. */
const sampleMax = 200;
const date = /^\d{1,4}[-/.]\d{1,2}[-/.]\d/;
/** An empty cell, a zero, or a dash that stands for "none". */
const nothing = /^[^\p{L}1-9]*$/u;

/**
 * Returns a problem for each column that could change what is sold, at which price or in which quantity, and that no
 * import option covers. Only the rows that would be sold count, so a column that does not affect them never blocks the
 * import.
 */
export function undecidedColumns(columns: ToyColumns, { sold, parents }: RowSelection): readonly ToyProblem[] {
  const { header, roles, only, skip, dismissed } = columns;
  const used = new Set([...roles.values()].flat());
  const inert = inertColumns(header);
  const repeats = (offset: number, role: Role): boolean => {
    const [other = -1, ...further] = roles.get(role) ?? [];
    const isSame = (cell: string, text: string): boolean => cell === text || nothing.test(cell);
    return further.length === 0 && sold.every((row) => isSame(inheritedCell(row, offset), inheritedCell(row, other)));
  };
  const [priceSign] = sold.flatMap(
    (row) => readPriceCell(inheritedCell(row, roles.get('price')?.[0] ?? -1))?.currency ?? [],
  );
  // A role that the first choice of one column takes is not offered for a later column.
  const assigned = new Set(columns.assigned);
  return header.words.flatMap((word, offset) => {
    if (only.has(offset) || skip.has(offset) || dismissed.has(offset)) return [];
    const isStatus = roles.get('status')?.includes(offset) === true;
    if ((used.has(offset) || inert?.has(offset)) && !isStatus) return [];
    const cells = new Set<string>();
    for (const each of sold) for (const cell of decidingCells(each, offset, columns, parents)) cells.add(cell);
    const column = { offset, word, cells: [...cells] };
    if (isStatus) {
      const unknown = column.cells.filter((cell) => isForSale(folded(cell), word) === undefined);
      if (unknown.length === 0) return [];
      const values = new Set(unknown);
      const rows = sold.filter((each) =>
        decidingCells(each, offset, columns, parents).some((cell) => values.has(cell)),
      );
      const where = `the status column ${header.quoted(offset)} has values of unknown meaning (${samples(unknown)}) on ${linesOf(rows.map(({ row }) => row))}`;
      return [{ where, wanted: decisions.status, choices: statusAlternatives(column, columns) }];
    }
    const likeness = likenessOf(column, columns, priceSign);
    // Custom fields are full of whole numbers, such as scores. A flag or an amount in one may still decide.
    if (likeness === 'quantity' && inert !== undefined && isCustomDetail(word)) return [];
    // An extra column with the same values as the price column can be ignored. One that equals the stock column cannot,
    // because it may be the stock of a second warehouse.
    if (likeness === undefined || (likeness === 'price' && !changesPrice(word) && repeats(offset, 'price'))) return [];
    const problem = undecided(column, likeness, { ...columns, assigned }, sold);
    for (const role of ['price', 'discount', 'surcharge'] as const)
      if (problem.choices?.[0]?.options === header.option('column', offset, { role })) assigned.add(role);
    return [problem];
  });
}

const changesPrice = (word: string): boolean => discountHeader.test(word) || word.includes('surcharge');

function likenessOf({ word, cells }: Column, columns: ToyColumns, priceSign: string | undefined): Likeness | undefined {
  const filled = cells.filter((cell) => cell !== '');
  if (filled.length === 0) return undefined;
  const isExempt = isHarmless(word, columns);
  // A column with many distinct values whose header is unrelated to selling holds identifiers or free text, so it is
  // not searched for status words such as "draft".
  const isFreeText = filled.length > sampleMax && (isExempt || suggests.descriptive.test(word));
  if (!isFreeText && filled.some(isExcludingWord)) return 'status';
  if (isExempt) return undefined;

  const isStatusHeader = suggests.hidden.test(word) || suggests.status.test(word);
  const byHeader = suggests.price.test(word) ? 'price' : suggests.quantity.test(word) ? 'quantity' : undefined;
  if (byHeader !== undefined && !(isStatusHeader && filled.every((cell) => /^[01]$/.test(cell)))) {
    // A price or a stock count may have words around it, as in "3 boxes".
    if (filled.some((cell) => /\p{N}/u.test(cell) && !nothing.test(cell) && !date.test(cell))) return byHeader;
    if (filled.every((cell) => nothing.test(cell))) return undefined;
  }
  if (isStatusHeader) {
    const allows = (cell: string): boolean => isForSale(folded(cell), word) === true;
    const isDated = !suggests.hidden.test(word) && cells.every((cell) => date.test(cell));
    return isDated || cells.every(allows) ? undefined : 'status';
  }
  if (byHeader === undefined && suggests.descriptive.test(word.replace(legend, ''))) return undefined;
  if (cells.length <= statusValuesMax && looksLikeFlag(cells.map(folded))) return 'status';
  // A stock column with words such as "sold out" also decides what is for sale.
  if (byHeader === 'quantity' && filled.length > 1 && filled.length <= statusValuesMax) return 'status';
  const sample = filled.slice(0, sampleMax);
  const amounts = sample.filter((cell) => isAmount(cell) && !isLabel(cell, priceSign));
  // Half of the cells being numbers is enough, because hand-made sheets mix in cells such as "n/a".
  return amounts.length * 2 >= sample.length ? numericLikeness(amounts) : undefined;
}

function isExcludingWord(cell: string): boolean {
  return cell.length <= 20 && !/\d/.test(cell) && statusOf(folded(cell)) === false;
}

function isHarmless(word: string, { header, roles }: ToyColumns): boolean {
  if (suggests.setting.test(word)) return true;
  // Squarespace's "On Sale" flag belongs to its "Sale Price" column, which is checked separately.
  if (word === 'on sale') return header.words.includes('sale price');
  const isNetPrice = withoutTax.test(word) && !/sale |promo|special|actie|angebot/.test(word) && !changesPrice(word);
  return isNetPrice && withTax.test(header.words[roles.get('price')?.[0] ?? -1] ?? '');
}

function looksLikeFlag(values: readonly string[]): boolean {
  if (values.length < 2) return false;
  const isFlag = (value: string): boolean => value === '' || value === '-1' || flagOf(value) !== undefined;
  const meanings = new Set(values.map((value) => (value === '-1' ? -1 : (flagOf(value) ?? false))));
  return (values.every(isFlag) && meanings.size > 1) || values.some((value) => statusOf(value) === true);
}

function numericLikeness(cells: readonly string[]): Likeness | undefined {
  if (cells.every((cell) => nothing.test(cell) || cell === '1')) return undefined;
  if (cells.some((cell) => readPriceCell(cell)?.currency !== undefined || /[.,]\d\d?$/.test(cell))) return 'price';
  const isCode = cells.some((cell) => /^0\d|^\d{6}/.test(cell));
  const isYear = cells.every((cell) => /^(?:19[5-9]|20[0-4])\d$/.test(cell));
  const isCounter = cells.length > 2 && cells.every((cell, index) => Number(cell) === Number(cells[0]) + index);
  return isCode || isYear || isCounter ? undefined : 'quantity';
}

function isAmount(cell: string): boolean {
  const amount = readPriceCell(cell.replace(/^[-+]| ?%$/g, ''))?.amount;
  // In a column of unknown meaning, a cell such as 2E-3 is a code or a measurement.
  return amount !== undefined && !/E-/i.test(amount) && readNumber(amount).kind !== 'none';
}

/** A cell such as `R1` or `RM 12` names a shelf or a model, unless the prices of the list have that sign. */
function isLabel(cell: string, priceSign: string | undefined): boolean {
  const letters = /^([A-Z]{1,2}|[a-z]) ?\d+$/.exec(cell)?.[1];
  return letters !== undefined && letters !== priceSign;
}

const ignored = 'or ignored with --ignore "COLUMN"';
const decisions: Readonly<Record<Likeness, string>> = {
  status: `used with --only "COLUMN=VALUE" or --skip "COLUMN=VALUE", ${ignored}`,
  price: `used with --column "ROLE=COLUMN" as price, sale-price or discount if customers pay it, ${ignored}`,
  quantity: `used with --column "quantity=COLUMN", once for each column to add up, ${ignored}`,
};
const alternatives = { status: statusAlternatives, price: priceAlternatives, quantity: stockAlternatives } as const;
const likenessNames: Readonly<Record<Likeness, string>> = {
  status: 'a status or a visibility flag',
  price: 'a second price',
  quantity: 'a second stock count',
};

function undecided(column: Column, likeness: Likeness, columns: ToyColumns, sold: readonly ProductRow[]): ToyProblem {
  const { header } = columns;
  const { offset, cells, word } = column;
  const isUnnamed = likeness === 'quantity' && !suggests.quantity.test(word);
  const choice = { status: statusChoice, price: priceChoice, quantity: stockChoice }[likeness](column, columns, sold);
  const shown =
    likeness === 'status'
      ? [...new Set([...cells.filter(isExcludingWord), ...cells])]
      : cells.filter((cell) => !nothing.test(cell));
  const rows = sold.filter((each) => inheritedCell(each, offset) !== '').map(({ row }) => row);
  const lines = rows.length === 0 ? '' : ` on ${linesOf(rows)}`;
  return {
    where: `the column ${header.quoted(offset)} (${samples(shown)}${lines}) looks like ${likenessNames[likeness]}${isUnnamed ? ' or price' : ''}`,
    ...(choice === undefined
      ? { wanted: decisions[likeness], choices: alternatives[likeness](column, columns) }
      : { wanted: 'used or ignored explicitly', choices: [choice] }),
  };
}
