import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { readExportedCurrency } from '../moving/store-file.js';
import { startStore } from '../store/start-store.js';
import type { ImportReport, ImportStore } from './moving-commands.js';
import { readMembersFile } from './settings-files.js';
import { storeSettings } from './store-settings.js';
import { typedPath } from './typed-path.js';

/** Performs a dry run: imports the file into a temporary folder, which is removed afterwards. */
async function tryImport(file: string): Promise<ImportReport> {
  const dataDir = await mkdtemp(join(tmpdir(), 'toystore-import-'));
  try {
    return await importInto(dataDir, { file }, { ENGINE: '', STORE_NAME: '' });
  } finally {
    await rm(dataDir, { recursive: true, force: true });
  }
}

export const importStore: ImportStore = async ({ dataDir, environmentFile, engine, dryRun, ...options }) => {
  if (dryRun) return tryImport(options.file);
  if (environmentFile === undefined)
    return importInto(resolve(dataDir), options, engine === undefined ? {} : { ENGINE: engine });
  const { importMachine } = await import('../moving/import-machine.js');
  return importMachine(options.file, { dataDir: resolve(dataDir), settings: readMembersFile(environmentFile) });
};

/** Imports the file into a new store, which runs only until it has been verified. */
async function importInto(
  dataDir: string,
  { file, catalogs }: { readonly file: string; readonly catalogs?: number | undefined },
  engine: Readonly<Record<string, string>>,
): Promise<ImportReport> {
  const store = await startStore({
    port: 'free',
    dataDir,
    importFrom: file,
    // Disable restocking during verification, because the imported store may be meant to run without it.
    env: { ...storeSettings(process.env, typedPath), RESTOCK: 'off', ...engine },
    ...(catalogs !== undefined && { catalogs }),
  });
  try {
    const { orders, products } = await store.verify();
    const currency = await readExportedCurrency(file);
    return {
      dataDir,
      orders,
      products: products.filter(({ removed }) => !removed).length,
      ...(currency !== undefined && { currency }),
    };
  } finally {
    await store.stop();
  }
}
