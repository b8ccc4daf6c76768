import { resolve } from 'node:path';
import type { Environment } from '@toystore/service';
import { isStream } from '../moving/file-target.js';
import { readImport } from '../moving/read-import.js';
import { recordedSettings } from '../moving/recorded-settings.js';
import { replaceStore, requireReplaceable } from '../moving/replace-store.js';
import { readStaged } from '../moving/staged-file.js';
import { findExport } from '../moving/store-file.js';
import { catalogsIn } from '../store/catalog-count.js';
import { startStore } from '../store/start-store.js';
import type { ImportReport, ImportStore } from './moving-commands.js';
import { readMembersFile } from './settings-files.js';
import { storeSettings } from './store-settings.js';
import { typedPath } from './typed-path.js';

interface LocalImport {
  readonly file: string;
  readonly catalogs?: number | undefined;
}

/** Performs a dry run: loads and verifies the file in memory, so that it needs no writable folder. */
async function tryImport(file: string, dataDir: string, env: Environment = {}): Promise<ImportReport> {
  const { orders, products, settings } = await readImport(file, env);
  return { dataDir, orders, products, ...settings };
}

/** Like {@link tryImport}, but also checks the settings, and the store that the file would replace. */
async function tryImportOver(file: string, dataDir: string): Promise<ImportReport> {
  const report = await tryImport(file, dataDir, process.env);
  await requireReplaceable(resolve(dataDir), report.orders);
  return report;
}

export const importStore: ImportStore = async ({ dataDir, environmentFile, engine, dryRun, replace, ...options }) => {
  if (dryRun && !replace) return tryImport(options.file, dataDir);
  if (environmentFile === undefined) {
    if (dryRun) return tryImportOver(options.file, dataDir);
    const importFrom = (file: string): Promise<ImportReport> =>
      (replace ? importOver : importInto)(
        resolve(dataDir),
        { ...options, file },
        engine === undefined ? {} : { ENGINE: engine },
      );
    return isStream(options.file) ? readStaged({ file: options.file, dataDir }, importFrom) : importFrom(options.file);
  }
  const { importMachine } = await import('../moving/import-machine.js');
  return importMachine(options.file, {
    dataDir: resolve(dataDir),
    settings: readMembersFile(environmentFile),
    replace,
    dryRun,
  });
};

/** Like {@link importInto}, but replaces a store. The new one has as many catalogs, if its engine allows that number. */
async function importOver(
  dataDir: string,
  { file, catalogs }: LocalImport,
  engine: Readonly<Record<string, string>>,
): Promise<ImportReport> {
  const importStaged = (folder: string): Promise<ImportReport> => {
    const previous = catalogsIn(dataDir) ?? 1;
    const allowed = engine['ENGINE'] || previous % 2 === 1 ? previous : previous + 1;
    return importInto(folder, { file, catalogs: catalogs ?? allowed }, engine);
  };
  return replaceStore(dataDir, importStaged, (await findExport(file))?.orders);
}

/** Imports the file into a new store, which runs only until it has been verified. */
async function importInto(
  dataDir: string,
  { file, catalogs }: LocalImport,
  engine: Readonly<Record<string, string>>,
): Promise<ImportReport> {
  let figures = { orders: 0, products: 0 };
  await using _store = await startStore({
    port: 'free',
    dataDir,
    importFrom: file,
    onImported: ({ orders, products }) => {
      figures = { orders, products: products.filter(({ removed }) => !removed).length };
    },
    // Nothing is restocked during the verification. RESTOCK=off would do that too, but the catalog would store it.
    env: { ...storeSettings(process.env, typedPath), RESTOCK_INTERVAL_MS: '24h', ...engine },
    ...(catalogs !== undefined && { catalogs }),
  });
  return { dataDir, ...figures, ...(await recordedSettings(dataDir)) };
}
