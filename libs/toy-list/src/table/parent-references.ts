import { normalized } from '../cells/normalized.js';
import { identifierHeader } from './column-words.js';
import { unescapedValue } from './escaped-cells.js';
import type { ListHeader } from './list-header.js';
import type { Row } from './product-rows.js';

/** The maximum number of identifier columns in which a variant's reference to its parent row is looked up. */
const keyColumnsMax = 6;

/** The rows by their value in one column. A value can occur in several rows. */
export interface KeyIndex {
  readonly offset: number;
  readonly rows: ReadonlyMap<string, readonly Row[]>;
}

/** Returns a cell in the form in which references are compared. `id:3` and `3.0` both mean 3, and 0 means none. */
export function keyIn(row: Row, offset: number): string {
  const key = normalized(unescapedValue(row.cells[offset] ?? ''), 'NFC').toLowerCase();
  return key.replace(/^id:|(?<=\d)[.,]0{1,4}$/g, '').replace(/^(?:0|-|null)$/, '');
}

/** Indexes the columns by which a row can be identified: identifiers, the name, and the first column. */
export function keyIndexes(header: ListHeader, rows: readonly Row[], name: number): readonly KeyIndex[] {
  const offsets = new Set([...header.matching(identifierHeader).slice(0, keyColumnsMax), name, 0]);
  return [...offsets].map((offset) => {
    const index = Map.groupBy(rows, (row) => keyIn(row, offset));
    index.delete('');
    return { offset, rows: index };
  });
}

/**
 * Maps each row to the parent row whose identifier is in its `column`. Each identifier column in `keys` (such as ID or
 * SKU) is tried, and the one that finds a parent for the most rows is used.
 */
export function referencesIn(rows: readonly Row[], column: number, keys: readonly KeyIndex[]): ReadonlyMap<Row, Row> {
  const referring = Map.groupBy(
    rows.filter(({ cells }) => (cells[column] ?? '') !== ''),
    (row) => keyIn(row, column),
  );
  let best = new Map<Row, Row>();
  for (const key of keys.filter(({ offset }) => offset !== column)) {
    const references = new Map<Row, Row>();
    for (const [value, sources] of referring) {
      const matches = key.rows.get(value) ?? [];
      // Variants may have the same id as their parent. The parent is then the row whose parent reference is empty.
      const [target, other] = matches.length > 1 ? matches.filter((row) => keyIn(row, column) === '') : matches;
      if (target === undefined || other !== undefined) continue;
      for (const row of sources) if (row !== target) references.set(row, target);
    }
    if (references.size > best.size) best = references;
  }
  return best;
}
