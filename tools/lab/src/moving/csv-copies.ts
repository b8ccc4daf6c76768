import { createReadStream, existsSync } from 'node:fs';
import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { MovedGroup } from './store-file.js';

/** Enough for several rows of `orders.csv`. */
const tailBytes = 16_384;

/** Returns the paths of the CSV copies that the members of `group` have left in these folders. */
export function csvCopies(group: MovedGroup, folders: readonly string[]): readonly string[] {
  return folders.map((folder) => join(folder, `${group}.csv`)).filter((path) => existsSync(path));
}

/** Returns the number in the last row of an `orders.csv`, or -1 if it has no readable row. */
export async function lastOrderIn(path: string): Promise<number> {
  try {
    const tail = await text(createReadStream(path, { start: Math.max(0, (await stat(path)).size - tailBytes) }));
    return Number([...tail.matchAll(/\n(\d+),/g)].at(-1)?.[1] ?? -1);
  } catch {
    // An unreadable copy must not prevent the export of an intact log.
    return -1;
  }
}
