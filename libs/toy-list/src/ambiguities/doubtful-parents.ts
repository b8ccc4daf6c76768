import {
  identifierHeader,
  kindHeader,
  optionHeader,
  optionLikeHeader,
  variantNameHeader,
} from '../table/column-words.js';
import { describingOptions, linesOf, stockOf } from '../rows/inferred-parents.js';
import { keyIn, keyIndexes, referencesIn } from '../table/parent-references.js';
import { inheritedCell, type ProductRow, type Row } from '../table/product-rows.js';
import { isAttachment, type RowSelection } from '../rows/rows-for-sale.js';
import { foldedOnce } from '../rows/once-per-cell.js';
import { inertColumns } from '../table/shop-layouts.js';
import { cellOf, type ToyColumns } from '../table/toy-columns.js';
import { toyNameOf } from '../rows/toy-name.js';
import { confirmChoice, isConfirmed, skipChoices } from './parent-choices.js';
import { quoted, skipInvalid, type ToyProblem } from '../toys-problem.js';

/** Only this many characters of a name or an identifier are searched for the name of a parent product. */
const prefixLengthMax = 100;
/** The most `--skip` options in one choice. */
const skipsMax = 25;

/**
 * Returns a problem for each inferred parent row whose stock differs from the total of its variants, because that row
 * may be a toy of its own.
 */
export function parentsWithOwnStock(
  columns: ToyColumns,
  { all, sold, replaced }: RowSelection,
): readonly (ToyProblem & { readonly line: number })[] {
  const variantsOf = new Map<Row, Row[]>();
  for (const { row, ancestors } of all.filter(({ kind }) => kind !== 'parent' && kind !== 'inferred-parent'))
    for (const parent of ancestors) variantsOf.getOrInsert(parent, []).push(row);
  const withSoldVariants = new Set(sold.flatMap(({ ancestors }) => ancestors));
  return replaced.flatMap(({ row, kind }) => {
    const variants = variantsOf.get(row) ?? [];
    const [stock, total] = [stockOf(row, columns), totalOf(variants, columns)];
    if (kind !== 'inferred-parent' || !withSoldVariants.has(row) || !stock || stock === total) return [];
    return {
      where: `${describe(row, columns)} has a stock of ${stock}, but its variants on ${linesOf(variants)} have ${total}`,
      wanted: 'a parent with their total or no stock, or else be listed as one more variant',
      choices: [{ ...skipInvalid, effect: 'import only the variants of such rows, and skip every invalid row' }],
      line: row.line,
    };
  });
}

/**
 * Returns a problem for rows that may be parent products. The evidence is too weak to skip them automatically, but too
 * strong to import them as toys without confirmation.
 */
export function suspectedParents(columns: ToyColumns, selection: RowSelection): readonly ToyProblem[] {
  const references = unusedReferences(columns, selection);
  // Only one column can name the parent, so the columns are decided one at a time.
  return references.length > 0 || isConfirmed(columns)
    ? references.slice(0, 1)
    : totalsOfSimilarRows(columns, selection);
}

