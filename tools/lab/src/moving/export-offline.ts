import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { StorageDamagedError, StoreInUseError } from '@quorumkit/leader';
import { OfflineGroup, readStoppedMember, type StoppedMember } from '@quorumkit/leader/internal';
import type { Reconciliation } from '@toystore/domain/recovery';
import type { Environment } from '@toystore/service';
import { messageOf } from '../lab-error.js';
import { csvCopies } from './csv-copies.js';
import { exportError } from './export-error.js';
import { ordersIn } from './later-orders.js';
import { recordedSettings, settingsIn } from './recorded-settings.js';
import { type SavedExport, saveExport } from './save-export.js';
import type { MovedGroup } from './store-file.js';
import { type ReconciledStore, StoreState } from './store-state.js';

export interface OfflineExportReport extends SavedExport, Reconciliation {
  /** The number of the last order in the file, or null if it has no order. */
  readonly lastOrder: number | null;
  /** The folders that the file was made from. `catalog` is null if no catalog was found. */
  readonly sources: { readonly orders: string; readonly catalog: string | null };
  /** The folders that were skipped because their logs are damaged. */
  readonly unreadable: readonly DamagedFolder[];
  /** Present if the file is not a complete copy of one store. Each message says what to do. */
  readonly problems?: readonly string[];
}

interface FoundMembers {
  readonly folders: readonly string[];
  readonly replica: FoundMember;
  readonly catalog: FoundMember | undefined;
  readonly unreadable: readonly DamagedFolder[];
}

interface DamagedFolder {
  readonly folder: string;
  readonly problem: string;
}

interface FoundMember extends StoppedMember {
  readonly folder: string;
}

/** Stands in for a lost catalog, so that the orders can still be saved. */
const emptyCatalog = { group: 'catalog', term: 1, snapshot: undefined, parts: new Map(), entries: [] };

/**
 * Writes an export from the most up-to-date order replica and catalog among the subfolders of `dataDir`, taking their
 * whole logs as committed. It only reads those folders.
 */
export async function exportOffline(options: {
  readonly file: string;
  readonly dataDir: string;
  readonly settings?: Environment;
}): Promise<OfflineExportReport> {
  const members = await findMembers(options.dataDir);
  const { replica, catalog, unreadable } = members;
  const load = (): StoreState =>
    new StoreState(
      (machine) => OfflineGroup.ofMember(replica, machine),
      (machine) => OfflineGroup.ofMember(catalog ?? emptyCatalog, machine),
    );
  const store = StoreState.reconciled(load);
  const problems = [...(await missingOrders(members, store)), ...catalogProblems(members, store)];
  const settings = {
    ...(await recordedSettings(options.dataDir)),
    ...settingsIn(options.settings ?? {}),
    ...store.settings,
  };
  const isIncomplete = problems.length > 0;
  const report = await saveExport(store, { file: options.file, settings, isIncomplete });
  return {
    ...report,
    ...store.reconciliation,
    lastOrder: report.orders === 0 ? null : report.orders - 1,
    sources: { orders: replica.folder, catalog: catalog?.folder ?? null },
    unreadable,
    ...(isIncomplete && { problems }),
  };
}

/** Names each CSV copy that has more orders than the export, as that of a damaged log can. */
async function missingOrders({ folders }: FoundMembers, { orders }: ReconciledStore): Promise<readonly string[]> {
  const problems: string[] = [];
  for (const folder of folders) {
    const last = (await ordersIn([folder])) - 1;
    if (last >= orders)
      problems.push(
        `ORDERS ARE MISSING: the CSV copy ${join(folder, 'orders.csv')} has the orders ${orders} to ${last}, which no intact log has. Save that file, and check whether a backup has more orders.`,
      );
  }
  return problems;
}

function catalogProblems({ folders, replica, catalog }: FoundMembers, store: ReconciledStore): readonly string[] {
  if (catalog === undefined) {
    const copies = csvCopies('catalog', folders).join(' or ');
    return [
      `NO INTACT CATALOG WAS FOUND, so the file has the orders but no toys for sale. Add the toys to the new store with toys import --bring-back, from ${copies ? `the CSV copy ${copies}` : "your toy list or a catalog's catalog.csv"}.`,
    ];
  }
  // The two groups have unrelated ids, but an import always creates both.
  const haveIds = replica.groupId !== undefined && catalog.groupId !== undefined;
  if (!store.hasDiverged && !(haveIds && replica.isImported !== catalog.isImported)) return [];
  return [
    `${replica.folder} and ${catalog.folder} have different histories, and may belong to different stores. Export the folders of one store, or check the toys and their stock after the import.`,
  ];
}

