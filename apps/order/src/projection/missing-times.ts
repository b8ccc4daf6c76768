import type { PlacedOrder } from '@toystore/domain/order';
import { type Columns, csvRows, timeCellOf } from './orders-csv.js';
import type { OrdersFile } from './orders-file.js';

const timeLength = '2027-01-04 02:31'.length;
const wholeTime = /^\d{4}-\d\d-\d\d \d\d:\d\d$/;
const startOfTime = /^[\d :-]*$/;

/**
 * Compares the next rows of a file with orders, and accepts a time that only one side has. Snapshots from before
 * release 0.9.0 have no times, so installing one can add or remove them. The file may end at any byte.
 *
 * @returns The size of those rows in the file, and whether they have a time that their order lacks. Undefined if there
 * is any other difference, such as two different times for one order.
 */
export async function compareAllowingMissingTimes(
  file: OrdersFile,
  orders: readonly PlacedOrder[],
  columns: Columns,
): Promise<{ readonly bytes: number; readonly hasExtraTimes: boolean } | undefined> {
  if (!columns.includes('time')) return undefined;
  const stored = await file.readUnverified(Buffer.byteLength(csvRows(orders, columns)) + orders.length * timeLength);
  let bytes = 0;
  let hasExtraTimes = false;
  for (const order of orders) {
    const { before, time, after } = splitAtTime(order, columns);
    const storedTime = timeAt(stored, bytes + Buffer.byteLength(before));
    if (time === '') hasExtraTimes ||= wholeTime.test(storedTime);
    else if (!time.startsWith(storedTime)) return undefined;
    const expected = Buffer.from(before + storedTime + after);
    const found = stored.subarray(bytes, bytes + expected.length);
    if (!found.equals(expected.subarray(0, found.length))) return undefined;
    bytes += found.length;
  }
  return { bytes, hasExtraTimes };
}

/** Splits `0,tux,1,2027-01-04 02:31\n` into `0,tux,1,`, the time and `\n`. A missing time is an empty string. */
function splitAtTime(order: PlacedOrder, columns: Columns): { before: string; time: string; after: string } {
  const earlierColumns = columns.slice(0, columns.indexOf('time'));
  const before = csvRows([order], earlierColumns).replace(/\n$/, ',');
  const time = timeCellOf(order);
  return { before, time, after: csvRows([order], columns).slice(before.length + time.length) };
}

/** Returns the time at `offset`, or its start if the file ends inside it. Empty if there is no time. */
function timeAt(stored: Buffer, offset: number): string {
  const text = stored.subarray(offset, offset + timeLength).toString();
  return (text.length === timeLength ? wholeTime : startOfTime).test(text) ? text : '';
}
