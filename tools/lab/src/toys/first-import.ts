import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { type FirstImport, firstImportFile } from '@toystore/contracts';

/**
 * Call this before a store starts. The returned function reads the toy import report that a catalog has written since
 * this call. A catalog writes that report only at the store's first start.
 */
export function watchFirstImport(dataDir: string): () => FirstImport | undefined {
  const before = reportsIn(dataDir);
  return () => {
    const fresh = [...reportsIn(dataDir)].filter(([path, writtenMs]) => before.get(path) !== writtenMs);
    for (const [path] of fresh) {
      try {
        return JSON.parse(readFileSync(path, 'utf8')) as FirstImport;
      } catch (error) {
        // A catalog that was stopped while it wrote leaves an incomplete file.
        if (!(error instanceof SyntaxError)) throw error;
      }
    }
    return undefined;
  };
}

/** Maps the path of each catalog's report on its initial toy import to the file's modification time. */
function reportsIn(dataDir: string): ReadonlyMap<string, number> {
  // Do not throw here if the data folder is unusable, because `startStore` reports that with a better message.
  const folders = existsSync(join(dataDir, 'catalog')) ? readdirSync(dataDir) : [];
  const paths = folders.map((folder) => join(dataDir, folder, firstImportFile)).filter((path) => existsSync(path));
  return new Map(paths.map((path) => [path, statSync(path).mtimeMs]));
}
