import { type ProductDetails, productFields } from '@toystore/contracts';
import {
  choiceHeader,
  headersOf,
  kindHeader,
  optionHeader,
  parentHeader,
  statusHeader,
  variantNameHeader,
} from './column-words.js';
import { folded } from '../cells/folded.js';
import { unescapedCell } from './escaped-cells.js';
import type { ListHeader } from './list-header.js';
import { type AssignableRole, fieldRole, type ListOptions, roleName } from './list-options.js';
import { keyIndexes, referencesIn } from './parent-references.js';
import { withoutCurrency } from '../cells/price-cell.js';
import { kindOf, parentColumnIn, type Row } from './product-rows.js';
import { flagOf } from './status-words.js';
import { quoted, ToyListError } from '../toys-problem.js';

export const requiredRoles = ['name', 'quantity', 'price'] as const;
export type RequiredRole = (typeof requiredRoles)[number];

type DetectedRole = 'kind' | 'parent' | 'choice' | 'variant-name' | 'status';
export type Role = AssignableRole | keyof typeof headersOf | DetectedRole;

/** The normalized values of the row filters `--only` or `--skip`, by column index. */
export type RowFilter = ReadonlyMap<number, readonly string[]>;

/** What each column of an imported CSV file of toys is used for. */
export interface ToyColumns {
  readonly header: ListHeader;
  /** The column indexes for each role, such as name, price or quantity. */
  readonly roles: ReadonlyMap<Role, readonly number[]>;
  /** The optional product fields that have a column, even an empty one. */
  readonly fields: readonly (keyof ProductDetails)[];
  /** The roles that `--column` has assigned. Most roles cannot be assigned twice. */
  readonly assigned: ReadonlySet<Role>;
  readonly only: RowFilter;
  readonly skip: RowFilter;
  /** The columns that an import option such as `--ignore` excludes or replaces. They never stop an import. */
  readonly dismissed: ReadonlySet<number>;
  /** The columns that have no value in any row. */
  readonly empty: ReadonlySet<number>;
  /** Whether the only recognized columns are `fields` and those headed exactly `name`, `quantity` and `price`. */
  readonly isPlain: boolean;
}

/** Returns the name, quantity or price columns: those that `--column` names, or else the best recognized header. */
export function requiredColumns(header: ListHeader, role: RequiredRole, options: ListOptions): readonly number[] {
  const assigned = options.columns.filter((each) => each.role === role);
  if (assigned.length > 0) return assigned.flatMap(({ column }) => header.find(column));
  const taken = [...options.ignore, ...options.columns.map(({ column }) => column)];
  const offsets = new Set(taken.flatMap((column) => header.find(column)));
  const found = bestMatch(header, role, offsets);
  return role === 'price' && found.length === 0 ? costAsPrice(header).filter((each) => !offsets.has(each)) : found;
}

/** `Cost` is the price in a list of only names, quantities and costs. In a wider list, it may be what the shop paid. */
export function costAsPrice(header: ListHeader): readonly number[] {
  const isNarrow =
    header.cells.filter((cell) => cell !== '').length === requiredRoles.length &&
    (['name', 'quantity'] as const).every((role) => bestMatch(header, role, new Set()).length > 0);
  return header.words.flatMap((word, offset) => (isNarrow && withoutCurrency(word) === 'cost' ? [offset] : []));
}

function bestMatch(header: ListHeader, role: keyof typeof headersOf, taken: ReadonlySet<number>): readonly number[] {
  const words = role === 'price' ? header.words.map(withoutCurrency) : header.words;
  for (const pattern of headersOf[role]) {
    const found = words.findIndex((word, offset) => !taken.has(offset) && pattern.test(word));
    if (found !== -1) return [found];
  }
  return [];
}

/**
 * Assigns a role (name, price, …) to each CSV column that an option names or that has a known header. Options take
 * precedence.
 *
 * @throws ToyListError if an option names a column that the list does not have
 */
