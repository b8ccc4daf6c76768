import { fromSpreadsheetText, toSpreadsheetText } from '@toystore/contracts';
import { parse } from 'csv-parse/sync';
import { stringify } from 'csv-stringify/sync';
import type { AcknowledgedOrder } from './order-records.js';

export const orderCsvHeader = 'number,name,quantity,key,cost\n';
const headerWithoutCost = 'number,name,quantity,key\n';

export function formatOrderRow({ number, name, quantity, key, cost }: AcknowledgedOrder): string {
  return stringify([[number, toSpreadsheetText(name), quantity, key, cost?.toFixed(2)]]);
}

/** Adds an empty `cost` column to the file of an earlier release. Returns undefined for any other file. */
export function addCostColumn(csv: string): string | undefined {
  if (!csv.startsWith(headerWithoutCost)) return undefined;
  // No cell contains a line feed, so each line is one row.
  return orderCsvHeader + csv.slice(headerWithoutCost.length).replace(/(?<=.)\n/g, ',\n');
}

/** Reads what {@link formatOrderRow} wrote below the header. */
export function parseOrderRows(csv: string): readonly AcknowledgedOrder[] {
  const [, ...rows] = parse(csv, { relax_column_count: true, skip_empty_lines: true });
  return rows.flatMap(([number, name, quantity, key, cost = '']) => {
    if (number === undefined || name === undefined || quantity === undefined || key === undefined) return [];
    const order = { number: Number(number), name: fromSpreadsheetText(name), quantity: Number(quantity), key };
    return [cost === '' ? order : { ...order, cost: Number(cost) }];
  });
}
