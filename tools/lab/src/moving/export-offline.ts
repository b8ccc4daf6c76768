import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { StorageDamagedError, StoreInUseError } from '@quorumkit/leader';
import { OfflineGroup, readStoppedMember, type StoppedMember } from '@quorumkit/leader/internal';
import type { Reconciliation } from '@toystore/domain/recovery';
import { messageOf } from '../lab-error.js';
import { exportError, exportReconciled, type ExportReport } from './export-store.js';
import type { MovedGroup } from './store-file.js';
import { StoreState } from './store-state.js';

export interface OfflineExportReport extends Omit<ExportReport, keyof Reconciliation>, Reconciliation {
  /** The number of the last order in the file, or null if it has no order. */
  readonly lastOrder: number | null;
  /** The folders that the file was made from. `catalog` is null if no catalog was found. */
  readonly sources: { readonly orders: string; readonly catalog: string | null };
  /** The folders that were skipped because their logs are damaged. */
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
  readonly currency?: string | undefined;
}): Promise<OfflineExportReport> {
  const { replica, catalog, unreadable } = await findMembers(options.dataDir);
  const load = (): StoreState =>
    new StoreState(
      (machine) => OfflineGroup.ofMember(replica, machine),
      (machine) => OfflineGroup.ofMember(catalog ?? emptyCatalog, machine),
    );
  const report = await exportReconciled(load, options);
  return {
    ...report,
    lastOrder: report.orders === 0 ? null : report.orders - 1,
    sources: { orders: replica.folder, catalog: catalog?.folder ?? null },
    unreadable,
  };
}

async function findMembers(
  dataDir: string,
): Promise<{ replica: FoundMember; catalog: FoundMember | undefined; unreadable: readonly DamagedFolder[] }> {
  const unreadable: DamagedFolder[] = [];
  const folders = await foldersWithLogs(dataDir);
  const replica = await mostUpToDate('orders', folders, unreadable);
  const catalog = await mostUpToDate('catalog', folders, unreadable);
  if (replica !== undefined) return { replica, catalog, unreadable };
  const damage = unreadable.map(({ problem }) => `${problem}. `).join('');
  throw exportError(
    `${damage}No subfolder of ${dataDir} has an intact log of an order replica. Name the folder that contains order-1 or order with --data-dir, or import a backup. A store on PostgreSQL or etcd has no log there: start it, and export it without --offline.`,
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
    if (member.groupId !== undefined) groupIds.set(member.groupId, folder);
    const lead = best && (member.lastLogTerm - best.lastLogTerm || member.lastLogIndex - best.lastLogIndex);
    if (lead === undefined || lead > 0) best = { ...member, folder };
  }
  if (groupIds.size > 1)
    throw exportError(
      `${[...groupIds.values()].join(' and ')} belong to different stores. Move the folders of the other store away.`,
    );
  return best;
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