/** Finds unused columns whose values all identify rows that may be parent products (no own stock, or not for sale). */
function unusedReferences(columns: ToyColumns, selection: RowSelection): readonly ToyProblem[] {
  const { all, sold } = selection;
  const { header, roles, dismissed, empty } = columns;
  if (roles.has('parent')) return [];
  const rows = all.map(({ row }) => row);
  const isSold = new Set(sold.map(({ row }) => row));
  // An image or a video has an id of its own, or its product's handle, but is never a parent.
  const products = all.filter((each) => !isAttachment(each, columns)).map(({ row }) => row);
  const keys = keyIndexes(header, products, roles.get('name')?.[0] ?? -1);
  const inert = inertColumns(header);
  const decided = new Set([...[...roles.values()].flat(), ...dismissed, ...empty, ...(inert ?? [])]);
  const standalone = inert === undefined ? undefined : standaloneRows(selection, columns);
  return [...header.cells.keys()].flatMap((offset) => {
    const resolves = (key: string): boolean =>
      key === '' || keys.some((index) => index.offset !== offset && index.rows.has(key));
    if (decided.has(offset) || !rows.every((row) => resolves(keyIn(row, offset)))) return [];
    const references = referencesIn(rows, offset, keys);
    const families = [...Map.groupBy(references.keys(), (row) => references.get(row) as Row)];
    const suspects = families.filter(([parent, variants]) => {
      const stock = stockOf(parent, columns);
      const isParent = !isSold.has(parent) || !stock || stock === totalOf(variants, columns);
      return isParent && !references.has(parent) && !standalone?.has(parent) && variants.some((row) => isSold.has(row));
    });
    const [first] = suspects;
    // A numeric column needs stronger evidence, because a number such as an age often equals a row's id by chance.
    const isNumeric = references.keys().every((row) => /^\d+$/.test(keyIn(row, offset)));
    if (first === undefined || (isNumeric && suspects.length < families.length)) return [];
    const ignore = header.option('ignore', offset);
    // As the product column, a column in which the parent names itself would not mark it as a parent.
    const canLink =
      !columns.assigned.has('product') &&
      !keys.some((index) => index.offset !== offset && index.rows.has(keyIn(first[0], offset)));
    const parents = new Set(suspects.map(([parent]) => parent));
    const isParent = ({ row }: ProductRow): boolean => parents.has(row);
    const skips = sold.filter(isParent).flatMap(
      skipChoices(
        keys.map((index) => index.offset),
        columns,
        selection,
        isParent,
      ),
    );
    const canSkip = skips.length === parents.size && skips.length <= skipsMax;
    const options = canLink
      ? header.option('column', offset, { role: 'product' })
      : [...skips.map((each) => each.options), ignore].join(' ');
    return {
      where: `${describe(first[0], columns)} looks like the parent of ${linesOf(first[1])}, because the column ${header.quoted(offset)} refers to it`,
      wanted: 'decided with --column "product=COLUMN" if that column names the parent, or else with --ignore "COLUMN"',
      choices: [
        ...(canLink || canSkip ? [{ options, effect: 'sell only the variants' }] : []),
        { options: ignore, effect: 'do not link rows by this column' },
      ],
    };
  });
}

/** Finds likely parent products: rows whose name or id is a prefix of other rows', and that seem to total them. */
function totalsOfSimilarRows(columns: ToyColumns, selection: RowSelection): readonly ToyProblem[] {
  const { sold } = selection;
  const { header, roles } = columns;
  const knownOptions = [optionHeader, variantNameHeader].flatMap((known) => header.matching(known));
  const standalone = standaloneRows(selection, columns);
  const isShopExport = inertColumns(header) !== undefined;
  const optionLike = header.matching(optionLikeHeader).filter((offset) => !columns.empty.has(offset));
  // In a hand-made list, a parent may have a handle of its own, so a total stock or a missing colour remains suspicious.
  const isSettled = (row: Row): boolean =>
    standalone.has(row) && (isShopExport || (!stockOf(row, columns) && optionLike.every((at) => row.cells[at])));
  const candidates = sold.filter(
    ({ row, kind }) =>
      kind === 'product' &&
      !isSettled(row) &&
      cellOf(row, columns, 'name') !== '' &&
      // A row with a value in a variant option column, such as colour, is not a parent product, whatever its stock is.
      knownOptions.every((offset) => !row.cells[offset]) &&
      // The store's own CSV export has three columns and no parent products, and must always be accepted.
      (header.cells.length > 3 || stockOf(row, columns) === undefined),
  );
  const toyName = (each: ProductRow): string => {
    const { product, suffix } = toyNameOf(each, columns);
    return product + suffix;
  };
  const summaryAmong = summaryFinder(columns);
  const problems = new Map<Row, ToyProblem>();
  const keys = [...(roles.get('name') ?? []), ...header.matching(identifierHeader).slice(0, 3)];
  for (const offset of keys) {
    const keyOf = (each: ProductRow): string => inheritedCell(each, offset).slice(0, prefixLengthMax).toLowerCase();
    const byKey = Map.groupBy(candidates, keyOf);
    const similar = new Map<string, ProductRow[]>();
    for (const each of sold) {
      const key = keyOf(each);
      for (const { index } of key.matchAll(/(?<=[\p{L}\p{N}])(?![\p{L}\p{N}])/gu))
        if (byKey.has(key.slice(0, index))) similar.getOrInsert(key.slice(0, index), []).push(each);
    }
    for (const [key, family] of similar) {
      if (family.length < 2) continue;
      const rows = family.map(({ row }) => row);
      const parent = summaryAmong(rows, byKey.get(key) ?? []);
      // Skip rows that share a toy name. The duplicate check reports them and suggests a column that distinguishes
      // them.
      if (parent === undefined || new Set(family.map(toyName)).size < family.length) continue;
      const stock = stockOf(parent, columns) ? 'their total stock' : 'no stock';
      problems.set(parent, {
        where: `${describe(parent, columns)} looks like the parent of ${linesOf(rows.filter((row) => row !== parent))}, and has ${stock}`,
        wanted: 'left out of the list, unless it is a toy of its own (docs/store/catalog.md#variants)',
      });
    }
  }
  if (problems.size === 0) return [];
  const offsets = [...keys, ...describingOptions(columns)];
  const skipChoice = skipChoices(offsets, columns, selection, ({ row }) => problems.has(row));
  return sold.flatMap((each) => {
    const problem = problems.get(each.row);
    return problem === undefined ? [] : { ...problem, choices: [...skipChoice(each), confirmChoice(columns)] };
  });
}

