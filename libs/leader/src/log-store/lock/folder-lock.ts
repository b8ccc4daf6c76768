import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { errorCodeOf } from '../error-code.js';
import { StoreInUseError } from '../errors.js';
import type { LockHolder } from '../errors.js';
import { writeFully } from '../file-ops.js';
import type { FileOps } from '../file-ops.js';
import { classifyHolder } from './classify-holder.js';
import type { LockEvidence } from './classify-holder.js';
import type { KernelLock } from './kernel-lock.js';
import type { ProcessIdentity, ProcessTable } from './process-table.js';
import { parseJsonFields } from '../../primitives/parse-json.js';
import { removeIfThere } from '../replace-file.js';

export interface FolderLock {
  release(): Promise<void>;
}

export interface FolderLockOptions {
  readonly files: FileOps;
  readonly processes: ProcessTable;
  readonly folder: string;
  /** The prefix of the lock files, which are named `<name>.lock-1`, `<name>.lock-2` and so on. */
  readonly name: string;
  /** Called when the lock of a dead process is taken over. */
  readonly onTakeover?: (holder: LockHolder) => void;
}

/** The content of a lock file. Lock files from earlier versions contain neither `hasKernelLock` nor `isOnOwnDisk`. */
interface LockRecord extends ProcessIdentity {
  readonly since: string;
  readonly released: boolean;
  /** Whether the holder also has a kernel lock on this file, which shows whether the holder is still alive. */
  readonly hasKernelLock: boolean;
  /** On Windows, the id of the named pipe that the holder keeps open in place of a lock on the file. */
  readonly pipe: string | undefined;
  /** Whether the holder found the folder to be on a disk that only one machine can use at a time. */
  readonly isOnOwnDisk: boolean | undefined;
}

/** The limit on attempts to acquire the lock. Each retry means that another process made progress in the meantime. */
const attemptsMax = 100;

/**
 * Locks a folder exclusively for this process, taking the lock over if its holder has died. Rejects with a
 * `StoreInUseError` while the holder is alive, even if it is paused.
 *
 * Node has no `flock` function, and the `flock` program is not installed everywhere. A single lock file cannot be taken
 * over safely either: A and B both see a dead holder, A removes the file and creates its own, and then B removes A's
 * file. Each new holder therefore creates a file with the next higher number. `link` gives that number to exactly one
 * process, and only the file with the highest number is the lock.
 *
 * A released lock remains as a file that is marked as released, because the numbering must never restart. Suppose that
 * C finds the holder of number 5 dead and is then paused. Meanwhile, number 6 is acquired and released, and another
 * process acquires number 1. C could then acquire number 6 as well.
 *
 * After a process has created its file, it lists the folder again, because the file that it examined may have been
 * superseded by higher numbers and removed. If it finds a higher number, it removes its own file and retries.
 */
export async function takeFolderLock(options: FolderLockOptions): Promise<FolderLock> {
  const { files, folder, name } = options;
  for (let attempt = 0; attempt < attemptsMax; attempt++) {
    const seen = await lockNumbers(options);
    const highest = Math.max(0, ...seen);
    if (highest > 0 && !(await isFree(options, highest))) continue;

    const mine = highest + 1;
    const path = lockPath(options, mine);
    const lock = await makeLock(options, path);
    if (lock === undefined) continue;
    const after = await lockNumbers(options);
    if (Math.max(...after) !== mine) {
      await removeIfThere(files, path);
      await lock.kernelLock?.release();
      continue;
    }
    await sweep(options, mine);
    // Create the "released" file now, so that releasing the lock needs no space and works on a full disk.
    await removeIfThere(files, releasedPath(options, mine));
    await writeLock(options, releasedPath(options, mine), true);
    return {
      release: async () => {
        await release(options, mine);
        await lock.kernelLock?.release();
      },
    };
  }
  throw new StoreInUseError(folder, undefined, `other processes won all ${attemptsMax} attempts to lock it (${name})`);
}

/**
 * Returns the process that is known to hold the folder's lock, without changing the folder. A holder that this machine
 * cannot check, such as that of a disk from a lost machine, does not count.
 */
export async function runningHolder(options: FolderLockOptions): Promise<LockHolder | undefined> {
  const highest = Math.max(0, ...(await lockNumbers(options)));
  if (highest === 0) return undefined;
  const path = lockPath(options, highest);
  const record = parseLock((await options.files.read(path)).toString('utf8'));
  if (record === undefined || record.released) return undefined;
  // The kernel lock cannot be queried in a read-only folder. The holder's pid then decides.
  const evidence = await evidenceOf(options, record, path).catch((): LockEvidence => ({}));
  return classifyHolder(record, options.processes, evidence) === 'alive' ? record : undefined;
}

function lockPath({ folder, name }: FolderLockOptions, number: number): string {
  return join(folder, `${name}.lock-${number}`);
}

function releasedPath(options: FolderLockOptions, number: number): string {
  return `${lockPath(options, number)}.released`;
}

async function lockNumbers({ files, folder, name }: FolderLockOptions): Promise<number[]> {
  const prefix = `${name}.lock-`;
  return (await files.list(folder))
    .filter((file) => file.startsWith(prefix) && /^[1-9]\d*$/.test(file.slice(prefix.length)))
    .map((file) => Number(file.slice(prefix.length)));
}

/**
 * Removes the files that earlier holders left behind. A process that is concurrently trying to acquire the lock loses
 * its temporary file and retries.
 */
