import { normalized } from '../cells/normalized.js';
import { keyHeader } from './column-words.js';
import type { ListHeader } from './list-header.js';

/** A row of the file that is not empty. */
export interface Row {
  /** The line of the file on which the row starts. */
  readonly line: number;
  readonly cells: readonly string[];
  /** The cells as the file has them, if an escaping apostrophe may have been removed from `cells`. */
  readonly written?: readonly string[];
  /** Why the row is not well-formed. Its cells are then only good enough to find the rows that depend on it. */
  readonly defect?: string;
}

/**
 * The type of a CSV row. A `parent` is a product sold only as its variants, and a `set` is a bundle of other products.
 * An `inferred-parent` has variants, although no type column marks it as a parent.
 */
export type RowKind = 'product' | 'parent' | 'inferred-parent' | 'variant' | 'set' | 'attachment';

/** A CSV row with its kind, such as parent or variant, and the rows that describe its product. */
export interface ProductRow {
  readonly row: Row;
  readonly kind: RowKind;
  /** The rows from which this row inherits product data, nearest first. One may be the product's first variant. */
  readonly ancestors: readonly Row[];
}

/** The indexes of the columns that link variants to their products. A missing column has the index -1. */
export interface RelatingColumns {
  readonly name: number;
  readonly product: number;
  readonly kind: number;
  readonly parent: number;
}

const kinds: readonly (readonly [RowKind, RegExp])[] = [
  ['variant', /^(?:variant|variation)(?:,|$)/i],
  ['parent', /^(?:variable|configurable|parent)(?:,|$)/i],
  ['set', /^(?:grouped|bundle|external)$/i],
  ['attachment', /^(?:image|video|media|rule)$/i],
];

/** Parses the type cell of a row in an e-commerce CSV export. An unknown type counts as an ordinary product. */
export function kindOf(cell: string): RowKind {
  return kinds.find(([, pattern]) => pattern.test(cell))?.[0] ?? 'product';
}

/** Finds the column that links variants to their parent product, by its values, as its header may be localized. */
export function parentColumnIn(header: ListHeader, rows: readonly Row[], kind: number): readonly number[] {
  const parents = parentsByKey(header, rows, kind);
  const keys = header.matching(keyHeader);
  const variants = rows.filter(({ cells }) => kindOf(cells[kind] ?? '') === 'variant');
  const counts = header.cells.map((_, offset) =>
    keys.includes(offset) ? 0 : variants.filter(({ cells }) => parents.has(cells[offset] ?? '')).length,
  );
  const most = Math.max(...counts);
  return most === 0 ? header.matching(/^parent$/) : [counts.lastIndexOf(most)];
}

function parentsByKey(header: ListHeader, rows: readonly Row[], kind: number): ReadonlyMap<string, Row> {
  const keys = header.matching(keyHeader);
  const parents = new Map<string, Row>();
  for (const row of rows.filter(({ cells }) => kindOf(cells[kind] ?? '') === 'parent')) {
    for (const offset of keys) {
      const key = row.cells[offset] ?? '';
      const isId = header.words[offset]?.startsWith('id') === true;
      // Another tool may have saved the id 3 as 3.0, while the reference is still `id:3`.
      if (key !== '') parents.set(isId ? `id:${key.replace(/[.,]0+$/, '')}` : key, row);
    }
  }
  return parents;
}

/**
 * Links each row to its product: by the parent that it names, by a shared handle or id, or else by its position after
 * the product's row.
 */
export function productRows(header: ListHeader, rows: readonly Row[], columns: RelatingColumns): readonly ProductRow[] {
  const parents = parentsByKey(header, rows, columns.kind);
  const byHandle = new Map<string, Row>();
  const [key = -1] = header.matching(keyHeader);
  const namedByKey = Map.groupBy(
    rows.filter(({ cells }) => cells[columns.name] && cells[key]),
    ({ cells }) => cells[key],
  );
  const withVariants = new Set<Row | undefined>();
  let previous: Row | undefined;
  const linked = rows.map((row): ProductRow => {
    const cell = (offset: number): string => row.cells[offset] ?? '';
    const kind = kindOf(cell(columns.kind));
    const handle = normalized(cell(columns.product), 'NFC').toLowerCase();
    const isVariant = kind === 'variant';
    let head: Row | undefined;
    if (isVariant && columns.parent !== -1) head = parents.get(cell(columns.parent));
    else if (handle !== '') head = byHandle.get(handle);
    else if (cell(columns.name) === '') head = namedByKey.get(cell(key))?.[0] ?? previous;
    else if (isVariant) head = previous;
    if (head === undefined && !isVariant) {
      previous = row;
      byHandle.set(handle, row);
    }
    if (isVariant) withVariants.add(head);
    return { row, kind, ancestors: head === undefined ? [] : [head] };
  });
  return linked.map((each) => (withVariants.has(each.row) ? { ...each, kind: 'parent' } : each));
}

/** Returns a row's cell, or its product's cell if the row's own is empty. */
export function inheritedCell({ row, ancestors }: ProductRow, offset: number): string {
  return row.cells[offset] || (ancestors.find(({ cells }) => cells[offset])?.cells[offset] ?? '');
}
