import { posix } from 'node:path';
import type { ExportTarget, WorkspacePackage } from '../workspace-package.js';

export type ModuleFormat = 'import' | 'require';

/** Matches a workspace package name in `from '…'`, `import '…'`, `import('…')` and `require('…')`. */
const imported = /(\bfrom\s*|\bimport\s*\(?\s*|\brequire\s*\(\s*)(['"])(@(?:quorumkit|toystore)\/[\w./-]+)\2/g;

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
  { file, format, parts }: { file: string; format: ModuleFormat; parts: ReadonlyMap<string, WorkspacePackage> },
): string {
  return text.replaceAll(imported, (_, before: string, quote: string, name: string) => {
    const target = moduleOf(name, format, parts);
    if (target === undefined) throw new Error(`${file} imports ${name}, which no part of the package exports.`);
    const path = posix.relative(posix.dirname(file), target);
    return `${before}${quote}${path.startsWith('.') ? path : `./${path}`}${quote}`;
  });
}

function moduleOf(
  name: string,
  format: ModuleFormat,
  parts: ReadonlyMap<string, WorkspacePackage>,
): string | undefined {
  const [scope, project, ...subpath] = name.split('/');
  const part = parts.get(`${scope}/${project}`);
  const file = fileFor(part?.manifest.exports?.[['.', ...subpath].join('/')], [format, 'default']);
  return part === undefined || file === undefined ? undefined : posix.join(part.folder, file);
}

/** Resolves an export target as Node.js does, by the first condition that matches. */
export function fileFor(target: ExportTarget | undefined, conditions: readonly string[]): string | undefined {
  if (target === undefined || typeof target === 'string') return target;
  for (const [condition, further] of Object.entries(target)) {
    const file = conditions.includes(condition) ? fileFor(further, conditions) : undefined;
    if (file !== undefined) return file;
  }
  return undefined;
}
