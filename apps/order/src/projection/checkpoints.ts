import { readFile, rename, writeFile } from 'node:fs/promises';
import type { OrderLedger } from '@toystore/domain/order';
import { type Columns, csvRows } from './orders-csv.js';
import type { OrdersFile } from './orders-file.js';

const comparedRowsMax = 2_000;

/**
 * A position up to which `orders.csv` has been verified and synced to disk. A restart verifies the file from its latest
 * checkpoint, instead of from its start.
 */
export interface CsvCheckpoint {
  /** The number of orders before the position. */
  readonly orders: number;
  /** The size of the header and the rows of those orders. */
  readonly bytes: number;
  /**
   * A digest of which of those orders had a time. If the ledger's digest differs later, a snapshot has added or removed
   * times, and the checkpoint is invalid. A checkpoint from before release 0.9.0 has no digest, and its rows have no
   * times.
   */
  readonly times?: string;
}

/**
 * Returns the checkpoints that the ledger has reached, oldest first, or none if the rows before the latest one differ
 * from the ledger. The file may be left over from another log, or from before a snapshot that added or removed times.
 */
export async function usableCheckpoints(
  csvPath: string,
  file: OrdersFile,
  ledger: OrderLedger,
  columns: Columns,
): Promise<readonly CsvCheckpoint[]> {
  const checkpoints = (await readCheckpoints(csvPath)).filter(({ orders }) => orders <= ledger.orderCount);
  const latest = checkpoints.at(-1);
  if (latest === undefined) return [];
  if (columns.includes('time') && latest.times !== ledger.timesCoverage(latest.orders)) return [];
  const first = Math.max(0, latest.orders - comparedRowsMax);
  const lastRows = csvRows(ledger.ordersFrom(first, latest.orders - first), columns);
  return (await file.hasTextBefore(latest.bytes, lastRows)) ? checkpoints : [];
}

/** If the checkpoints are unreadable, there are none, and the whole CSV is verified. */
async function readCheckpoints(csvPath: string): Promise<readonly CsvCheckpoint[]> {
  try {
    const stored = JSON.parse(await readFile(checkpointsPath(csvPath), 'utf8')) as unknown;
    return Array.isArray(stored) && stored.every(isCheckpoint) ? stored : [];
  } catch {
    return [];
  }
}

export async function writeCheckpoints(csvPath: string, checkpoints: readonly CsvCheckpoint[]): Promise<void> {
  const path = checkpointsPath(csvPath);
  await writeFile(`${path}.tmp`, `${JSON.stringify(checkpoints)}\n`);
  await rename(`${path}.tmp`, path);
}

/** Existing data folders have checkpoints under this name, so it cannot change. */
function checkpointsPath(csvPath: string): string {
  return `${csvPath}.marks`;
}

function isCheckpoint(value: unknown): value is CsvCheckpoint {
  const { orders, bytes } = (value ?? {}) as Partial<CsvCheckpoint>;
  return Number.isSafeInteger(orders) && Number.isSafeInteger(bytes);
}
