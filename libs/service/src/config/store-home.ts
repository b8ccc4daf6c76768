import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

/**
 * Returns the folder against which default paths such as `data/var/catalog` are resolved. This is the working directory
 * if it contains a store's data, and otherwise the checkout. Processes that are started in different folders therefore
 * share one cluster secret.
 */
export function storeHome(checkout: URL, workingDirectory: string = process.cwd()): string {
  const hasData = ['var', 'toys.csv'].some((name) => existsSync(join(workingDirectory, 'data', name)));
  return hasData ? workingDirectory : fileURLToPath(checkout);
}
