import { optionalFields, spreadsheetCsvOptions, toSpreadsheetText } from '@toystore/contracts';
import type { OrderLedger, PlacedOrder } from '@toystore/domain/order';
import { stringify } from 'csv-stringify/sync';

export type Columns = readonly (keyof PlacedOrder)[];

const required: Columns = ['number', 'name', 'quantity'];
const all: Columns = [...required, ...optionalFields.map(({ field }) => field)];
const allWithCost: Columns = [...all, 'cost'];

/**
 * Returns the columns of `orders.csv`. The optional columns appear once an order needs one. Until then, the file has
 * the columns of earlier releases. `cost` always follows all other columns, so that these keep their positions.
 */
export function columnsOf({
  hasOptionalContent,
  hasCosts,
}: Pick<OrderLedger, 'hasOptionalContent' | 'hasCosts'>): Columns {
  if (hasCosts) return allWithCost;
  return hasOptionalContent ? all : required;
}

export function csvHeader(columns: Columns): string {
  return stringify([[...columns]], spreadsheetCsvOptions.start);
}

/** Returns the known columns that a header names. The file may be from a release that had fewer. */
export function columnsIn(header: string): Columns {
  const names = header.trim().split(',');
  return names.flatMap((name) => allWithCost.filter((column) => column === name));
}

/** Formats orders as CSV rows. Names and notes are escaped so that a spreadsheet neither evaluates nor splits them. */
export function csvRows(orders: readonly PlacedOrder[], columns: Columns): string {
  const rows = orders.map((order) =>
    columns.map((column) => (column === 'cost' ? order.cost?.toFixed(2) : order[column])),
  );
  return stringify(rows, { ...spreadsheetCsvOptions.rows, cast: { string: toSpreadsheetText } });
}
