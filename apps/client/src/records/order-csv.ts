import { fromSpreadsheetText, spreadsheetCsvOptions, toSpreadsheetText } from '@toystore/contracts';
import { parse } from 'csv-parse/sync';
import { stringify } from 'csv-stringify/sync';
import type { AcknowledgedOrder } from './order-records.js';

const columns = ['number', 'name', 'quantity', 'key', 'cost'];
const earlierHeader = /^number,name,quantity,key(?:,cost)?\n/;

export const orderCsvHeader: string = stringify([columns], spreadsheetCsvOptions.start);

export function formatOrderRow({ number, name, quantity, key, cost }: AcknowledgedOrder): string {
  return stringify([[number, toSpreadsheetText(name), quantity, key, cost?.toFixed(2)]], spreadsheetCsvOptions.rows);
}

/**
 * Converts the order CSV of an earlier release, which has no byte-order mark and may have no `cost` column. Returns
 * undefined for any other file.
 */
export function upgradeOrderCsv(csv: string): string | undefined {
  if (!earlierHeader.test(csv)) return undefined;
  const rows = readRows(csv).map((cells) => (cells.length === columns.length - 1 ? [...cells, ''] : cells));
  return orderCsvHeader + stringify(rows, spreadsheetCsvOptions.rows);
}

function readRows(csv: string): string[][] {
  return parse(csv, { bom: true, relax_column_count: true, skip_empty_lines: true }).slice(1);
}

/** Reads what {@link formatOrderRow} wrote below the header. */
export function parseOrderRows(csv: string): readonly AcknowledgedOrder[] {
  return readRows(csv).flatMap(([number, name, quantity, key, cost = '']) => {
    if (number === undefined || name === undefined || quantity === undefined || key === undefined) return [];
    const order = { number: Number(number), name: fromSpreadsheetText(name), quantity: Number(quantity), key };
    return [cost === '' ? order : { ...order, cost: Number(cost) }];
  });
}
