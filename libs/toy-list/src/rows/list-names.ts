import { identifierHeader } from '../table/column-words.js';
import type { ListOptions } from '../table/list-options.js';
import type { ProductRow } from '../table/product-rows.js';
import type { ToyColumns } from '../table/toy-columns.js';
import {
  isTooLong,
  type NameParts,
  namePartsOf,
  nameWith,
  type ShortenedName,
  shortenedNames,
  taggedSiblingsIn,
  type ToyName,
  type VariantOption,
} from './toy-name.js';

/** The prices of the catalog's toys in cents, by name. */
export type ExistingToys = ReadonlyMap<string, number>;

export interface NamingContext {
  readonly columns: ToyColumns;
  readonly options: ListOptions;
  readonly existing: ExistingToys;
  readonly removed: ExistingToys;
}

/** `text` is the toy's name, after any shortening. */
export type ListedName = ToyName & ShortenedName;

/** Of the options that a title repeats, this many are tried with and without, to find the row's toy in the catalog. */
const repeatedOptionsMax = 3;

/**
 * Names the toy of each row. The row of a stored toy, even a removed one, keeps that toy's spelling, because the import
 * would otherwise add it again as a new toy.
 */
export function listNames(rows: readonly ProductRow[], context: NamingContext): readonly ListedName[] {
  const { columns, options, existing, removed } = context;
  const parts = rows.map((row) => namePartsOf(row, columns));
  const names = namesOf(parts, context);
  const stored = new Map([...removed, ...existing]);
  const isNew = ({ text, contested }: ListedName): boolean => !stored.has(contested ?? text);
  if (stored.size === 0 || !names.some(isNew)) return names;
  const spellings = [...(removed.size > 0 ? [parts] : []), ...earlierSpelling(parts, columns)];
  const others = spellings.map((each) => namesOf(each, { ...context, existing: stored }));
  const siblingCountOf = taggedSiblingsIn(stored);
  // An import that has settled the contest for a removed toy's name has tagged both rows.
  const isOpenContest = ({ text }: ListedName): boolean => !options.bringBack && siblingCountOf(text) < 2;
  const isStored = (name: ListedName | undefined): boolean =>
    name !== undefined && (name.contested === undefined ? stored.has(name.text) : isOpenContest(name));
  return names.map((name, offset) => (isNew(name) && others.map((each) => each[offset]).find(isStored)) || name);
}

/**
 * A catalog that 0.11.0 filled has names with an escaping apostrophe, such as `Kite ('+3)`, and without the choices of
 * Wix's newer format. Returns that spelling, if it differs in any row.
 */
function earlierSpelling(
  parts: readonly NameParts[],
  { header, roles }: ToyColumns,
): readonly (readonly NameParts[])[] {
  const unread = header.matching(/^product option choices/).filter((offset) => roles.get('choice')?.includes(offset));
  const differs = ({ column, isEscaped }: VariantOption): boolean => isEscaped || unread.includes(column);
  if (!parts.some(({ options }) => options.some(differs))) return [];
  const earlier = (option: VariantOption): readonly VariantOption[] =>
    unread.includes(option.column) ? [] : [{ ...option, value: `${option.isEscaped ? "'" : ''}${option.value}` }];
  return [parts.map(({ title, options }) => ({ title, options: options.flatMap(earlier) }))];
}

/**
 * An option that the title repeats is appended only if it distinguishes rows with that title.
 * That depends on the other rows, so a row keeps the spelling under which the catalog has it.
 */
function namesOf(parts: readonly NameParts[], { columns, options, existing }: NamingContext): readonly ListedName[] {
  const named = (keeps: (option: VariantOption) => boolean): readonly ListedName[] => {
    const names = parts.map((each) => nameWith(each, (option) => !option.isInTitle || keeps(option)));
    const short = options.longNames === 'shorten' ? shortenedNames(names, existing) : [];
    return names.map((name, offset) => ({ ...name, ...(short[offset] ?? { text: name.product + name.suffix }) }));
  };
  const repeated = parts.map((each) => each.options.filter(({ isInTitle }) => isInTitle));
  const repeatedCount = repeated.reduce((most, { length }) => Math.max(most, length), 0);
  if (repeatedCount === 0) return named(() => false);

  const preferred = named(distinguishing(parts, columns));
  // A catalog that 0.6.0 filled stores its toys under these names. Without them, an import would add each toy again.
  const plain = named(() => false);
  const plainRows = Map.groupBy(plain, ({ text }) => text);
  const known = [unambiguousIn(existing, plain), unambiguousIn(existing, preferred)];
  const knownAt = (offset: number): ListedName | undefined => known.find((names) => names[offset])?.[offset];
  // The bits of `kept` select the repeated options.
  for (let kept = 1; kept < 2 ** Math.min(repeatedCount, repeatedOptionsMax); kept++) {
    if (existing.size === 0 || parts.every((_, offset) => knownAt(offset))) break;
    const selected = new Set(repeated.flatMap((each) => each.filter((_, bit) => ((kept >> bit) & 1) === 1)));
    known.push(
      unambiguousIn(
        existing,
        named((option) => selected.has(option)),
      ),
    );
  }
  return preferred.map((name, offset) => {
    const short = plain[offset] ?? name;
    const isUnique = plainRows.get(short.text)?.length === 1;
    // An earlier import with `--skip-invalid` took the first of the rows that share a name, and skipped the others.
    const wasImported = options.skipInvalid === true && existing.has(short.text) && !existing.has(name.text);
    return knownAt(offset) ?? (wasImported || (isUnique && isTooLong(name.text)) ? short : name);
  });
}

/** Replaces each name with undefined, unless the catalog has it and no other row does. */
export function unambiguousIn(
  existing: ExistingToys,
  names: readonly ListedName[],
): readonly (ListedName | undefined)[] {
  const rows = Map.groupBy(names, ({ text }) => text);
  return names.map((name) => (existing.has(name.text) && rows.get(name.text)?.length === 1 ? name : undefined));
}

function distinguishing(parts: readonly NameParts[], { header }: ToyColumns): (option: VariantOption) => boolean {
  // A handle usually repeats its title, and distinguishes products rather than their variants.
  const identifiers = header.matching(identifierHeader);
  const keyOf = ({ column, value }: VariantOption): string => `${column} ${value.toLowerCase()}`;
  const differing = new Set<VariantOption>();
  for (const variants of Map.groupBy(parts, ({ title }) => title.product).values())
    for (const same of Map.groupBy(
      variants.flatMap(({ options }) => options),
      keyOf,
    ).values())
      if (same.length < variants.length) for (const option of same) differing.add(option);
  return (option) => differing.has(option) && !identifiers.includes(option.column);
}
