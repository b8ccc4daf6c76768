import { createReadStream } from 'node:fs';
import { pipeline } from 'node:stream/promises';
import type { OrderLedger } from '@toystore/domain/order';
import { parse } from 'csv-parse';
import { isRowOf } from './orders-csv.js';

/** Far more than any row needs. It keeps a stray quote from loading the rest of the file into memory. */
const rowBytesMax = 1 << 20;

/**
 * Resolves to whether an `orders.csv` begins with all orders that the ledger has now, of which there must be at least
 * one. It compares cells instead of bytes, because releases differ in their columns and quoting.
 */
export async function beginsWithOrders(csvPath: string, ledger: OrderLedger): Promise<boolean> {
  const count = ledger.orderCount;
  let equalCount = 0;
  const compare = async (rows: AsyncIterable<Record<string, string>>): Promise<void> => {
    for await (const row of rows) {
      const order = ledger.findOrder(equalCount);
      if (order === undefined || !isRowOf(row, order)) return;
      equalCount += 1;
    }
  };
  const parser = parse({ bom: true, columns: true, to: count, max_record_size: rowBytesMax });
  // Leaving the file before its end rejects too. A row that is damaged or unreadable is not an equal one.
  await pipeline(createReadStream(csvPath), parser, compare).catch(() => undefined);
  return equalCount === count;
}