/** Returns the rows that are products without variants, according to their type or to a handle that no other row has. */
function standaloneRows({ all }: RowSelection, columns: ToyColumns): ReadonlySet<Row> {
  const products = all.filter((each) => !isAttachment(each, columns));
  const types = columns.header.matching(kindHeader);
  const [handle = -1] = columns.roles.get('product') ?? [];
  const byHandle = Map.groupBy(products, (each) => foldedOnce(inheritedCell(each, handle), columns));
  byHandle.delete('');
  const unrelated = products.filter(({ kind }) => kind === 'product');
  const typed = types.flatMap((offset) => {
    const ofType = (type: RegExp): readonly ProductRow[] =>
      unrelated.filter(({ row }) => type.test(row.cells[offset] ?? ''));
    // Next to rows of an unknown type, such as BigCommerce's "SKU", a "Product" may be their parent.
    return ofType(/^product$/i).length === unrelated.length ? unrelated : ofType(/^simple(?:,|$)/i);
  });
  const alone = [...byHandle.values()].filter((rows) => rows.length === 1).flat();
  return new Set([...typed, ...alone].map(({ row }) => row));
}

/**
 * Returns a function that finds the candidate that looks like a summary of the other rows: its stock is their total, or
 * is missing.
 */
function summaryFinder(
  columns: ToyColumns,
): (rows: readonly Row[], candidates: readonly ProductRow[]) => Row | undefined {
  const options = describingOptions(columns);
  const optionLike = columns.header.matching(optionLikeHeader);
  return (rows, candidates) => {
    const total = totalOf(rows, columns);
    const stockedCount = rows.filter((row) => (stockOf(row, columns) ?? 0) > 0).length;
    const hasOneName = rows.filter((row) => cellOf(row, columns, 'name') !== '').length === 1;
    const emptyOnce = optionLike.filter((offset) => rows.filter(({ cells }) => !cells[offset]).length === 1);
    return candidates.find(({ row }) => {
      const stock = stockOf(row, columns);
      // The only row without a colour or size is a likely parent if its stock is zero, missing or the others' total.
      if (emptyOnce.some((offset) => !row.cells[offset])) return !stock || stock * 2 === total;
      if (!hasOneName && options.some((offset) => row.cells[offset])) return false;
      return stock === undefined ? stockedCount >= 2 : stockedCount >= 3 && stock * 2 === total;
    })?.row;
  };
}

function describe(row: Row, columns: ToyColumns): string {
  return `line ${row.line}: ${quoted(cellOf(row, columns, 'name'))}`;
}

function totalOf(rows: readonly Row[], columns: ToyColumns): number {
  return rows.reduce((sum, row) => sum + (stockOf(row, columns) ?? 0), 0);
}
