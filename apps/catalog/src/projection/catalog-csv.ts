import { setImmediate } from 'node:timers/promises';
import { productFields, spreadsheetCsvOptions, toDecimal, toSpreadsheetName } from '@toystore/contracts';
import { stringify } from 'csv-stringify/sync';
import type { ProductFigures } from '@toystore/domain/catalog';

/** Formatting this many rows takes a few milliseconds. Heartbeats and sales are handled between two such batches. */
const rowsPerTurnMax = 500;

/** The stock as a toy list that can be edited in a spreadsheet and imported again. */
export async function catalogCsv(products: readonly ProductFigures[]): Promise<string> {
  let csv = stringify([['name', 'quantity', 'price', ...productFields()]], spreadsheetCsvOptions.start);
  for (let offset = 0; offset < products.length; offset += rowsPerTurnMax) {
    if (offset > 0) await setImmediate();
    csv += stringify(products.slice(offset, offset + rowsPerTurnMax).map(rowOf), spreadsheetCsvOptions.rows);
  }
  return csv;
}

function rowOf({ name, current, priceCents, details }: ProductFigures): readonly (string | number)[] {
  const optional = productFields().map((field) => cellOf(details?.[field]));
  return [toSpreadsheetName(name), current, toDecimal(priceCents).toFixed(2), ...optional];
}

function cellOf(value: string | number | boolean | undefined): string {
  return typeof value === 'string' ? toSpreadsheetName(value) : String(value ?? '');
}
