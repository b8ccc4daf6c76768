import { posix } from 'node:path';
import { fileFor, type WorkspacePackage } from '../workspace-package.js';

/** Matches a workspace package name in `from '…'`, `import '…'` and `import('…')`. */
const imported = /(\bfrom\s*|\bimport\s*\(?\s*)(['"])(@(?:quorumkit|toystore)\/[\w./-]+)\2/g;

/**
 * Rewrites imports of workspace packages to relative paths in a built module or declaration file, because their names
 * cannot be resolved inside the single installed package.
 *
 * @param file the path of the file, relative to the root
 *
 * @throws Error if a name cannot be resolved
 */
export function withRelativeImports(
  text: string,
  { file, parts }: { file: string; parts: ReadonlyMap<string, WorkspacePackage> },
): string {
  return text.replaceAll(imported, (_, before: string, quote: string, name: string) => {
    const target = moduleOf(name, parts);
    if (target === undefined) throw new Error(`${file} imports ${name}, which no part of the package exports.`);
    const path = posix.relative(posix.dirname(file), target);
    return `${before}${quote}${path.startsWith('.') ? path : `./${path}`}${quote}`;
  });
}

function moduleOf(name: string, parts: ReadonlyMap<string, WorkspacePackage>): string | undefined {
  const [scope, project, ...subpath] = name.split('/');
  const part = parts.get(`${scope}/${project}`);
  const file = fileFor(part?.manifest.exports?.[['.', ...subpath].join('/')], 'default');
  return part === undefined || file === undefined ? undefined : posix.join(part.folder, file);
}
