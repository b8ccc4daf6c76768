import type { RowRemark } from '@toystore/contracts';
import { identifierHeader, parentHeader, statusHeader } from '../table/column-words.js';
import { matchesPattern } from '../cells/folded.js';
import { withInferredParents } from './inferred-parents.js';
import { foldedOnce } from './once-per-cell.js';
import { inheritedCell, type ProductRow, productRows, type Row, type RowKind } from '../table/product-rows.js';
import { flagOf, isForSale, statusOf } from '../table/status-words.js';
import { cellOf, cellsOf, type Role, type ToyColumns } from '../table/toy-columns.js';
import { clipped, quoted } from '../toys-problem.js';

/** The CSV rows that become toys, and the skipped rows with the reason for skipping each. */
export interface RowSelection {
  readonly all: readonly ProductRow[];
  readonly sold: readonly ProductRow[];
  readonly skipped: readonly RowRemark[];
  /** The rows that only describe a product whose variants have rows of their own. */
  readonly parents: Parents;
  /** The product rows that are left out only because their variants are sold as separate toys instead. */
  readonly replaced: readonly ProductRow[];
  /** The rows of products and variants that a status column excludes, whatever `--only` and `--skip` do. */
  readonly withdrawn: readonly WithdrawnRow[];
}

export interface WithdrawnRow {
  readonly each: ProductRow;
  readonly reason: string;
}

type Parents = ReadonlyMap<Row, RowKind>;

/** Selects the rows that are for sale, according to the status columns and to `--only` and `--skip`. */
export function selectRows(rows: readonly Row[], columns: ToyColumns): RowSelection {
  const first = (role: Role): number => columns.roles.get(role)?.[0] ?? -1;
  const relating = { name: first('name'), product: first('product'), kind: first('kind'), parent: first('parent') };
  // A row without a name counts as a variant only if the list has a column that distinguishes variants.
  const hasVariants = (['product', 'kind', 'option', 'variant-name'] as const).some((role) => columns.roles.has(role));
  const declared: readonly ProductRow[] = hasVariants
    ? productRows(columns.header, rows, relating)
    : rows.map((row) => ({ row, kind: 'product', ancestors: [] }));
  const all = withInferredParents(declared, columns);
  const parents = new Map(all.filter(isParent).map(({ row, kind }) => [row, kind]));
  const hasDefaultView = rows.some((row) => cellOf(row, columns, 'store-view') === '');
  const sold: ProductRow[] = [];
  const skipped: RowRemark[] = [];
  const withdrawn: WithdrawnRow[] = [];
  for (const each of all) {
    const view = hasDefaultView ? cellOf(each.row, columns, 'store-view') : '';
    const unusable =
      whyMalformed(each) ?? (view === '' ? undefined : `it repeats a product for the store view ${quoted(view)}`);
    const status = unusable === undefined ? whyWithdrawn(each, columns, parents) : undefined;
    const withdrawal = unusable === undefined ? (status ?? whyWithdrawnByOnly(each, columns, parents)) : undefined;
    if (withdrawal !== undefined && !isAttachment(each, columns)) withdrawn.push({ each, reason: withdrawal });
    const reason = unusable ?? status ?? whyFiltered(each, columns, parents) ?? whyNoToy(each, columns);
    if (reason === undefined) sold.push(each);
    else skipped.push({ line: each.row.line, name: clipped(inheritedCell(each, relating.name)), reason });
  }
  const replaced = all.filter(
    (each) =>
      isParent(each) && (whyWithdrawn(each, columns, parents) ?? whyFiltered(each, columns, parents)) === undefined,
  );
  return { all, sold, skipped, parents, replaced, withdrawn };
}

function isParent({ kind }: ProductRow): boolean {
  return kind === 'parent' || kind === 'inferred-parent';
}

function whyMalformed({ row, ancestors }: ProductRow): string | undefined {
  const product = ancestors.find(({ defect }) => defect !== undefined);
  return row.defect ?? (product && `the row of its product on line ${product.line} is malformed`);
}

/** Whether the row only adds something, such as an image or a video, to a product. */
export function isAttachment(each: ProductRow, columns: ToyColumns): boolean {
  const isUnnamed = each.kind === 'product' && cellOf(each.row, columns, 'name') === '';
  return (each.kind === 'attachment' || isUnnamed) && whyNoToy(each, columns) !== undefined;
}

