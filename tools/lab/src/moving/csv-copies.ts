import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { MovedGroup } from './store-file.js';

/** Returns the paths of the CSV copies that the members of `group` have left in these folders. */
export function csvCopies(group: MovedGroup, folders: readonly string[]): readonly string[] {
  return folders.map((folder) => join(folder, `${group}.csv`)).filter((path) => existsSync(path));
}
