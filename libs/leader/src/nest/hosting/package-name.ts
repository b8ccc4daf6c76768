import { readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { parseJsonFields } from '../../primitives/parse-json.js';

/**
 * Returns the name in the nearest `package.json` above the main script that has one. A launcher in `node_modules`
 * counts as part of the package that has installed it.
 */
export function mainPackageName(script: string | undefined = process.argv[1]): string | undefined {
  if (script === undefined) return undefined;
  for (let folder = resolve(script).replace(/[\\/]node_modules[\\/].*/, ''); ; folder = dirname(folder)) {
    const name = nameIn(join(folder, 'package.json'));
    if (typeof name === 'string') return name;
    if (folder === dirname(folder)) return undefined;
  }
}

function nameIn(manifest: string): unknown {
  try {
    // `trim` removes a byte order mark.
    return parseJsonFields(readFileSync(manifest, 'utf8').trim())['name'];
  } catch {
    // The file is missing, or this process may not read it, as under the permission model of Node.js.
    return undefined;
  }
}
