import {
  type ComputedField,
  computedFields,
  optionalFields,
  spreadsheetCsvOptions,
  toSpreadsheetText,
} from '@toystore/contracts';
import type { OrderLedger, PlacedOrder } from '@toystore/domain/order';
import { stringify } from 'csv-stringify/sync';

export type Columns = readonly (keyof PlacedOrder)[];

interface ComputedColumn {
  readonly title: string;
  readonly cellOf: (order: PlacedOrder) => string | undefined;
}

const computedColumns: Readonly<Record<ComputedField, ComputedColumn>> = {
  cost: { title: 'cost', cellOf: ({ cost }) => cost?.toFixed(2) },
  // Spreadsheets read this form as a date, but not one with `T` and `Z`.
  time: { title: 'time_utc', cellOf: ({ time }) => time?.slice(0, 16).replace('T', ' ') },
};

const required: Columns = ['number', 'name', 'quantity'];
const content: Columns = [...required, ...optionalFields.map(({ field }) => field)];

/**
 * Returns the columns of `orders.csv`. A column appears once an order has a value in it, or in a column to its right,
 * so that each column keeps its position.
 */
export function columnsOf({
  hasOptionalContent,
  hasComputed,
}: Pick<OrderLedger, 'hasOptionalContent' | 'hasComputed'>): Columns {
  const computed = computedFields.slice(0, computedFields.findLastIndex((field) => hasComputed[field]) + 1);
  return hasOptionalContent || computed.length > 0 ? [...content, ...computed] : required;
}

export function csvHeader(columns: Columns): string {
  return stringify([columns.map(titleOf)], spreadsheetCsvOptions.start);
}

/** Returns the known columns that a header names. A stored file may have only some of them. */
export function columnsIn(header: string): Columns {
  const titles = header.trim().split(',');
  return titles.flatMap((title) => [...content, ...computedFields].filter((column) => titleOf(column) === title));
}

/** Formats orders as CSV rows. Names and notes are escaped so that a spreadsheet neither evaluates nor splits them. */
export function csvRows(orders: readonly PlacedOrder[], columns: Columns): string {
  const rows = orders.map((order) =>
    columns.map((column) => (isComputed(column) ? computedColumns[column].cellOf(order) : order[column])),
  );
  return stringify(rows, { ...spreadsheetCsvOptions.rows, cast: { string: toSpreadsheetText } });
}

/**
 * Whether a parsed row, with its cells by title, records this order. Any release may have written it, so its texts may
 * be unescaped, and a computed field counts only if both sides have it.
 */
export function isRowOf(row: Readonly<Record<string, string>>, order: PlacedOrder): boolean {
  const hasContent = content.every((column) => {
    const text = String(order[column] ?? '').toWellFormed();
    const cell = row[column] ?? '';
    return cell === text || cell === toSpreadsheetText(text);
  });
  return (
    hasContent &&
    Object.values(computedColumns).every(
      ({ title, cellOf }) => !row[title] || row[title] === (cellOf(order) ?? row[title]),
    )
  );
}

export function timeCellOf(order: PlacedOrder): string {
  return computedColumns.time.cellOf(order) ?? '';
}

function titleOf(column: keyof PlacedOrder): string {
  return isComputed(column) ? computedColumns[column].title : column;
}

function isComputed(column: keyof PlacedOrder): column is ComputedField {
  return column in computedColumns;
}
