import { fromSpreadsheetText } from '@toystore/contracts';
import type { Row } from './product-rows.js';

/** Removes the apostrophe with which an exporter makes a spreadsheet treat a value as text, as in `'-1` or `'007`. */
export function unescapedValue(cell: string): string {
  return cell.startsWith("'") ? cell.slice(1).trim() : cell;
}

/**
 * Removes the escaping apostrophes from all cells.
 *
 * @param textColumns the columns whose text the store shows. There, an apostrophe is an escape only before a formula,
 * because a toy may be called `'57 Roadster`.
 */
export function unescapedRows(rows: readonly Row[], textColumns: ReadonlySet<number> = new Set()): readonly Row[] {
  const unescaped = (cell: string, offset: number): string =>
    textColumns.has(offset) ? fromSpreadsheetText(cell) : unescapedValue(cell);
  return rows.map((row) =>
    row.cells.some((cell) => cell.startsWith("'")) ? { ...row, cells: row.cells.map(unescaped) } : row,
  );
}
