import { folded } from '../cells/folded.js';
import { readPriceCell } from '../cells/price-cell.js';
import { type Choice, samples } from '../toys-problem.js';
import { discountHeader, formerPriceHeader, identifierHeader, salePriceHeader, suggests } from './column-words.js';
import type { ListHeader } from './list-header.js';
import type { ListOptions } from './list-options.js';
import type { Row } from './product-rows.js';
import { inertColumns, isCustomDetail } from './shop-layouts.js';
import { flagOf } from './status-words.js';
import { requiredColumns, type RequiredRole, requiredRoles } from './toy-columns.js';

/** The maximum number of columns that an error offers for one role. */
export const candidatesMax = 8;
const columnsDescribedMax = 20;
const rowsDescribedMax = 100;

export const stockForAll: Choice = { options: '--default-quantity 10', effect: 'give every toy a stock of 10' };

interface CandidateColumn {
  readonly offset: number;
  readonly word: string;
  readonly values: readonly string[];
}

/** Returns the unused columns whose values would fit a role. */
function fittingColumns(
  header: ListHeader,
  rows: readonly Row[],
  role: RequiredRole,
  options: ListOptions,
): readonly CandidateColumn[] {
  const taken = [
    ...requiredRoles.flatMap((each) => requiredColumns(header, each, options)),
    ...options.ignore.flatMap((column) => header.find(column)),
  ];
  const fits = (cell: string): boolean =>
    role === 'name'
      ? /\p{L}{2}/u.test(cell) && readPriceCell(cell)?.currency === undefined && flagOf(folded(cell)) === undefined
      : /^\D{0,4}\d[\d\s.,']*\D{0,4}$/.test(cell);
  return filledColumns(header, rows, taken).filter(({ values }) => values.some((cell) => fits(cell.slice(0, 80))));
}

/** Returns the unused columns whose header suggests a role and whose values fit it. */
export function candidateColumns(
  header: ListHeader,
  rows: readonly Row[],
  role: RequiredRole,
  options: ListOptions,
): readonly CandidateColumn[] {
  const isReduction = ({ word, offset }: CandidateColumn): boolean =>
    discountHeader.test(word) || (salePriceHeader.test(word) && rows.some(({ cells }) => !cells[offset]));
  const hinted = fittingColumns(header, rows, role, options).filter(
    (each) => suggestsRole(each.word, role) && !isReduction(each),
  );
  const current = hinted.filter(({ word }) => !formerPriceHeader.test(word));
  // A list price is what customers pay if the list has no other price.
  return (current.length === 0 && role === 'price' ? hinted : current).slice(0, candidatesMax);
}

export function suggestsRole(word: string, role: RequiredRole): boolean {
  if (suggests.setting.test(word) || identifierHeader.test(word)) return false;
  if (role === 'name') return /name|title|nom|naam|nazwa|名|item|artic|artik|produ|descr|design/.test(word);
  return suggests[role].test(word) && !(role === 'quantity' && /price|preis|prix|value|wert|valeur/.test(word));
}

/** Whether an unused column has numbers, and a header that does not rule out the stock. */
export function mayHaveStock(
  header: ListHeader,
  rows: readonly Row[],
  options: ListOptions,
  used: readonly number[] = [],
): boolean {
  const inert = inertColumns(header);
  return fittingColumns(header, rows, 'quantity', options)
    .filter(({ offset, word }) => !used.includes(offset) && !(inert && (inert.has(offset) || isCustomDetail(word))))
    .some(
      ({ word }) =>
        suggestsRole(word, 'quantity') ||
        ![suggests.setting, suggests.price, suggests.descriptive].some((other) => other.test(word)),
    );
}

/** Lists the unused columns with some of their values, or returns an empty string if there are none. */
export function describeUnused(header: ListHeader, rows: readonly Row[], used: readonly number[]): string {
  const unused = filledColumns(header, rows.slice(0, rowsDescribedMax), used);
  const described = unused
    .slice(0, columnsDescribedMax)
    .map(({ offset, values }) => `${header.quoted(offset)} (${samples(values)})`);
  if (unused.length > described.length) described.push(`${unused.length - described.length} more`);
  return unused.length === 0 ? '' : `Unused columns: ${described.join(', ')}.`;
}

function filledColumns(header: ListHeader, rows: readonly Row[], taken: readonly number[]): readonly CandidateColumn[] {
  return header.words.flatMap((word, offset) => {
    const values = [...new Set(rows.map(({ cells }) => cells[offset] ?? ''))].filter((cell) => cell !== '');
    return taken.includes(offset) || values.length === 0 ? [] : { offset, word, values };
  });
}

export function columnChoice(header: ListHeader, role: RequiredRole, { offset, values }: CandidateColumn): Choice {
  const condition = { name: '', quantity: 'if the stock is ', price: 'if customers pay ' }[role];
  return { options: header.option('column', offset, { role }), effect: condition + samples(values) };
}
