import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';

export const toys = ['tux', 'whale', 'fox', 'elephant', 'dolphin', 'monopoly', 'lego', 'marbles', 'frisbee', 'bicycle'];

/** Writes a toy list in which every toy has the same stock and price, and returns its path. */
export async function writeToyList(folder: string, stock: number, names: readonly string[] = toys): Promise<string> {
  const path = join(folder, 'toys.csv');
  await writeFile(path, ['name,quantity,price\n', ...names.map((name) => `${name},${stock},9.99\n`)].join(''));
  return path;
}
