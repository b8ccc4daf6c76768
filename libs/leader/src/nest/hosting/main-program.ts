import { readFileSync } from 'node:fs';
import { dirname, join, relative, resolve, sep } from 'node:path';
import type { Program } from '../../engines/shared-log/group-owner.js';
import { parseJsonFields } from '../../primitives/parse-json.js';

/**
 * Identifies the main script by the nearest `package.json` above it that has a name. A launcher in `node_modules`
 * belongs to the package that has installed it, and does not show which script it runs.
 */
export function mainProgram(main: string | undefined = process.argv[1]): Program | undefined {
  if (main === undefined) return undefined;
  const path = resolve(main);
  const own = path.replace(/[\\/]node_modules[\\/].*/, '');
  for (let folder = own; ; folder = dirname(folder)) {
    const packageName = nameIn(join(folder, 'package.json'));
    const script = relative(folder, path)
      .replaceAll(sep, '/')
      .replace(/\.[cm]?[jt]sx?$/, '');
    if (typeof packageName === 'string') return own === path ? { packageName, script } : { packageName };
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
