import { folded } from '../cells/folded.js';
import { suggestsRole } from '../table/column-candidates.js';
import { discountHeader, suggests } from '../table/column-words.js';
import { isForSale, statusOf } from '../table/status-words.js';
import type { Role, ToyColumns } from '../table/toy-columns.js';
import { type Choice, samples } from '../toys-problem.js';
import type { Column } from './column-choices.js';

/*
 * The ways to treat a column whose meaning is not certain. Each effect says when its option is right. The first
 * alternative assumes the least, and can be combined with the first alternatives of other columns.
 */

/** The most values of one column that the alternatives name. */
const valuesMax = 12;

export function statusAlternatives({ offset, word, cells }: Column, { header, roles }: ToyColumns): readonly Choice[] {
  const filter = (name: 'only' | 'skip', values: readonly string[], effect: string): readonly Choice[] =>
    values.length === 0 || values.length > valuesMax
      ? []
      : [{ options: values.map((value) => header.option(name, offset, { value })).join(' '), effect }];
  const sellOnly = (values: readonly string[]): readonly Choice[] =>
    filter('only', values, `sell only the rows with ${samples(values)}`);
  const ignore = { options: header.option('ignore', offset), effect: 'if it does not decide what is for sale' };
  if (roles.get('status')?.includes(offset)) {
    const known = cells.filter((cell) => isForSale(folded(cell), word));
    // Ignoring a status column would also sell its drafts, so that is the last resort.
    const lastResort = cells.length > valuesMax ? [ignore] : [];
    if (known.length > 0) return [...sellOnly(known), ...sellOnly(cells), ...lastResort];
    // Any of the values may mean "not for sale". An empty cell is the least likely to, so it comes first.
    const values = cells.toSorted((a, b) => Number(b === '') - Number(a === '')).slice(0, valuesMax);
    return [...values.flatMap((value) => sellOnly([value])), ...lastResort];
  }
  const excluding = cells.filter((cell) => statusOf(folded(cell)) === false);
  if (cells.length === 1 || excluding.length === cells.length) return [ignore];
  if (excluding.length > 0) return [...filter('skip', excluding, 'if these rows are not for sale'), ignore];
  return [ignore, ...(cells.length > valuesMax ? [] : cells.flatMap((cell) => sellOnly([cell])))];
}

export function priceAlternatives(
  { offset, word, cells }: Column,
  { header, roles, assigned, empty }: ToyColumns,
): readonly Choice[] {
  const as = (role: Role, effect: string): readonly Choice[] =>
    assigned.has(role) ? [] : [{ options: header.option('column', offset, { role }), effect }];
  const price = roles.get('price')?.[0] ?? -1;
  const ignore = { options: header.option('ignore', offset), effect: 'if it does not change what customers pay' };
  if (discountHeader.test(word)) return [ignore, ...as('discount', 'if it is an amount to subtract from the price')];
  if (!suggests.price.test(word)) return empty.has(price) ? [] : [ignore];
  const instead = as('price', `if customers pay it instead of ${header.quoted(price)}`);
  if (empty.has(price)) return [...instead, ignore];
  const hasGaps = cells.some((cell) => !/[1-9]/.test(cell));
  return [ignore, ...(hasGaps ? as('sale-price', 'if customers pay it in the rows that have one') : instead)];
}

export function stockAlternatives({ offset, word }: Column, { header, roles, empty }: ToyColumns): readonly Choice[] {
  const stocks = roles.get('quantity') ?? [];
  const ignore = { options: header.option('ignore', offset), effect: 'if it does not add to the stock' };
  const options = [...stocks, offset].map((each) => header.option('column', each, { role: 'quantity' })).join(' ');
  const add = suggestsRole(word, 'quantity') ? [{ options, effect: 'if it is further stock for sale' }] : [];
  // Ignoring the only numbers would lead to an offer of --default-quantity.
  return stocks.length > 0 && stocks.every((each) => empty.has(each)) ? add : [ignore, ...add];
}
