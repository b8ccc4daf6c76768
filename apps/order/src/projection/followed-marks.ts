import { readFile, rename, writeFile } from 'node:fs/promises';

/**
 * A checkpoint in `orders.csv`: the first `bytes` bytes hold the header and `orders` orders, and have been synced to
 * disk.
 */
export interface CsvCheckpoint {
  readonly orders: number;
  readonly bytes: number;
  /** The ledger's `timesCoverage` of those orders. Earlier releases omit it, and write no times. */
  readonly times?: string;
}

/** Checkpoints are stored next to the CSV file, so that a restart does not have to verify the whole file. */
function pathOf(path: string): string {
  return `${path}.marks`;
}

/** Returns the checkpoints, oldest first. If they are unreadable, it returns none and the whole CSV is verified. */
export async function readCheckpoints(path: string): Promise<readonly CsvCheckpoint[]> {
  try {
    const marks = JSON.parse(await readFile(pathOf(path), 'utf8')) as unknown;
    return Array.isArray(marks) && marks.every(isMark) ? marks : [];
  } catch {
    return [];
  }
}

export async function writeMarks(path: string, marks: readonly CsvCheckpoint[]): Promise<void> {
  const temporary = `${pathOf(path)}.tmp`;
  await writeFile(temporary, `${JSON.stringify(marks)}\n`);
  await rename(temporary, pathOf(path));
}

function isMark(value: unknown): value is CsvCheckpoint {
  const { orders, bytes } = (value ?? {}) as Partial<CsvCheckpoint>;
  return Number.isSafeInteger(orders) && Number.isSafeInteger(bytes);
}
