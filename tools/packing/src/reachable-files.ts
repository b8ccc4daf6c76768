import { readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import ts from 'typescript';
import { publishedExports, readManifest } from './workspace-package.js';

/**
 * The built modules and declaration files that a package's published entry points import, directly or indirectly.
 *
 * @param project the package's folder, to which the results are relative
 * @throws Error if an entry point or an import refers to a file that does not exist
 */
export function reachableFiles(project: string): ReadonlySet<string> {
  const entries = Object.values(publishedExports(readManifest(project))).flatMap((target) =>
    typeof target === 'string' ? [target] : Object.values(target),
  );
  const files = new Set(entries.map((file) => posix.normalize(file)).filter((file) => file.startsWith('dist/')));
  // The loop also visits the files that are added to `files` while it runs.
  for (const file of files) {
    const { importedFiles } = ts.preProcessFile(readFileSync(join(project, file), 'utf8'), true, true);
    for (const { fileName } of importedFiles) {
      if (!fileName.startsWith('.')) continue;
      const imported = file.endsWith('.d.ts') ? fileName.replace(/\.js$/, '.d.ts') : fileName;
      files.add(posix.join(posix.dirname(file), imported));
    }
  }
  return files;
}
