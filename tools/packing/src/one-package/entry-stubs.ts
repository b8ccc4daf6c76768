import { posix } from 'node:path';
import { isQuorumkit, type WorkspacePackage } from '../workspace-package.js';
import { withRelativeImports } from './relative-imports.js';

/**
 * Returns the files behind the pattern `./*` in the root package's `exports`, by their paths in `dist`. Each public entry
 * point of the libraries, such as `leader/postgres`, has a module and a declaration file.
 */
export function entryStubs(parts: ReadonlyMap<string, WorkspacePackage>): ReadonlyMap<string, string> {
  const entryPoints = [...parts.values()]
    .filter(({ manifest }) => isQuorumkit(manifest))
    .flatMap(({ manifest }) => Object.keys(manifest.exports ?? {}).map((path) => posix.join(manifest.name, path)))
    .filter((name) => !/\/(internal|package\.json)/.test(name));
  const stubs = new Map<string, string>();
  for (const name of entryPoints) {
    for (const extension of ['js', 'd.ts']) {
      const file = `${name.replace('@quorumkit', 'entries')}.${extension}`;
      stubs.set(file, withRelativeImports(`export * from '${name}';\n`, { file, parts }));
    }
  }
  return stubs;
}
