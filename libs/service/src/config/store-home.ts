import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

/**
 * The folder that default paths like `data/var/catalog` start from: the working directory if it has a store's data, else
 * the checkout. Processes that are started in different folders thus share the cluster's secret.
 */
export function storeHome(checkout: URL, workingDirectory: string = process.cwd()): string {
  const hasData = ['var', 'toys.csv'].some((name) => existsSync(join(workingDirectory, 'data', name)));
  return hasData ? workingDirectory : fileURLToPath(checkout);
}

/** The checkout's `.env.local` and `.env`, which `nx serve` reads too. Such files in the working directory are not read. */
export function envFilesIn(checkout: URL): string[] {
  return ['.env.local', '.env'].map((name) => join(fileURLToPath(checkout), name));
}