async function sweep(options: FolderLockOptions, mine: number): Promise<void> {
  const prefix = `${options.name}.lock-`;
  for (const file of await options.files.list(options.folder)) {
    if (!file.startsWith(prefix)) continue;
    const isOlder = Number.parseInt(file.slice(prefix.length), 10) < mine;
    if (isOlder || file.endsWith('.tmp')) await removeIfThere(options.files, join(options.folder, file));
  }
}

/**
 * Resolves to true if the lock was released or its holder is dead, and to false if the file has disappeared, in which
 * case the caller must list the folder again. Otherwise, it rejects with a `StoreInUseError`.
 */
async function isFree(options: FolderLockOptions, number: number): Promise<boolean> {
  const path = lockPath(options, number);
  let text: string;
  try {
    text = (await options.files.read(path)).toString('utf8');
  } catch (error) {
    if (errorCodeOf(error) === 'ENOENT') return false;
    throw error;
  }
  const record = parseLock(text);
  if (record === undefined) {
    throw new StoreInUseError(
      options.folder,
      undefined,
      `${path} is not a valid lock file; remove it if no process uses the folder`,
    );
  }
  if (record.released) return true;
  const verdict = classifyHolder(record, options.processes, await evidenceOf(options, record, path));
  if (verdict === 'dead') {
    options.onTakeover?.(record);
    return true;
  }
  const holder = { pid: record.pid, host: record.host, since: record.since };
  throw new StoreInUseError(
    options.folder,
    holder,
    verdict === 'alive'
      ? `process ${record.pid} has held its lock since ${record.since}. Stop that process first, or use another ` +
          'folder. Tests do not need a folder: LeaderTestingModule.replaceIn(Test.createTestingModule({ imports: ' +
          '[AppModule] })), from @quorumkit/leader/testing, keeps the log in memory'
      : `process ${record.pid} on host ${record.host} has held its lock since ${record.since}, and this host ` +
          `cannot check whether that process is still running. If it is not, remove ${path} and start again`,
  );
}

async function evidenceOf(options: FolderLockOptions, record: LockRecord, path: string): Promise<LockEvidence> {
  const { processes, folder } = options;
  // Older lock files do not record whether the disk was local (`isOnOwnDisk`). Assume so only if the lock predates this
  // machine's boot, because a newer lock may belong to a virtual machine that shares this machine's folder.
  const wasOwnDisk = record.isOnOwnDisk ?? Date.parse(record.since) < (processes.bootedAt?.() ?? -Infinity);
  return {
    kernelLock: record.hasKernelLock ? await processes.queryKernelLock?.(path) : undefined,
    pipeLock: record.pipe === undefined ? undefined : await processes.queryPipeLock?.(record.pipe),
    isOnOwnDisk: wasOwnDisk && (await processes.isOwnDisk?.(folder)) === true,
  };
}

/**
 * Creates the lock file. It is written and synced under a temporary name, so no process ever reads a partial lock file.
 * Resolves to undefined if another process won the race.
 */
async function makeLock(
  options: FolderLockOptions,
  path: string,
): Promise<{ readonly kernelLock: KernelLock | undefined } | undefined> {
  const temporary = `${path}.${randomUUID()}.tmp`;
  const kernelLock = await writeLock(options, temporary, false);
  try {
    await options.files.link(temporary, path);
  } catch (error) {
    await kernelLock?.release();
    // ENOENT means that the folder's new holder has removed this process's temporary file.
    if (errorCodeOf(error) === 'EEXIST' || errorCodeOf(error) === 'ENOENT') return undefined;
    throw error;
  } finally {
    await removeIfThere(options.files, temporary);
  }
  return { kernelLock };
}

/** Writes a lock file, and returns the kernel lock on it if one was acquired. */
async function writeLock(options: FolderLockOptions, path: string, released: boolean): Promise<KernelLock | undefined> {
  const { files, processes, folder } = options;
  const file = await files.create(path);
  let kernelLock: KernelLock | undefined;
  try {
    if (!released) kernelLock = await processes.takeKernelLock?.(path);
    const record: LockRecord = {
      ...processes.self(),
      since: new Date().toISOString(),
      released,
      hasKernelLock: kernelLock !== undefined && kernelLock.pipe === undefined,
      pipe: kernelLock?.pipe,
      isOnOwnDisk: await processes.isOwnDisk?.(folder),
    };
    await writeFully(file, Buffer.from(`${JSON.stringify(record)}\n`), 0);
    await file.syncData();
  } catch (error) {
    await kernelLock?.release();
    throw error;
  } finally {
    await file.close();
  }
  return kernelLock;
}

async function release(options: FolderLockOptions, number: number): Promise<void> {
  try {
    await options.files.rename(releasedPath(options, number), lockPath(options, number));
  } catch (error) {
    // ENOENT means that the folder itself was removed, so there is no lock left to release.
    if (errorCodeOf(error) !== 'ENOENT') throw error;
  }
}

function parseLock(text: string): LockRecord | undefined {
  const { pid, host, machine, started, boot, pidSpace, since, released, hasKernelLock, pipe, isOnOwnDisk } =
    parseJsonFields(text);
  if (typeof pid !== 'number' || typeof host !== 'string' || typeof since !== 'string') return undefined;
  return {
    pid,
    host,
    since,
    released: released === true,
    machine: typeof machine === 'string' ? machine : undefined,
    started: typeof started === 'string' ? started : undefined,
    boot: typeof boot === 'string' ? boot : undefined,
    pidSpace: typeof pidSpace === 'string' ? pidSpace : undefined,
    hasKernelLock: hasKernelLock === true,
    pipe: typeof pipe === 'string' && /^[\w-]+$/.test(pipe) ? pipe : undefined,
    isOnOwnDisk: typeof isOnOwnDisk === 'boolean' ? isOnOwnDisk : undefined,
  };
}