export function assignColumns(header: ListHeader, rows: readonly Row[], options: ListOptions): ToyColumns {
  const roles = assignedByOptions(header, options);
  const assigned = new Set(roles.keys());
  const only = filterOf(header, 'only', options.only);
  const skip = filterOf(header, 'skip', options.skip);
  const ignored = options.ignore.flatMap((column) => resolve(header, column, `--ignore ${quoted(column)}`));
  const both = ignored.find((offset) => [...roles.values()].flat().includes(offset));
  if (both !== undefined && options.ignore.every((column) => !column.includes('*')))
    throw new ToyListError({ where: `the column ${header.quoted(both)}`, wanted: 'in --column or --ignore, not both' });
  const replaced = requiredRoles.flatMap((role) => (roles.has(role) ? bestMatch(header, role, new Set()) : []));
  const taken = new Set([...ignored, ...[...roles.values()].flat()]);
  const values = (offset: number): readonly string[] => rows.map(({ cells }) => cells[offset] ?? '');
  const empty = new Set([...header.cells.keys()].filter((offset) => rows.every(({ cells }) => !cells[offset])));
  const detect = (role: Role, offsets: readonly number[]): void => {
    const free = offsets.filter((offset) => !taken.has(offset) && !empty.has(offset));
    if (free.length > 0) roles.set(role, [...free, ...(roles.get(role) ?? [])]);
    for (const offset of free) taken.add(offset);
  };
  const detectOne = (role: keyof typeof headersOf, accepts: (value: string) => boolean = () => true): void => {
    const found = roles.has(role) ? [] : bestMatch(header, role, taken);
    detect(
      role,
      found.filter((offset) => values(offset).every((cell) => cell === '' || accepts(folded(cell)))),
    );
  };

  for (const role of requiredRoles) {
    if (roles.has(role)) continue;
    roles.set(role, requiredColumns(header, role, options));
    for (const offset of roles.get(role) ?? []) taken.add(offset);
  }
  for (const field of productFields().filter((each) => !roles.has(fieldRole(each)))) {
    const offset = header.words.findIndex((word, at) => !taken.has(at) && isSameName(word, field));
    if (offset === -1) continue;
    roles.set(fieldRole(field), [offset]);
    taken.add(offset);
  }
  const fields = productFields().filter((field) => roles.has(fieldRole(field)));
  const kind = header.matching(kindHeader).find((offset) => values(offset).some((cell) => kindOf(cell) !== 'product'));
  if (kind !== undefined) {
    detect('kind', [kind]);
    detect('parent', parentColumnIn(header, rows, kind));
    detect('choice', header.matching(choiceHeader));
  }
  const parents = header.matching(parentHeader).filter((offset) => !taken.has(offset) && !empty.has(offset));
  if (!roles.has('parent') && parents.length > 0) {
    const keys = keyIndexes(header, rows, roles.get('name')?.[0] ?? -1).filter(
      ({ offset }) => !parents.includes(offset),
    );
    // Exclude flag columns such as "Is parent", because their value 1 could be mistaken for a reference to the row with
    // id 1.
    const isReference = (offset: number): boolean =>
      !/^(?:is|has) /.test(header.words[offset] ?? '') && referencesIn(rows, offset, keys).size > 0;
    detect('parent', parents.filter(isReference).slice(0, 1));
  }
  for (const role of ['product', 'currency', 'tracking', 'store-view'] as const) detectOne(role);
  // Shopify leaves its tracker column empty for a product whose stock is not tracked.
  const tracker = header.matching(/inventory tracker$/).filter((offset) => !taken.has(offset));
  if (tracker.length > 0 && !roles.has('tracking')) roles.set('tracking', tracker);
  detectOne('in-stock', (value) => flagOf(value) !== undefined || value === 'backorder');
  if (roles.has('sale-price')) detectOne('on-sale', (value) => flagOf(value) !== undefined);
  if (roles.has('discount')) detectOne('discount-mode');
  // The header "Options" is ambiguous, so it counts as a variant option only if the list has a row type column.
  const isOption = (offset: number): boolean => kind !== undefined || header.words[offset] !== 'options';
  detect('option', header.matching(optionHeader).filter(isOption));
  detect('variant-name', header.matching(variantNameHeader));
  const isUnfiltered = (offset: number): boolean => !only.has(offset);
  detect('status', header.matching(statusHeader).filter(isUnfiltered));

  const hasOwnHeaders = requiredRoles.every((role) => header.words[roles.get(role)?.[0] ?? -1] === role);
  const isPlain = hasOwnHeaders && roles.size === requiredRoles.length + fields.length;
  const texts = textColumns({ roles, fields });
  const filters = { only: unescapedFilter(only, texts), skip: unescapedFilter(skip, texts) };
  return { header, roles, fields, assigned, ...filters, dismissed: new Set([...ignored, ...replaced]), empty, isPlain };
}

