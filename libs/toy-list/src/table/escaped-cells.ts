import { fromSpreadsheetText } from '@toystore/contracts';
import type { Row } from './product-rows.js';

/**
 * Removes the apostrophe with which an exporter makes a spreadsheet treat a value as text, as in `'-1` or `'007`. A lone
 * apostrophe stays, because it may be a ditto mark.
 */
export function unescapedValue(cell: string): string {
  return cell.startsWith("'") && cell.length > 1 ? cell.slice(1).trim() : cell;
}

/**
 * Removes the escaping apostrophe from a cell.
 *
 * @param textColumns the columns whose text the store shows. There, an apostrophe is an escape only before a formula,
 * because a toy may be called `'57 Roadster`.
 */
export function unescapedCell(cell: string, offset: number, textColumns: ReadonlySet<number>): string {
  return textColumns.has(offset) ? fromSpreadsheetText(cell) : unescapedValue(cell);
}

export function unescapedRows(rows: readonly Row[], textColumns: ReadonlySet<number> = new Set()): readonly Row[] {
  const unescaped = (cell: string, offset: number): string => unescapedCell(cell, offset, textColumns);
  return rows.map((row) =>
    row.cells.some((cell) => cell.startsWith("'"))
      ? { ...row, cells: row.cells.map(unescaped), written: row.cells }
      : row,
  );
}
