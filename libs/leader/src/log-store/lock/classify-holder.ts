import type { ProcessIdentity, ProcessTable, ProcessLookup } from './process-table.js';

export type Verdict =
  | 'alive'
  | 'dead'
  /** The holder is on another machine or in another container, so this process cannot check whether it is alive. */
  | 'elsewhere';

/** The evidence about a lock, in addition to the identity of its holder. */
export interface LockEvidence {
  /**
   * The state of the kernel lock on the lock file. It is undefined if the holder had none or if it cannot be queried.
   */
  readonly kernelLock?: 'held' | 'free' | undefined;
  /** The state of the named pipe that serves as the lock on Windows. Only the holder's own machine can see it. */
  readonly pipeLock?: 'held' | 'free' | undefined;
  /** Whether the folder is on a disk that only one machine can use at a time, and this machine is using it now. */
  readonly isOnOwnDisk?: boolean;
}

/**
 * Determines whether the process that wrote a lock file is still alive. Host names are the last resort, because they
 * change with the network and with each new container. A machine's boot id and its local disk are more stable evidence.
 *
 * When in doubt, this function returns `alive` or `elsewhere`. For example, without a kernel lock and without process
 * start times, which only Linux provides, a process that has reused the pid of a dead holder is treated as the holder.
 *
 * Without a kernel lock, containers that share a folder *and* a host name but not a pid namespace are not guaranteed to
 * detect each other.
 */
export function classifyHolder(
  holder: ProcessIdentity,
  table: ProcessTable,
  { kernelLock, pipeLock, isOnOwnDisk = false }: LockEvidence = {},
): Verdict {
  const self = table.self();
  const isSameMachine = holder.host === self.host || (holder.machine !== undefined && holder.machine === self.machine);
  if (kernelLock === 'held') return 'alive';
  if (pipeLock === 'held') return 'alive';
  if (pipeLock === 'free' && isSameMachine) return 'dead';
  // Windows and WSL share folders and a host name, but neither can see the other's processes or locks.
  if ((isOnWindows(holder) && isOnLinux(self)) || (isOnLinux(holder) && isOnWindows(self))) return 'elsewhere';
  if (holder.boot === undefined || self.boot === undefined) {
    return isSameMachine ? classifyRun(holder, table.look(holder.pid)) : 'elsewhere';
  }
  if (holder.boot !== self.boot) return isOnOwnDisk || isSameMachine ? 'dead' : 'elsewhere';
  // A free kernel lock is trusted only after the boot ids have matched, because some network file systems track these
  // locks separately on each machine.
  if (kernelLock === 'free') return 'dead';
  if (sharesPids(holder, self)) return classifyRun(holder, table.look(holder.pid));
  const lookup = table.search?.(holder);
  return lookup === undefined ? 'elsewhere' : classifyRun(holder, lookup);
}

function isOnWindows({ started, boot, pidSpace }: ProcessIdentity): boolean {
  return started === undefined && boot === undefined && pidSpace === undefined;
}

function isOnLinux({ pidSpace }: ProcessIdentity): boolean {
  return pidSpace !== undefined;
}

function sharesPids(holder: ProcessIdentity, self: ProcessIdentity): boolean {
  if (self.pidSpace === undefined) return true;
  // Lock files from earlier versions do not record the pid namespace.
  return holder.pidSpace === undefined ? holder.host === self.host : holder.pidSpace === self.pidSpace;
}

function classifyRun(holder: ProcessIdentity, lookup: ProcessLookup): Verdict {
  if (lookup.kind === 'gone') return 'dead';
  const isSameRun = lookup.started === undefined || holder.started === undefined || lookup.started === holder.started;
  return isSameRun ? 'alive' : 'dead';
}
