import { parseArgs } from 'node:util';
import { productFields, type ToyListOptionName, toyListOptions, type ToyListOptions } from '@toystore/contracts';
import type { DecimalMark } from '../cells/decimal-number.js';
import { quoted, ToyListError } from '../toys-problem.js';

export const assignableRoles = [
  'name',
  'quantity',
  'price',
  'sale-price',
  'discount',
  'surcharge',
  'option',
  'product',
  'currency',
] as const;
export type AssignableRole = (typeof assignableRoles)[number] | `field:${string}`;

/** The role of an optional product field. The prefix lets a field have the name of another role, such as `status`. */
export const fieldRole = (field: string): AssignableRole => `field:${field}`;

/** A role as options and reports spell it. */
export const roleName = (role: string): string => role.replace(/^field:/, '');

/** The options as they are given. They include `--encoding`, so that every offered option works in every place. */
export type GivenOptions = ToyListOptions & { readonly encoding?: readonly string[] };
const knownOptions = [...toyListOptions, { name: 'encoding', value: 'name' }] as const;

/** The options of an import after validation. Column names are resolved later, against the header. */
export interface ListOptions {
  readonly columns: readonly { readonly role: AssignableRole; readonly column: string }[];
  readonly ignore: readonly string[];
  readonly ignoreOthers: boolean;
  /** The row filters given with `--only`, each in the form `COLUMN=VALUE`. */
  readonly only: readonly string[];
  readonly skip: readonly string[];
  readonly skipInvalid: boolean;
  readonly roundPrices: boolean;
  readonly bringBack: boolean;
  readonly longNames: 'reject' | 'shorten' | 'skip';
  readonly defaultQuantity: number | undefined;
  readonly decimalMark: DecimalMark | undefined;
}

const singleRoles: readonly AssignableRole[] = ['name', 'price', 'discount', 'surcharge', 'product', 'currency'];

/** @throws ToyListError if an option has an invalid value */
export function readListOptions(given: ToyListOptions): ListOptions {
  const last = (name: ToyListOptionName, pattern: RegExp, wanted: string): string | undefined => {
    const value = given[name]?.at(-1);
    if (value === undefined || pattern.test(value)) return value;
    throw new ToyListError({ where: `--${name} ${quoted(value)}`, wanted });
  };
  const isSet = (name: ToyListOptionName): boolean => last(name, /^(?:true|false)$/, 'true or false') === 'true';
  const quantity = last('default-quantity', /^\d{1,9}$/, 'a whole number from 0 to 999999999');
  const mark = last('decimal-mark', /^(?:point|comma)$/, 'point or comma');
  const longNames = last('long-names', /^(?:reject|shorten|skip)$/, 'reject, shorten or skip') ?? 'reject';
  const columns = [...new Set(given.column)].map(readAssignment);
  const repeated = [...singleRoles, ...productFields().map(fieldRole)].find(
    (single) => columns.filter(({ role }) => role === single).length > 1,
  );
  if (repeated !== undefined)
    throw new ToyListError({ where: `--column ${roleName(repeated)}=…`, wanted: 'given only once' });
  return {
    columns,
    ignore: given.ignore ?? [],
    ignoreOthers: isSet('ignore-others'),
    only: given.only ?? [],
    skip: given.skip ?? [],
    skipInvalid: isSet('skip-invalid'),
    roundPrices: isSet('round-prices'),
    bringBack: isSet('bring-back'),
    longNames: longNames as ListOptions['longNames'],
    defaultQuantity: quantity === undefined ? undefined : Number(quantity),
    decimalMark: mark === undefined ? undefined : mark === 'point' ? '.' : ',',
  };
}

function readAssignment(text: string): ListOptions['columns'][number] {
  const roles = [...assignableRoles, ...productFields().map(fieldRole)];
  const role = roles.find((each) => text.toLowerCase().startsWith(`${roleName(each).toLowerCase()}=`));
  if (role !== undefined) return { role, column: text.slice(roleName(role).length + 1) };
  throw new ToyListError({
    where: `--column ${quoted(text)}`,
    wanted: `ROLE=COLUMN, where ROLE is one of ${roles.map(roleName).join(', ')}`,
  });
}

/**
 * Parses `TOYS_CSV_OPTIONS`, which holds options as they are typed after `lab toys import`.
 *
 * @throws ToyListError
 */
export function optionsInSetting(setting: string): GivenOptions {
  const part = /"([^"]*)"|'([^']*)'/g;
  const invalid = (why: string): ToyListError =>
    new ToyListError({
      where: `TOYS_CSV_OPTIONS (${why})`,
      wanted: `a list of the options ${knownOptions.map(({ name }) => `--${name}`).join(', ')}, with quotes around values that contain spaces`,
    });
  if (/["']/.test(setting.replace(part, ''))) throw invalid('a quote is not closed');
  const args = (setting.match(/(?:"[^"]*"|'[^']*'|[^\s"'])+/g) ?? []).map((word) => word.replace(part, '$1$2'));
  const options = Object.fromEntries(
    knownOptions.map(({ name, value }) => [name, { type: value ? 'string' : 'boolean', multiple: true }] as const),
  );
  try {
    return optionsInQuery(parseArgs({ args, options }).values);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code?.startsWith('ERR_PARSE_ARGS') !== true) throw error;
    throw invalid((error as Error).message.split(/\.\s/, 1)[0] ?? '');
  }
}

/** Picks the options from a parsed query string, in which a repeated parameter is an array. */
export function optionsInQuery(query: Readonly<Record<string, unknown>>): GivenOptions {
  return Object.fromEntries(
    knownOptions.flatMap(({ name }) => (query[name] === undefined ? [] : [[name, [query[name]].flat().map(String)]])),
  );
}
