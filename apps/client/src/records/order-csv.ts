import { fromSpreadsheetText, spreadsheetCsvOptions, toSpreadsheetText } from '@toystore/contracts';
import { CsvError, parse } from 'csv-parse/sync';
import { stringify } from 'csv-stringify/sync';
import type { AcknowledgedOrder } from './order-records.js';

const columns = ['number', 'name', 'quantity', 'key', 'cost'];
const earlierHeader = /^number,name,quantity,key(?:,cost)?\n/;

export const orderCsvHeader: string = stringify([columns], spreadsheetCsvOptions.start);

export function formatOrderRow({ number, name, quantity, key, cost }: AcknowledgedOrder): string {
  return stringify([[number, toSpreadsheetText(name), quantity, key, cost?.toFixed(2)]], spreadsheetCsvOptions.rows);
}

/**
 * Converts an order CSV in the older format, which has no byte-order mark and may have no `cost` column. Returns
 * undefined for any other file.
 */
export function upgradeOrderCsv(csv: string): string | undefined {
  if (!earlierHeader.test(csv)) return undefined;
  const rows = readRows(csv)
    .slice(1)
    .map(({ cells }) => (cells.length === columns.length - 1 ? [...cells, ''] : cells));
  return orderCsvHeader + stringify(rows, spreadsheetCsvOptions.rows);
}

function readRows(csv: string): readonly { cells: string[]; line: number }[] {
  const rows: { cells: string[]; line: number }[] = [];
  parse(csv, {
    bom: true,
    relax_column_count: true,
    skip_empty_lines: true,
    record_delimiter: ['\r\n', '\n', '\r'],
    on_record: (cells: string[], { lines }) => void rows.push({ cells, line: lines }),
  });
  return rows;
}

/** Reads what {@link formatOrderRow} wrote. `warn` receives a message for each other line except the header. */
export function parseOrderRows(csv: string, warn: (message: string) => void): readonly AcknowledgedOrder[] {
  return readRows(csv).flatMap(({ cells, line }) => {
    const [number = '', name = '', quantity = '', key, cost = ''] = cells;
    if (number === columns[0]) return [];
    if (key === undefined || ![number, quantity].every((cell) => cell !== '' && Number.isSafeInteger(Number(cell)))) {
      warn(`line ${line} is not an order, and is ignored.`);
      return [];
    }
    if (cells.length > columns.length) warn(`line ${line} has extra cells, which are ignored.`);
    const order = { number: Number(number), name: fromSpreadsheetText(name), quantity: Number(quantity), key };
    return [cost === '' ? order : { ...order, cost: Number(cost) }];
  });
}

/**
 * Whether a last line without a newline is complete. An order stays pending until its row is on disk, so only the row
 * of a pending order can have lost the end of its key or cost.
 */
export function isCompleteRow(line: string, pendingKeys: readonly string[]): boolean {
  try {
    const [number, , , key = '', cost = ''] = readRows(line).at(-1)?.cells ?? [];
    if (number === columns[0]) return cost === 'cost';
    return key !== '' && (/\.\d\d$/.test(cost) || !pendingKeys.some((pending) => pending.startsWith(key)));
  } catch (error) {
    if (error instanceof CsvError) return false;
    throw error;
  }
}
