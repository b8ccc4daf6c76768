import type { Entry, Snapshot } from '@quorumkit/raft';
import { IdentityFile } from '../../group/identity/identity-file.js';
import { partsOf } from '../../group/replicated-log/applied-state.js';
import { StoreInUseError } from '../../log-store/errors.js';
import { runningHolder } from '../../log-store/lock/folder-lock.js';
import { systemProcessTable } from '../../log-store/lock/process-table.js';
import { LogFiles } from '../../log-store/log-files.js';
import { nodeFileOps } from '../../log-store/node-file-ops.js';
import type { Parts } from '../../log-store/part-store.js';
import { recoverLog } from '../../log-store/recovery/recover-log.js';
import { readSetAside } from '../../log-store/recovery/set-aside.js';
import { originIn } from '../../wire/group-id/group-origin.js';

/** The log of a member that is not running. Its last entries may never have been committed. */
export interface StoppedMember {
  readonly group: string;
  /**
   * Undefined if the member has not learned its group's id. A member that was created from an export has only the start
   * of the id until then.
   */
  readonly groupId: string | undefined;
  /** Whether the group was created from an export. */
  readonly isImported: boolean;
  /** The highest term that the member has seen. */
  readonly term: number;
  readonly lastLogTerm: number;
  readonly lastLogIndex: number;
  readonly snapshot: Snapshot | undefined;
  readonly parts: Parts;
  readonly entries: readonly Entry[];
}

/**
 * Reads the log of `group` in a data folder, without changing or locking the folder. Resolves to undefined if the folder
 * has no such log, or an empty one.
 *
 * @throws `StoreInUseError` if the member is running.
 * @throws `StorageDamagedError` if the log is damaged.
 */
export async function readStoppedMember(dataDir: string, group: string): Promise<StoppedMember | undefined> {
  const files = nodeFileOps;
  const holder = await runningHolder({ files, processes: systemProcessTable, folder: dataDir, name: group });
  if (holder !== undefined) throw new StoreInUseError(dataDir, holder, `process ${holder.pid} is running`);
  const names = new LogFiles(dataDir, group);
  // The rest of a damaged log that was being moved away could look like a complete, shorter log.
  if ((await readSetAside(files, names)) !== undefined) return undefined;
  const { log } = await recoverLog(files, names, partsOf);
  const last = log?.entries.at(-1) ?? log?.snapshot;
  if (log === undefined || last === undefined) return undefined;
  const { mark, snapshot, parts, entries } = log;
  const identity = await new IdentityFile(files, dataDir, group).readAny();
  const groupId = identity?.groupId ?? identity?.origin;
  return {
    group,
    groupId,
    isImported: originIn(groupId ?? '') !== undefined,
    term: mark.hardState.term,
    lastLogTerm: last.term,
    lastLogIndex: last.index,
    snapshot,
    parts,
    entries,
  };
}
