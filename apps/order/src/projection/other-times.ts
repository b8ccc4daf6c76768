import type { PlacedOrder } from '@toystore/domain/order';
import { type Columns, csvRows } from './orders-csv.js';
import type { OrdersFile } from './orders-file.js';

const cellBytes = '2027-01-04 02:31'.length;
/** Matches a time, an empty cell, or a time that the end of the file has truncated. */
const timeCell = /^(?:\d{4}-\d\d-\d\d \d\d:\d\d|[\d :-]*$|)/;

/** `fewer`: the orders have every time that the file has. `more`: the file has a time that they lack. */
export type OtherTimes = 'fewer' | 'more';

/**
 * Moves past the rows of `orders` in a file whose rows differ from them only in their times, as after a snapshot from a
 * replica that has other times. The file may end before or inside any of these rows. Nothing is written.
 *
 * @returns Undefined if the file has any other difference.
 */
export async function skipRowsWithOtherTimes(
  file: OrdersFile,
  orders: readonly PlacedOrder[],
  columns: Columns,
): Promise<OtherTimes | undefined> {
  if (!columns.includes('time')) return undefined;
  const rows = orders.map((order) => splitAtTime(order, columns));
  const bytesMax = rows.reduce((sum, { before, after }) => sum + before.length + cellBytes + after.length, 0);
  const found = (await file.peek(bytesMax)).toString('latin1');
  let offset = 0;
  let times: OtherTimes = 'fewer';
  const take = (expected: string): string => found.slice(offset, (offset += expected.length));
  for (const { before, time, after } of rows) {
    if (!before.startsWith(take(before))) return undefined;
    const cell = take(timeCell.exec(found.slice(offset, offset + cellBytes))?.[0] ?? '');
    if (!after.startsWith(take(after))) return undefined;
    if (cell.length === cellBytes && cell !== time) times = 'more';
  }
  file.skip(Math.min(offset, found.length));
  return times;
}

/** Splits an order's row around its time. The parts have one character for each byte, as offsets in the file count. */
function splitAtTime(order: PlacedOrder, columns: Columns): { before: string; time: string; after: string } {
  const textOf = (row: PlacedOrder, count: number): string =>
    Buffer.from(csvRows([row], columns.slice(0, count))).toString('latin1');
  const { time: _time, ...undated } = order;
  const position = columns.indexOf('time');
  const start = textOf(undated, position + 1).length - '\n'.length;
  const end = start + (order.time === undefined ? 0 : cellBytes);
  const row = textOf(order, columns.length);
  return { before: row.slice(0, start), time: row.slice(start, end), after: row.slice(end) };
}