async function findMembers(dataDir: string): Promise<FoundMembers> {
  const unreadable: DamagedFolder[] = [];
  const folders = await foldersWithLogs(dataDir);
  const replica = await mostUpToDate('orders', folders, unreadable);
  const catalog = await mostUpToDate('catalog', folders, unreadable);
  if (replica !== undefined) return { folders, replica, catalog, unreadable };
  const damage = unreadable.map(({ problem }) => `${problem}. `).join('');
  const copies = csvCopies('orders', folders).join(' and ');
  const rescue =
    copies && `Save the CSV copy of the orders in ${copies}, which may have orders that your backup lacks. `;
  throw exportError(
    `${damage}No subfolder of ${dataDir} has an intact log of an order replica. ${rescue}Name the folder that contains order-1 or order with --data-dir, or import a backup. A store on PostgreSQL or etcd has no log there: start it, and export it without --offline.`,
  );
}

/** Returns the subfolders that have files of a log. Links are followed, because a member may have a disk of its own. */
async function foldersWithLogs(dataDir: string): Promise<readonly string[]> {
  const folders: string[] = [];
  try {
    // Only root can read the folder lost+found at the top of a file system.
    for (const name of (await readdir(dataDir)).filter((each) => each !== 'lost+found').sort()) {
      const folder = join(dataDir, name);
      const isFolder = (await stat(folder).catch(() => undefined))?.isDirectory() === true;
      if (isFolder && (await readdir(folder)).some((each) => /^(orders|catalog)\./.test(each))) folders.push(folder);
    }
    return folders;
  } catch (cause) {
    throw exportError(`${messageOf(cause)}. Check --data-dir, and run the command as a user who can read it.`, cause);
  }
}

/** Returns the member of `group` that would win an election, and adds the damaged ones to `unreadable`. */
async function mostUpToDate(
  group: MovedGroup,
  folders: readonly string[],
  unreadable: DamagedFolder[],
): Promise<FoundMember | undefined> {
  const groupIds = new Map<string, string>();
  let best: FoundMember | undefined;
  for (const folder of folders) {
    const member = await readMember(folder, group, unreadable);
    if (member === undefined) continue;
    if (member.groupId !== undefined) groupIds.set(folder, member.groupId);
    const lead = best && (member.lastLogTerm - best.lastLogTerm || member.lastLogIndex - best.lastLogIndex);
    if (lead === undefined || lead > 0) best = { ...member, folder };
  }
  requireOneStore(groupIds);
  return best;
}

/** Takes the group id of each folder. An imported member that has not joined its group has a prefix of the id. */
function requireOneStore(groupIds: ReadonlyMap<string, string>): void {
  const ids = [...groupIds.values()];
  const stores = new Map<string, string[]>();
  for (const [folder, id] of groupIds) {
    const fullId = ids.find((other) => other !== id && other.startsWith(id)) ?? id;
    stores.getOrInsert(fullId, []).push(folder);
  }
  if (stores.size <= 1) return;
  const names = [...stores.values()].map(([first, ...rest]) =>
    rest.length > 0 ? `${first} (with ${rest.join(', ')})` : first,
  );
  throw exportError(
    `${names.join(' and ')} belong to different stores, or have imported different files. Move the folders of the other store away.`,
  );
}

async function readMember(
  folder: string,
  group: MovedGroup,
  unreadable: DamagedFolder[],
): Promise<StoppedMember | undefined> {
  try {
    return await readStoppedMember(folder, group);
  } catch (cause) {
    if (cause instanceof StoreInUseError)
      throw exportError(
        `Process ${cause.holder?.pid} is running on ${folder}, and could accept more orders. Stop the store's processes first, or omit --offline to export a store that is selling.`,
        cause,
      );
    if (!(cause instanceof StorageDamagedError) || cause.reason === 'unknownFormat')
      throw exportError(`${folder} cannot be read: ${messageOf(cause)}`, cause);
    unreadable.push({
      folder,
      problem: `${cause.path} is ${cause.reason === 'missing' ? 'incomplete or missing' : 'damaged'}`,
    });
    return undefined;
  }
}
