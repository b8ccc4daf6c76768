import { folded } from '../cells/folded.js';
import { readPriceCell } from '../cells/price-cell.js';
import { type Choice, samples } from '../toys-problem.js';
import { discountHeader, formerPriceHeader, identifierHeader, salePriceHeader, suggests } from './column-words.js';
import type { ListHeader } from './list-header.js';
import type { ListOptions } from './list-options.js';
import type { Row } from './product-rows.js';
import { flagOf } from './status-words.js';
import { requiredColumns, type RequiredRole, requiredRoles } from './toy-columns.js';

/** The maximum number of columns that an error offers for one role. */
export const candidatesMax = 8;

export const stockForAll: Choice = { options: '--default-quantity 10', effect: 'give every toy a stock of 10' };

interface CandidateColumn {
  readonly offset: number;
  readonly word: string;
  readonly values: readonly string[];
}

/** Returns the unused columns whose values would fit a role, the likeliest first. */
export function candidateColumns(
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
  const hint = role === 'name' ? /name|title|nom|naam|nazwa|名|item|artic|artik|produ|descr|design/ : suggests[role];
  const isOther = (word: string): boolean =>
    [suggests.setting, formerPriceHeader, identifierHeader].some((pattern) => pattern.test(word)) ||
    (!hint.test(word) && suggests.descriptive.test(word));
  const fitting = header.words
    .map((word, offset) => {
      const values = [...new Set(rows.map(({ cells }) => cells[offset] ?? ''))].filter((cell) => cell !== '');
      return { offset, word, values };
    })
    .filter(({ offset, values }) => !taken.includes(offset) && values.some((cell) => fits(cell.slice(0, 80))));
  const plausible = fitting.filter(({ word }) => !isOther(word));
  const hinted = plausible.filter(({ word }) => hint.test(word));
  if (role === 'name')
    return ([hinted, plausible, fitting].find(({ length }) => length > 0) ?? []).slice(0, candidatesMax);
  if (role === 'quantity') return (hinted.length > 0 ? hinted : plausible).slice(0, candidatesMax);
  // A list needs a price, so a cost or a list price is offered too. An id, a weight or a stock count is not.
  const amounts = fitting.filter(
    ({ word }) =>
      hint.test(word) || ![identifierHeader, suggests.descriptive, suggests.quantity].some((other) => other.test(word)),
  );
  const isReduction = ({ word, offset }: CandidateColumn): boolean =>
    discountHeader.test(word) || (salePriceHeader.test(word) && rows.some(({ cells }) => !cells[offset]));
  const rank = (each: CandidateColumn): number =>
    2 * Number(isReduction(each)) - Number(each.values.some((cell) => /[.,]\d|\p{Sc}/u.test(cell)));
  const likely = hinted.filter((each) => !isReduction(each));
  return (likely.length > 0 ? likely : amounts.sort((a, b) => rank(a) - rank(b))).slice(0, candidatesMax);
}

export function columnChoice(header: ListHeader, role: RequiredRole, { offset, values }: CandidateColumn): Choice {
  const condition = { name: '', quantity: 'if the stock is ', price: 'if customers pay ' }[role];
  return { options: header.option('column', offset, { role }), effect: condition + samples(values) };
}
