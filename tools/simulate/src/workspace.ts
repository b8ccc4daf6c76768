import { join } from 'node:path';

/** A path from the root of the repository, which is equally far from `src` and from `dist`. */
export function inWorkspace(path: string): string {
  return join(import.meta.dirname, '../../..', path);
}
