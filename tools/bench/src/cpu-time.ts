import { readdirSync, readFileSync } from 'node:fs';

/**
 * Returns the CPU time (user and system) of a process's threads so far, in µs. Linux only. It reads the scheduler's
 * statistics, because the 10 ms resolution of `/proc/PID/stat` is too coarse for a short round. Threads that have
 * exited are not counted.
 */
export function cpuMicrosOf(pid: number): number {
  const threads = readdirSync(`/proc/${pid}/task`);
  return threads.reduce((sum, thread) => sum + threadNanosOf(pid, thread), 0) / 1000;
}

function threadNanosOf(pid: number, thread: string): number {
  try {
    // The fields are the time on a CPU in ns, the time spent waiting for one, and the number of time slices.
    return Number(readFileSync(`/proc/${pid}/task/${thread}/schedstat`, 'utf8').split(' ')[0]);
  } catch (error) {
    // The process has ended since it was listed.
    if (['ENOENT', 'ESRCH'].includes((error as NodeJS.ErrnoException).code ?? '')) return 0;
    throw error;
  }
}

/** Returns the CPU time of a process and its running children, in µs. PostgreSQL has one child per connection. */
export function cpuMicrosOfFamily(pid: number): number {
  const children = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').trim().split(' ').filter(Boolean);
  return cpuMicrosOf(pid) + children.reduce((sum, child) => sum + cpuMicrosOf(Number(child)), 0);
}