export function whyNoToy(each: ProductRow, columns: ToyColumns): string | undefined {
  const { row, kind, ancestors } = each;
  if (isParent(each)) return 'its variants are imported instead';
  const hasStock = cellsOf(row, columns, 'quantity').some((cell) => /[1-9]/.test(cell));
  if (kind === 'set' && !hasStock)
    return `a product of the type ${quoted(cellOf(row, columns, 'kind'))} has no stock of its own`;
  if (kind === 'attachment' && !hasStock) return `it is a row of the type ${quoted(cellOf(row, columns, 'kind'))}`;
  const roles = ['quantity', 'price', 'option', 'variant-name'] as const;
  // An image row repeats the product's handle, which may also serve as an option.
  const isBlank = roles
    .flatMap((role) => columns.roles.get(role) ?? [])
    .every((offset) => !row.cells[offset] || columns.roles.get('product')?.includes(offset));
  if (ancestors.length > 0 && kind !== 'variant' && isBlank) return 'it only adds an image or details to a product';
  return undefined;
}

/**
 * Returns the values in one column that decide whether a row is imported for sale: the row's own or inherited value,
 * and those of its parent product rows that are not sold themselves. If no type column marks a parent as such, only its
 * status counts, so that filtering out the parent's name or id does not also remove its variants.
 */
export function decidingCells(
  each: ProductRow,
  offset: number,
  columns: ToyColumns,
  parents: Parents,
): readonly string[] {
  if (each.ancestors.length === 0) return [each.row.cells[offset] ?? ''];
  const has = (role: Role): boolean => columns.roles.get(role)?.includes(offset) === true;
  if (has('kind') || parentHeader.test(columns.header.words[offset] ?? '')) return [inheritedCell(each, offset)];
  const isStatus = (value: string): boolean =>
    has('status') ||
    (!has('quantity') &&
      !identifierHeader.test(columns.header.words[offset] ?? '') &&
      (flagOf(value) ?? statusOf(value)) !== undefined);
  const ofParents = each.ancestors.flatMap((parent) => {
    const cell = parent.cells[offset] ?? '';
    const kind = parents.get(parent);
    return cell !== '' && kind !== undefined && (kind === 'parent' || isStatus(foldedOnce(cell, columns)))
      ? [cell]
      : [];
  });
  return [inheritedCell(each, offset), ...ofParents];
}

function whyWithdrawn(each: ProductRow, columns: ToyColumns, parents: Parents): string | undefined {
  for (const offset of columns.roles.get('status') ?? []) {
    const word = columns.header.words[offset] ?? '';
    const why = excludingCell(each, offset, columns, parents, (value) => isForSale(value, word) === false);
    if (why !== undefined) return why;
  }
  return undefined;
}

/** `--only` replaces the reading of a status column, but a value such as `archived` that it omits keeps its meaning. */
function whyWithdrawnByOnly(each: ProductRow, columns: ToyColumns, parents: Parents): string | undefined {
  for (const [offset, patterns] of columns.only) {
    const word = columns.header.words[offset] ?? '';
    if (!statusHeader.test(word)) continue;
    const withdraws = (value: string): boolean =>
      isForSale(value, word) === false && !patterns.some((pattern) => matchesPattern(pattern, value));
    const why = excludingCell(each, offset, columns, parents, withdraws);
    if (why !== undefined) return why;
  }
  return undefined;
}

function whyFiltered(each: ProductRow, columns: ToyColumns, parents: Parents): string | undefined {
  for (const name of ['only', 'skip'] as const) {
    for (const [offset, patterns] of columns[name]) {
      const isListed = (value: string): boolean => patterns.some((pattern) => matchesPattern(pattern, value));
      const why = excludingCell(each, offset, columns, parents, (value) => isListed(value) === (name === 'skip'));
      if (why !== undefined) return `${why} (--${name})`;
    }
  }
  return undefined;
}

/** Describes the first deciding cell of a column that `excludes` the row, if there is one. */
function excludingCell(
  each: ProductRow,
  offset: number,
  columns: ToyColumns,
  parents: Parents,
  excludes: (value: string) => boolean,
): string | undefined {
  const cell = decidingCells(each, offset, columns, parents).find((text) => excludes(foldedOnce(text, columns)));
  if (cell === undefined) return undefined;
  const source = [each.row, ...each.ancestors].find(({ cells }) => (cells[offset] ?? '') === cell);
  const owner = source === each.row ? '' : ` for its product on line ${source?.line}`;
  return `${columns.header.quoted(offset)} is ${cell === '' ? 'empty' : quoted(cell)}${owner}`;
}
