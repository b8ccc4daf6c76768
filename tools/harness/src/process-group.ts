import { type ChildProcess, type ChildProcessWithoutNullStreams, spawn, type SpawnOptions } from 'node:child_process';

export type GroupOptions = Pick<SpawnOptions, 'cwd' | 'env' | 'uid' | 'gid'>;

/**
 * Starts a program in its own process group, so that a signal to `-pid` also reaches the children of a wrapper script.
 * The group is killed if this process ends before the program.
 */
export function spawnGroup(
  command: string,
  args: readonly string[],
  options: GroupOptions,
): ChildProcessWithoutNullStreams {
  const child = spawn(command, args, { ...options, detached: true });
  if (child.pid !== undefined) {
    const guard = afterThisProcess(['kill', '-9', `-${child.pid}`]);
    child.once('exit', () => guard.kill('SIGKILL'));
  }
  return child;
}

/** Signals a process, or the process group of a negative `pid`, unless it has already ended. */
export function sendSignal(pid: number, signal: NodeJS.Signals): void {
  try {
    process.kill(pid, signal);
  } catch (error) {
    // macOS reports EPERM for a group that contains only zombies.
    if (!['ESRCH', 'EPERM'].includes((error as NodeJS.ErrnoException).code ?? '')) throw error;
  }
}

/**
 * Runs a command when this process has ended, even if it was killed. A shell waits until its standard input, which this
 * process holds open, is closed. To cancel the command, kill the returned process.
 */
export function afterThisProcess(command: readonly string[]): ChildProcess {
  const guard = spawn('sh', ['-c', 'read _; "$@"', 'sh', ...command], {
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore'],
  });
  guard.unref();
  return guard;
}
