import { readFile, rename, writeFile } from 'node:fs/promises';

/**
 * A checkpoint in `orders.csv`: the first `bytes` bytes hold the header and `orders` orders, and have been synced to
 * disk.
 */
export interface FollowedMark {
  readonly orders: number;
  readonly bytes: number;
}

/** Checkpoints are stored next to the CSV file, so that a restart does not have to verify the whole file. */
function pathOf(path: string): string {
  return `${path}.marks`;
}

/** Returns the checkpoints, oldest first. If they are unreadable, it returns none and the whole CSV is verified. */
export async function readMarks(path: string): Promise<readonly FollowedMark[]> {
  try {
    const marks = JSON.parse(await readFile(pathOf(path), 'utf8')) as unknown;
    return Array.isArray(marks) && marks.every(isMark) ? marks : [];
  } catch {
    return [];
  }
}

export async function writeMarks(path: string, marks: readonly FollowedMark[]): Promise<void> {
  const temporary = `${pathOf(path)}.tmp`;
  await writeFile(temporary, `${JSON.stringify(marks)}\n`);
  await rename(temporary, pathOf(path));
}

function isMark(value: unknown): value is FollowedMark {
  const { orders, bytes } = (value ?? {}) as Partial<FollowedMark>;
  return Number.isSafeInteger(orders) && Number.isSafeInteger(bytes);
}
