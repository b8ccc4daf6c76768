import { readFile, rename, writeFile } from 'node:fs/promises';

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

/** Returns the checkpoints, oldest first. If they are unreadable, it returns none and the whole CSV is verified. */
export async function readCheckpoints(csvPath: string): Promise<readonly CsvCheckpoint[]> {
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