/** Whether a header such as `Minimum age` names a field such as `minimumAge`. */
function isSameName(word: string, field: string): boolean {
  return word.replace(/[ -]/g, '') === folded(field).replaceAll(' ', '');
}

function assignedByOptions(header: ListHeader, options: ListOptions): Map<Role, readonly number[]> {
  const roles = new Map<Role, readonly number[]>();
  for (const { role, column } of options.columns) {
    const where = `--column ${quoted(`${roleName(role)}=${column}`)}`;
    const offsets = resolve(header, column, where);
    if (offsets.length > 1 && !['quantity', 'option', 'sale-price'].includes(role))
      throw new ToyListError({
        where: `${where} matches ${offsets.length} columns`,
        wanted: `one column; name it by its number (${offsets
          .slice(0, 5)
          .map((offset) => `#${offset + 1}`)
          .join(', ')})`,
      });
    roles.set(role, [...new Set([...(roles.get(role) ?? []), ...offsets])]);
  }
  return roles;
}

/** Parses `COLUMN=VALUE` conditions. A column name may contain `=`, so every `=` is tried as the separator. */
function filterOf(header: ListHeader, name: 'only' | 'skip', conditions: readonly string[]): RowFilter {
  const filter = new Map<number, string[]>();
  for (const condition of conditions) {
    const where = `--${name} ${quoted(condition)}`;
    const separators = [...condition.matchAll(/=/g)].map(({ index }) => index);
    const at = separators.find((index) => header.find(condition.slice(0, index)).length > 0) ?? separators[0];
    if (at === undefined) throw new ToyListError({ where, wanted: 'COLUMN=VALUE' });
    for (const offset of resolve(header, condition.slice(0, at), where))
      filter.getOrInsert(offset, []).push(folded(condition.slice(at + 1)));
  }
  return filter;
}

/** A value that is copied from the file may have an apostrophe that its cell no longer has. */
function unescapedFilter(filter: RowFilter, texts: ReadonlySet<number>): RowFilter {
  return new Map(
    filter
      .entries()
      .map(([offset, values]) => [
        offset,
        [...new Set(values.flatMap((value) => [value, unescapedCell(value, offset, texts)]))],
      ]),
  );
}

function resolve(header: ListHeader, column: string, where: string): readonly number[] {
  const offsets = header.find(column);
  if (offsets.length > 0) return offsets;
  const names = header.cells.slice(0, 100).map((_, offset) => header.quoted(offset));
  throw new ToyListError({ where, wanted: `the name of one of the columns ${names.join(', ')}` });
}

/** The columns whose text becomes part of a toy's name, or one of its optional fields. */
export function textColumns({ roles, fields }: Pick<ToyColumns, 'roles' | 'fields'>): ReadonlySet<number> {
  const textRoles: readonly Role[] = ['name', 'option', 'variant-name', 'choice', ...fields.map(fieldRole)];
  return new Set(textRoles.flatMap((role) => roles.get(role) ?? []));
}

/** Returns a row's cell in the first column with this role, such as price, or an empty string if there is none. */
export function cellOf(row: Row | undefined, { roles }: ToyColumns, role: Role): string {
  return row?.cells[roles.get(role)?.[0] ?? -1] ?? '';
}

export function cellsOf(row: Row | undefined, { roles }: ToyColumns, role: Role): readonly string[] {
  return (roles.get(role) ?? []).map((offset) => row?.cells[offset] ?? '');
}
