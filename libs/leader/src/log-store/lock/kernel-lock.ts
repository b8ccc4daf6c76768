import { spawn } from 'node:child_process';
import { close, constants, open } from 'node:fs';
import { errorCodeOf } from '../error-code.js';

/** A lock that the kernel releases when the process exits for any reason. */
export interface KernelLock {
  /** On Windows, the id of the named pipe that represents the lock. The file itself is not locked there. */
  readonly pipe?: string;
  release(): Promise<void>;
}

/**
 * Locks a file exclusively for this process. Resolves to undefined if that is not possible.
 *
 * Node cannot call flock(2). However, such a lock belongs to the *open file description*, which a child process can
 * share. The `flock` program (util-linux, BusyBox) locks the descriptor that it inherits and exits, and the lock lasts
 * as long as this process keeps its descriptor open. Containers that share a folder see each other's locks, although
 * they cannot see each other's pids.
 */
export async function takeKernelLock(path: string): Promise<KernelLock | undefined> {
  if (process.platform === 'darwin') return takeOnMac(path);
  const descriptor = await openFile(path);
  if (descriptor === undefined) return undefined;
  const release = (): Promise<void> => closeFile(descriptor);
  if ((await flock('exclusive', descriptor)) === 'taken') return { release };
  await release();
  return undefined;
}

/** Checks whether a running process holds the lock on this file. Resolves to undefined if that cannot be determined. */
export async function queryKernelLock(path: string): Promise<'held' | 'free' | undefined> {
  if (process.platform === 'darwin') return queryOnMac(path);
  const descriptor = await openFile(path);
  if (descriptor === undefined) return undefined;
  try {
    // Test with a shared lock, so that processes that test concurrently do not mistake each other for the holder.
    const result = await flock('shared', descriptor);
    return result === 'taken' ? 'free' : result;
  } finally {
    await closeFile(descriptor);
  }
}

/** macOS has no `flock` program, but its open(2) takes the same lock with these flags: O_EXLOCK and O_SHLOCK. */
const macFlags = { exclusive: 0x20 | constants.O_NONBLOCK, shared: 0x10 | constants.O_NONBLOCK } as const;

async function takeOnMac(path: string): Promise<KernelLock | undefined> {
  const descriptor = await openFile(path, macFlags.exclusive).catch(() => undefined);
  if (descriptor === undefined) return undefined;
  const release = (): Promise<void> => closeFile(descriptor);
  // Verify that the lock took effect. If the file system ignores the lock flags, other processes would find the file
  // unlocked and conclude that this process is dead.
  if ((await queryOnMac(path)) === 'held') return { release };
  await release();
  return undefined;
}

async function queryOnMac(path: string): Promise<'held' | 'free' | undefined> {
  try {
    const descriptor = await openFile(path, macFlags.shared);
    if (descriptor === undefined) return undefined;
    await closeFile(descriptor);
    return 'free';
  } catch (error) {
    return errorCodeOf(error) === 'EAGAIN' ? 'held' : undefined;
  }
}

/** The non-blocking options of `flock`, in their short form because BusyBox supports no other. */
const flockOptions = { exclusive: '-xn', shared: '-sn' } as const;
/** The exit code of `flock` when another process holds the lock. */
const heldStatus = 1;

function flock(mode: keyof typeof flockOptions, descriptor: number): Promise<'taken' | 'held' | undefined> {
  return new Promise((resolve) => {
    const child = spawn('flock', [flockOptions[mode], '3'], { stdio: ['ignore', 'ignore', 'ignore', descriptor] });
    // `flock` is not installed or could not be spawned. The folder lock then relies on the holder's pid alone.
    child.once('error', () => resolve(undefined));
    child.once('exit', (status) => resolve(status === 0 ? 'taken' : status === heldStatus ? 'held' : undefined));
  });
}

/** Opens the file and returns its descriptor, or undefined if the file does not exist. */
function openFile(path: string, lockFlags = 0): Promise<number | undefined> {
  return new Promise((resolve, reject) => {
    // The file is opened for writing although nothing is written, because NFS requires that for an exclusive lock.
    open(path, constants.O_RDWR | lockFlags, (error, descriptor) => {
      if (error === null) resolve(descriptor);
      else if (errorCodeOf(error) === 'ENOENT') resolve(undefined);
      else reject(error);
    });
  });
}

function closeFile(descriptor: number): Promise<void> {
  return new Promise((resolve, reject) => close(descriptor, (error) => (error ? reject(error) : resolve())));
}
