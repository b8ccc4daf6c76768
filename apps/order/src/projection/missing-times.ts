import type { PlacedOrder } from '@toystore/domain/order';
import { type Columns, csvRows, timeCellOf } from './orders-csv.js';

/**
 * The side that lacks times of orders which the other side has. That is no contradiction: snapshots from before release
 * 0.9.0 have no times, so an installed snapshot can add or remove them. If both sides lack some, the value is
 * `inLedger`.
 */
export type MissingTimes = 'inFile' | 'inLedger';

const timeLength = '2027-01-04 02:31'.length;
const wholeTime = /^\d{4}-\d\d-\d\d \d\d:\d\d$/;
const startOfTime = /^[\d :-]*$/;

/**
 * Compares the rows of a file with orders, and accepts a time that only one side has. The file may end before or inside
 * any of the rows. Call this only after an exact comparison has failed, so that one side must lack a time.
 *
 * @param readRows - Reads the file from the row of the first order.
 * @returns The side that lacks times, and the size of the compared rows in the file. Undefined if there is any other
 * difference, such as two different times for one order.
 */
export async function compareAllowingMissingTimes(
  readRows: (bytesMax: number) => Promise<Buffer>,
  orders: readonly PlacedOrder[],
  columns: Columns,
): Promise<{ readonly missingTimes: MissingTimes; readonly bytes: number } | undefined> {
  if (!columns.includes('time')) return undefined;
  const rows = orders.map((order) => splitAtTime(order, columns));
  const bytesMax = rows.reduce((sum, { before, after }) => sum + Buffer.byteLength(before + after) + timeLength, 0);
  const file = new RowReader(await readRows(bytesMax));
  let hasTimeOnlyInFile = false;
  for (const { before, time, after } of rows) {
    if (!file.accept(before)) return undefined;
    const timeInFile = file.readTime();
    // If the order has a time, the file may have all of it, only its start, or none.
    if (time !== '' && !time.startsWith(timeInFile)) return undefined;
    if (time === '' && timeInFile.length === timeLength) hasTimeOnlyInFile = true;
    if (!file.accept(after)) return undefined;
  }
  return { missingTimes: hasTimeOnlyInFile ? 'inLedger' : 'inFile', bytes: file.bytesRead };
}

/** Splits `0,tux,1,2027-01-04 02:31\n` into `0,tux,1,`, the time and `\n`. A missing time is an empty string. */
function splitAtTime(order: PlacedOrder, columns: Columns): { before: string; time: string; after: string } {
  const earlierColumns = columns.slice(0, columns.indexOf('time'));
  const before = csvRows([order], earlierColumns).replace(/\n$/, ',');
  const time = timeCellOf(order);
  return { before, time, after: csvRows([order], columns).slice(before.length + time.length) };
}

/** Reads rows that may be cut off at any byte. */
class RowReader {
  bytesRead = 0;

  constructor(private readonly bytes: Buffer) {}

  /** Reads on, and returns whether `text` came next. The end of the file matches any text. */
  accept(text: string): boolean {
    const expected = Buffer.from(text);
    const found = this.peek(expected.length);
    this.bytesRead += found.length;
    return found.equals(expected.subarray(0, found.length));
  }

  /** Reads a time, or its start if the file ends inside it. Returns an empty string if no time comes next. */
  readTime(): string {
    const next = this.peek(timeLength).toString();
    const isTime = next.length === timeLength ? wholeTime.test(next) : startOfTime.test(next);
    if (!isTime) return '';
    this.bytesRead += next.length;
    return next;
  }

  private peek(bytesMax: number): Buffer {
    return this.bytes.subarray(this.bytesRead, this.bytesRead + bytesMax);
  }
}
