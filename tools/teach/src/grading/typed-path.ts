import { resolve } from 'node:path';

/** Resolves a path against the folder in which the user ran npm, because npm runs scripts in the repository root. */
export function typedPath(typed: string): string {
  return resolve(process.env['INIT_CWD'] ?? '', typed);
}
