import { chown, mkdir, mkdtempDisposable, readdir, rename, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { foundGroup, GroupExistsError, type GroupOptions } from '@quorumkit/leader';
import { nodeFileOps } from '@quorumkit/leader/internal';
import type { LogServer } from '@toystore/cluster/engine';
import { ConfigError, currencyField, engineFields, type Environment, readConfig } from '@toystore/service';
import { withVolumeAdvice } from '@toystore/service/launch';
import type { ImportReport } from '../cli/moving-commands.js';
import { LabError, messageOf } from '../lab-error.js';
import { requireNoStore } from './bootstrap-store.js';
import { ordersIn, requireNoLaterOrders } from './later-orders.js';
import { readImport } from './read-import.js';
import { archiveMembers, folderNames, requireSilentReplicas, requireStoppedMembers } from './replaced-members.js';
import { clearRetirement, markRetired } from './retirement.js';
import { type MovedGroup, movedGroups, type StoreFile } from './store-file.js';

interface MachineImport {
  readonly dataDir: string;
  readonly settings: Environment;
  /** Whether the stopped members in `dataDir` are archived. Otherwise, they prevent the import. */
  readonly replace?: boolean | undefined;
  /** Whether to stop after the checks of the file, the settings and `dataDir`. */
  readonly dryRun?: boolean | undefined;
}

/**
 * Creates the order replica and the catalog of one machine from an export. It starts no process.
 * If `settings` select PostgreSQL or etcd, it creates the logs of all machines on that server instead.
 */
export async function importMachine(
  file: string,
  { dataDir, settings, replace = false, dryRun = false }: MachineImport,
): Promise<ImportReport> {
  const store = await readImport(file, settings);
  try {
    const config = readConfig({ ...engineFields, currency: currencyField() }, settings);
    if (replace) await requireStoppedMembers(dataDir);
    const advice = 'Check --data-dir. To replace the folders order and catalog, stop the services and add --replace.';
    requireNoStore(dataDir, advice, replace ? Object.values(folderNames) : []);
    await requireNoLaterOrders([join(dataDir, folderNames.orders)], store.orders);
    const report = { dataDir, orders: store.orders, products: store.products, ...store.settings };
    if (dryRun) return report;
    await mkdir(dataDir, { recursive: true });
    const { storeEngine } = await import('@toystore/cluster/engine');
    const engine = await storeEngine(config);
    if (engine !== undefined) {
      if (replace) await requireSilentReplicas(settings);
      await createOnServer(store, engine);
    }
    const folder = await (engine === undefined ? createFolders(store, dataDir) : archiveMembers(dataDir));
    clearRetirement(dataDir);
    const replaced = folder && { folder, orders: await ordersIn([join(folder, folderNames.orders)]) };
    if (replaced) markRetired(replaced.folder, { by: 'import --replace', orders: replaced.orders }, console.warn);
    return { ...report, ...(replaced && { replaced }), ...(engine && { isOnServer: true }) };
  } catch (cause) {
    if (cause instanceof LabError) throw cause;
    if (cause instanceof ConfigError)
      throw new LabError('invalid-command', `${cause.message}\nCheck the file that --env names.`, { cause });
    const message = withVolumeAdvice(`Nothing was imported into ${dataDir}: ${messageOf(cause)}`, cause);
    throw new LabError('data-folder', message, { cause });
  }
}

/**
 * Writes the folders under a temporary name, so that no service can start on a partly written log. Only then does it
 * archive the old ones, and it resolves to the archive's path.
 */
async function createFolders({ states }: StoreFile, dataDir: string): Promise<string | undefined> {
  await using staging = await mkdtempDisposable(join(dataDir, '.import-'));
  for (const group of movedGroups)
    await foundGroup(groupOptions(group, join(staging.path, folderNames[group])), states[group]);
  await adoptOwner(staging.path, dataDir);
  const archive = await archiveMembers(dataDir);
  for (const name of Object.values(folderNames)) await rename(join(staging.path, name), join(dataDir, name));
  await nodeFileOps.syncFolder(dataDir);
  return archive;
}

/** Gives the files that root has created to the owner of the data folder, as whom the services run. */
async function adoptOwner(folder: string, dataDir: string): Promise<void> {
  if (process.getuid?.() !== 0) return;
  const { uid, gid } = await stat(dataDir);
  for (const path of await readdir(folder, { recursive: true })) await chown(join(folder, path), uid, gid);
}

async function createOnServer({ states }: StoreFile, engine: LogServer): Promise<void> {
  try {
    for (const group of movedGroups) await foundGroup({ ...groupOptions(group, 'unused'), engine }, states[group]);
  } catch (cause) {
    const retry = 'set a new STORE_NAME in the file that --env names, on every machine, and import again';
    throw cause instanceof GroupExistsError
      ? new LabError(
          'store-exists',
          `${engine.server} already has a store with this name, which is unchanged. One import is enough for all machines. To replace that store, ${retry}.`,
          { cause },
        )
      : new LabError(
          'start-failed',
          `The import into ${engine.server} failed, and may have left a part of the store there: ${messageOf(cause)} Correct the problem, ${retry}.`,
          { cause, definite: false },
        );
  }
}

/** A new log records no members, so any id and address will do. The first member that opens the folder claims it. */
function groupOptions(name: MovedGroup, dataDir: string): GroupOptions {
  return {
    name,
    dataDir,
    nodeId: 'import',
    members: [{ id: 'import', url: 'http://127.0.0.1', priority: 1 }],
    auth: 'none',
  };
}
