import { spawnSync } from 'node:child_process';
import { readFileSync, readdirSync, readlinkSync } from 'node:fs';
import { hostname, uptime } from 'node:os';
import { errorCodeOf } from '../error-code.js';
import { queryKernelLock, takeKernelLock } from './kernel-lock.js';
import type { KernelLock } from './kernel-lock.js';
import { isOwnDisk } from './own-disk.js';
import { queryPipeLock, takePipeLock } from './pipe-lock.js';

/** Identifies one run of a process. A pid alone is not enough, because pids are reused. */
export interface ProcessIdentity {
  readonly pid: number;
  readonly host: string;
  /** The hardware UUID of a Mac, whose host name changes with its network. Undefined on other systems. */
  readonly machine?: string | undefined;
  /**
   * The start time of the process in the kernel's units (on Linux, clock ticks since boot), or undefined if unknown.
   */
  readonly started: string | undefined;
  /**
   * Identifies the OS boot during which the process started, because `started` counts from it. Undefined if unknown.
   */
  readonly boot: string | undefined;
  /**
   * The pid namespace of the process on Linux, where each container has its own. It is undefined on systems where all
   * processes see the same pids.
   */
  readonly pidSpace?: string | undefined;
}

/**
 * The current state of a pid. A paused process counts as running. A zombie counts as gone, because it no longer holds
 * any resources.
 */
export type ProcessLookup =
  { readonly kind: 'gone' } | { readonly kind: 'running'; readonly started: string | undefined };

/** Reports which processes are running on this machine. It is an interface so that tests can control the results. */
export interface ProcessTable {
  self(): ProcessIdentity;
  look(pid: number): ProcessLookup;
  /**
   * Searches for a process that may be in a container, where it has a different pid. Returns undefined if this process
   * cannot see all processes of the machine.
   */
  search?(run: ProcessIdentity): ProcessLookup | undefined;
  /** Locks a file until the lock is released or this process exits. Resolves to undefined without kernel locks. */
  takeKernelLock?(path: string): Promise<KernelLock | undefined>;
  /** Checks whether a process holds the kernel lock on a file. Resolves to undefined if that cannot be determined. */
  queryKernelLock?(path: string): Promise<'held' | 'free' | undefined>;
  /** Like `queryKernelLock`, but for the named pipe that serves as the lock on Windows. */
  queryPipeLock?(pipe: string): Promise<'held' | 'free' | undefined>;
  /** Whether the folder is on a disk that no other machine can use at the same time. */
  isOwnDisk?(folder: string): Promise<boolean>;
  /** Returns the boot time of this machine, in ms since the Unix epoch. */
  bootedAt?(): number;
}

export const systemProcessTable: ProcessTable = {
  self: () => {
    const lookup = systemProcessTable.look(process.pid);
    return {
      pid: process.pid,
      host: hostname(),
      machine: machineId(),
      started: lookup.kind === 'running' ? lookup.started : undefined,
      boot: bootId(),
      pidSpace: pidSpace(),
    };
  },
  look: (pid) => {
    const status = readProc(`/proc/${pid}/stat`);
    if (status !== undefined) return parseProcStat(status, () => countThreads(pid));
    try {
      process.kill(pid, 0);
    } catch (error) {
      // EPERM means that the process exists but belongs to another user.
      return errorCodeOf(error) === 'ESRCH' ? { kind: 'gone' } : { kind: 'running', started: undefined };
    }
    return { kind: 'running', started: undefined };
  },
  search: ({ pid, started }) => {
    if (pidSpace() !== initialPidSpace) return undefined;
    for (const entry of readdirSync('/proc').filter((name) => /^\d+$/.test(name))) {
      const lookup = systemProcessTable.look(Number(entry));
      const isIt = lookup.kind === 'running' && lookup.started === started && innermostPid(entry) === pid;
      if (isIt) return lookup;
    }
    return { kind: 'gone' };
  },
  ...(process.platform === 'win32'
    ? { takeKernelLock: takePipeLock, queryPipeLock }
    : { takeKernelLock, queryKernelLock }),
  isOwnDisk,
  bootedAt: () => Date.now() - uptime() * 1000,
};

/** The initial pid namespace of a machine, from which all processes are visible (PROC_PID_INIT_INO in Linux). */
const initialPidSpace = 'pid:[4026531836]';

function pidSpace(): string | undefined {
  return unlessAbsent(() => readlinkSync('/proc/self/ns/pid'));
}

/** Returns the pid that a process has in its own pid namespace, for example inside its container. */
function innermostPid(entry: string): number {
  const [, pids = ''] = /^NSpid:(.*)$/m.exec(readProc(`/proc/${entry}/status`) ?? '') ?? [];
  return Number(pids.trim().split(/\s+/).at(-1));
}

let macMachineId: string | undefined;

function machineId(): string | undefined {
  if (process.platform !== 'darwin') return undefined;
  const query = `/usr/sbin/ioreg -rd1 -c IOPlatformExpertDevice | /usr/bin/awk -F'"' '/IOPlatformUUID/ { print $4 }'`;
  macMachineId ??= spawnSync('/bin/sh', ['-c', query], { encoding: 'utf8' }).stdout?.trim();
  return macMachineId === '' ? undefined : macMachineId;
}

let macBootId: string | undefined;

function bootId(): string | undefined {
  if (process.platform !== 'darwin') return readProc('/proc/sys/kernel/random/boot_id')?.trim();
  // If `sysctl` fails, there is no boot id, and the host name is used to identify the machine instead.
  macBootId ??= spawnSync('/usr/sbin/sysctl', ['-n', 'kern.bootsessionuuid'], { encoding: 'utf8' }).stdout?.trim();
  return macBootId === '' ? undefined : macBootId;
}

/**
 * Parses `/proc/<pid>/stat` (see proc(5)). Field 3 is the state, and field 22 is the start time. Field 2 may contain
 * spaces and `)`.
 *
 * A killed process that its parent has not reaped yet is a zombie, and counts as gone. However, the main thread can
 * already be a zombie while another thread is still in an uninterruptible write. Such a process can still change files,
 * so it counts as running.
 */
export function parseProcStat(text: string, countThreads: () => number): ProcessLookup {
  const fields = text.slice(text.lastIndexOf(')') + 2).split(' ');
  const [state] = fields;
  const isZombie = state === 'Z' || state === 'X' || state === 'x';
  return isZombie && countThreads() <= 1 ? { kind: 'gone' } : { kind: 'running', started: fields[19] };
}

function countThreads(pid: number): number {
  return unlessAbsent(() => readdirSync(`/proc/${pid}/task`).length) ?? 0;
}

function readProc(path: string): string | undefined {
  return unlessAbsent(() => readFileSync(path, 'utf8'));
}

// Synchronous reads are acceptable here, because procfs is served from memory and this runs only while a log store is
// being opened.
function unlessAbsent<T>(read: () => T): T | undefined {
  // On Windows, `/proc` would be an ordinary folder on the current drive.
  if (process.platform === 'win32') return undefined;
  try {
    return read();
  } catch (error) {
    if (isAbsence(error)) return undefined;
    throw error;
  }
}

/** Whether the error means that the process is gone or hidden, or that the system has no procfs. */
function isAbsence(error: unknown): boolean {
  return ['ENOENT', 'ESRCH', 'EACCES', 'EPERM', 'ENOTDIR'].includes(errorCodeOf(error) ?? '');
}
