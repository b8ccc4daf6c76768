import { join } from 'node:path';

/** Resolves a path relative to the repository root. This works from both `src` and `dist`. */
export function inWorkspace(path: string): string {
  return join(import.meta.dirname, '../../..', path);
}
