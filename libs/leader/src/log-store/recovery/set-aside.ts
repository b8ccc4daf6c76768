import { basename, dirname, join } from 'node:path';
import { crc32 } from 'node:zlib';
import { StorageDamagedError } from '../errors.js';
import type { FileOps } from '../file-ops.js';
import { LogFiles } from '../log-files.js';
import { replaceFileAgain } from '../replace-file.js';
import { parseJsonFields } from '../../primitives/parse-json.js';

/** The decision to move a damaged log away and replace it with an empty log that has a new store id. */
export interface SetAside {
  /** The name of the subfolder of the data folder to which the damaged files are moved. */
  readonly folder: string;
  /** The id of the new, empty log store that replaces the damaged one. */
  readonly storeId: number;
  readonly why: string;
}

/**
 * Durably records the decision to move the damaged log away. This must happen before any file is moved, because a
 * partially moved log could look like a complete, shorter one. After a crash, the next process that opens the folder
 * finds the record and continues with `moveAside`.
 */
export async function decideSetAside(
  files: FileOps,
  names: LogFiles,
  { storeId, at, damage }: { readonly storeId: number; readonly at: number; readonly damage: StorageDamagedError },
): Promise<SetAside> {
  const time = new Date(at).toISOString().replaceAll(':', '-');
  // The store id keeps the folder name unique even if two timestamps are equal because the clock was set back.
  const folder = `damaged-${names.group}-${time}-${storeId}`;
  const decided = { folder, storeId, why: damage.message };
  const path = names.setAside();
  await replaceFileAgain(files, path, encode(decided), LogFiles.temporary(path));
  return decided;
}

/** Reads the recorded decision to archive a damaged log. Returns undefined if no archiving is pending. */
export async function readSetAside(files: FileOps, names: LogFiles): Promise<SetAside | undefined> {
  const path = names.setAside();
  if (!(await files.list(names.folder)).includes(basename(path))) return undefined;
  const decided = decode((await files.read(path)).toString('utf8'));
  if (decided !== undefined) return decided;
  const detail = 'this file marks the log in its folder to be set aside, but is itself damaged';
  throw new StorageDamagedError('checksum', path, 0, detail);
}

/**
 * Moves the log's files to the subfolder, without deleting any of them. Lock files stay in place. The operation can
 * safely be interrupted and repeated.
 */
export async function moveAside(files: FileOps, names: LogFiles, { folder }: SetAside): Promise<void> {
  const target = join(names.folder, folder);
  await files.makeFolder(target);
  const kept = new Set(await files.list(target));
  for (const name of (await files.list(names.folder)).filter((each) => names.isLogFile(each))) {
    // A file that was already moved must not be overwritten. A file with the same name in the data folder belongs to
    // the new, empty log that was started before a crash.
    if (kept.has(name)) await files.remove(names.path(name));
    else await files.rename(names.path(name), join(target, name));
  }
  await files.syncFolder(target);
  await files.syncFolder(names.folder);
}

/** Removes the file that records the decision to archive a damaged log. Call it after the new log is durable. */
export async function finishSetAside(files: FileOps, names: LogFiles): Promise<void> {
  const path = names.setAside();
  await files.remove(path);
  await files.syncFolder(dirname(path));
}

function encode(decided: SetAside): Buffer {
  const text = JSON.stringify(decided);
  return Buffer.from(`${JSON.stringify({ checksum: crc32(text), decided })}\n`, 'utf8');
}

function decode(text: string): SetAside | undefined {
  const { checksum, decided } = parseJsonFields(text);
  return decided !== undefined && checksum === crc32(JSON.stringify(decided)) ? (decided as SetAside) : undefined;
}
