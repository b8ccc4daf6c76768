import { execFileSync } from 'node:child_process';
import { readIfPresent } from '../read-if-present.js';

/**
 * Returns the start time of a process as a text that no other process with the same pid shares, or undefined if it is
 * not running. A pid alone is not enough, because pids are reused, and after a reboot often by the same programs.
 *
 * On Windows, Node.js cannot read the start time of another process, so all running processes have the same text.
 */
export function processStart(pid: number): string | undefined {
  if (process.platform === 'win32') return isRunning(pid) ? 'unknown' : undefined;
  return process.platform === 'linux' ? startOnLinux(pid) : startByPs(pid);
}

function isRunning(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch (error) {
    // EPERM: the process exists and belongs to another user.
    return (error as NodeJS.ErrnoException).code !== 'ESRCH';
  }
}

function startOnLinux(pid: number): string | undefined {
  const stat = readIfPresent(`/proc/${pid}/stat`);
  if (stat === undefined) return undefined;
  // Parse from the third field on, because the second, the command name in parentheses, may contain any character
  // (proc(5)).
  const [state, ...fields] = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  const ticksSinceBoot = fields[18];
  // A zombie has exited, although its parent has not reaped it yet.
  return state === 'Z' ? undefined : `${readIfPresent('/proc/sys/kernel/random/boot_id')?.trim()}/${ticksSinceBoot}`;
}

function startByPs(pid: number): string | undefined {
  try {
    const output = execFileSync('ps', ['-o', 'lstart=', '-p', String(pid)], { encoding: 'utf8', env: { LC_ALL: 'C' } });
    return output.trim() || undefined;
  } catch (error) {
    // Exit status 1 means that there is no such process.
    if ((error as { status?: number }).status === 1) return undefined;
    throw error;
  }
}
