import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { parseJsonFields } from '../../primitives/parse-json.js';

/**
 * Returns the name in the nearest `package.json` above the main script that has one. A launcher in `node_modules`
 * counts as part of the package that has installed it.
 */
export function mainPackageName(script: string | undefined = process.argv[1]): string | undefined {
  if (script === undefined) return undefined;
  for (let folder = resolve(script).replace(/[\\/]node_modules[\\/].*/, ''); ; folder = dirname(folder)) {
    const file = join(folder, 'package.json');
    // `trim` removes a byte order mark.
    const { name } = existsSync(file) ? parseJsonFields(readFileSync(file, 'utf8').trim()) : {};
    if (typeof name === 'string') return name;
    if (folder === dirname(folder)) return undefined;
  }
}
