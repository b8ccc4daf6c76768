import { readdirSync, readFileSync } from 'node:fs';
import { sum } from './figures.js';

/**
 * Returns the CPU time (user and system) of a process's threads so far, in µs. Linux only. It reads the scheduler's
 * statistics, because the 10 ms resolution of `/proc/PID/stat` is too coarse for a short round. Threads that have
 * exited are not counted.
 */
export function cpuMicrosOf(pid: number): number {
  const threads = unlessEnded(() => readdirSync(`/proc/${pid}/task`)) ?? [];
  return sum(threads.map((thread) => threadNanosOf(pid, thread))) / 1000;
}

function threadNanosOf(pid: number, thread: string): number {
  // The fields are the time on a CPU in ns, the time spent waiting for one, and the number of time slices.
  const fields = unlessEnded(() => readFileSync(`/proc/${pid}/task/${thread}/schedstat`, 'utf8').split(' '));
  return Number(fields?.[0] ?? 0);
}

/** Returns undefined if the process or thread has ended since it was listed. */
function unlessEnded<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if (['ENOENT', 'ESRCH'].includes((error as NodeJS.ErrnoException).code ?? '')) return undefined;
    throw error;
  }
}

/** Returns the CPU time of a process and its children, in µs. PostgreSQL has one child per connection. */
export function cpuMicrosOfFamily(pid: number): number {
  return sum([pid, ...childrenOf(pid)].map(cpuMicrosOf)) + endedChildrenMicrosOf(pid);
}

/** A pool closes idle connections, and the time of their processes then moves to `cutime` and `cstime`. */
function endedChildrenMicrosOf(pid: number): number {
  const fields = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ').at(-1)?.split(' ') ?? [];
  return sum(fields.slice(13, 15).map(Number)) * 10_000;
}

function childrenOf(pid: number): number[] {
  return readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').split(' ').filter(Boolean).map(Number);
}

export function residentMegabytesOf(pid: number): number {
  return Number(/VmRSS:\s*(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]) / 1024;
}
