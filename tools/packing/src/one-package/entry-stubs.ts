import { posix } from 'node:path';
import { isQuorumkit, type WorkspacePackage } from '../workspace-package.js';
import { withRelativeImports } from './relative-imports.js';

/**
 * Returns the files behind the pattern `./*` in the root package's `exports`, by their paths in `dist`. Each public entry
 * point of the libraries, such as `leader/postgres`, has a module and a declaration file in both module formats.
 */
export function entryStubs(parts: ReadonlyMap<string, WorkspacePackage>): ReadonlyMap<string, string> {
  const entryPoints = [...parts.values()]
    .filter(({ manifest }) => isQuorumkit(manifest))
    .flatMap(({ manifest }) => Object.keys(manifest.exports ?? {}).map((path) => posix.join(manifest.name, path)))
    .filter((name) => !/\/(internal|package\.json)/.test(name));
  const stubs = new Map<string, string>();
  for (const name of entryPoints) {
    const reexport = `export * from '${name}';\n`;
    for (const [extension, format, text] of [
      ['js', 'import', reexport],
      ['d.ts', 'import', reexport],
      ['cjs', 'require', `module.exports = require('${name}');\n`],
      ['d.cts', 'require', reexport],
    ] as const) {
      const file = `${name.replace('@quorumkit', 'entries')}.${extension}`;
      stubs.set(file, withRelativeImports(text, { file, format, parts }));
    }
  }
  return stubs;
}
