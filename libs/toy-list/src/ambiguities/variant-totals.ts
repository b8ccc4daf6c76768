import { folded } from '../cells/folded.js';
import { coversValues, isSingleValue } from '../cells/option-value.js';
import { linesOf, stockOf } from '../rows/inferred-parents.js';
import { oncePerCell } from '../rows/once-per-cell.js';
import type { RowSelection } from '../rows/rows-for-sale.js';
import { identifierHeader, optionHeader } from '../table/column-words.js';
import { inheritedCell, type ProductRow } from '../table/product-rows.js';
import { cellOf, type ToyColumns } from '../table/toy-columns.js';
import { confirmChoice, isConfirmed, skipChoices } from './parent-choices.js';
import { quoted, type ToyProblem } from '../toys-problem.js';

/** Only this many option columns, and as many identifier columns, are examined. That keeps the check linear. */
const columnsMax = 4;

/** A row that is not known to be a parent. */
interface Variant extends ProductRow {
  /** The folded name, without a punctuation mark at its end. */
  readonly title: string;
  /** The folded cells of the option columns. */
  readonly values: readonly string[];
  readonly stock: number;
  readonly isSold: boolean;
  /** Whether the layout of the list says that the row is a variant. */
  readonly isDeclared: boolean;
}

/**
 * Returns a problem for each row whose stock is the total of the other rows with its title. Importing such a parent
 * would double the stock, but a variant can have that stock by chance, so the user decides.
 *
 * `--ignore-others` does not confirm these rows, because users pass it for the sake of unrelated columns. The
 * confirmation is `--only "STOCK=*"`, which has no other use.
 */
export function variantTotals(columns: ToyColumns, selection: RowSelection): readonly ToyProblem[] {
  const { header, roles } = columns;
  const options = [...(roles.get('variant-name') ?? []), ...(roles.get('option') ?? [])].slice(0, columnsMax);
  const [quantity] = roles.get('quantity') ?? [];
  // Without an option column, rows with one title are rejected as duplicates.
  if (options.length === 0 || quantity === undefined || isConfirmed(columns)) return [];
  const identifiers = [...(roles.get('product') ?? []), 0, ...header.matching(identifierHeader)].slice(0, columnsMax);

  const totals = new Map<ProductRow['row'], { total: Variant; others: readonly Variant[] }>();
  for (const family of familiesOf(variantsIn(selection, columns, options), identifiers)) {
    const total = totalAmong(family);
    if (total !== undefined && !totals.has(total.row))
      totals.set(total.row, { total, others: family.filter((each) => each !== total) });
  }
  if (totals.size === 0) return [];

  const skipChoice = skipChoices([...options, ...identifiers], columns, selection, ({ row }) => totals.has(row));
  const inheritedFrom = new Set(selection.sold.flatMap(({ ancestors }) => ancestors));
  return [...totals.values()]
    .sort((a, b) => a.total.row.line - b.total.row.line)
    .map(({ total, others }) => {
      const { row, stock } = total;
      const name = quoted(inheritedCell(total, roles.get('name')?.[0] ?? -1));
      const edit = inheritedFrom.has(row) ? 'clear its options' : 'delete the row';
      return {
        where: `line ${row.line}: ${name} has a stock of ${stock}, which is the total of ${linesOf(others.map((each) => each.row))} with the same name`,
        wanted: `left out if it is their parent (${edit}), or else confirmed as a variant`,
        choices: [...skipChoice(total), confirmChoice(columns)],
      };
    });
}

const titleIn = oncePerCell((cell) => folded(cell).replace(/(?<=.)[.,;:!]$/, ''));

function variantsIn({ all, sold, parents }: RowSelection, columns: ToyColumns, options: readonly number[]): Variant[] {
  const soldRows = new Set(sold.map(({ row }) => row));
  // Shopify writes the title only into the row of the first variant, and exports no parent rows.
  const hasHandles = columns.roles.has('product') && columns.header.matching(optionHeader).length > 0;
  const heads = new Set(all.flatMap(({ row, ancestors }) => (cellOf(row, columns, 'name') === '' ? ancestors : [])));
  return all
    .filter(({ row }) => !parents.has(row))
    .map((each) => ({
      ...each,
      title: titleIn(inheritedCell(each, columns.roles.get('name')?.[0] ?? -1), columns),
      values: options.map((offset) => folded(each.row.cells[offset] ?? '')),
      stock: stockOf(each.row, columns) ?? 0,
      isSold: soldRows.has(each.row),
      isDeclared:
        each.kind === 'variant' ||
        each.ancestors.some((row) => parents.has(row)) ||
        (hasHandles && [each.row, ...each.ancestors].some((row) => heads.has(row))),
    }));
}

/**
 * Yields the groups of rows that one row may total: all rows of a title, those for sale, those of one product id, and
 * those that differ in only one option.
 */
function* familiesOf(variants: readonly Variant[], identifiers: readonly number[]): Iterable<readonly Variant[]> {
  for (const [title, rows] of Map.groupBy(variants, ({ title }) => title)) {
    if (title === '' || rows.length < 2) continue;
    yield rows;
    yield rows.filter(({ isSold }) => isSold);
    for (const offset of identifiers) yield* Map.groupBy(rows, (each) => inheritedCell(each, offset)).values();
    for (const index of rows[0]?.values.keys() ?? [])
      yield* Map.groupBy(rows, ({ values }) => values.toSpliced(index, 1).join('\n')).values();
  }
}

function totalAmong(family: readonly Variant[]): Variant | undefined {
  if (family.filter(({ isSold }) => isSold).length < 2) return undefined;
  const sum = family.reduce((units, { stock }) => units + stock, 0);
  // Only negative stock allows more than two rows with half of the sum.
  const candidates = family.filter(({ stock, isSold }) => isSold && stock > 0 && stock * 2 === sum).slice(0, 2);
  return candidates.find((candidate) => {
    const stocked = family.filter((each) => each !== candidate && each.stock !== 0);
    const differences = candidate.values
      .map((value, index) => ({ value, others: stocked.map(({ values }) => values[index] ?? '') }))
      .filter(({ value, others }) => others.some((other) => other !== value));
    if (differences.some(({ value, others }) => coversValues(value, others))) return true;
    // Two variants often have the same stock.
    if (stocked.length < 2 || candidate.isDeclared) return false;
    const hasTwin = stocked.some(({ values }) => values.every((value, index) => value === candidate.values[index]));
    return hasTwin || !differences.every(({ value }) => isSingleValue(value));
  });
}
