import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';

/**
 * Resident memory in MB, by process group. A limit on address space would need no polling, but the runtimes of Java, Go
 * and Node reserve gigabytes that they never use.
 */
export function memoryOfGroups(groups: readonly number[]): ReadonlyMap<number, number> {
  const sums = new Map<number, number>();
  for (const [group = 0, kb = 0] of process.platform === 'linux' ? fromProc(groups) : fromPs()) {
    sums.set(group, (sums.get(group) ?? 0) + kb / 1024);
  }
  return sums;
}

/** Reads each process's group and resident memory from /proc, because small Linux images have no `ps`. */
function fromProc(groups: readonly number[]): number[][] {
  return readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .flatMap((pid) => {
      try {
        const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
        const group = Number(stat.slice(stat.lastIndexOf(')')).split(' ')[3]);
        if (!groups.includes(group)) return [];
        return [[group, Number(/VmRSS:\s*(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1] ?? 0)]];
      } catch {
        // The process has ended meanwhile.
        return [];
      }
    });
}

function fromPs(): number[][] {
  const table = execFileSync('ps', ['-A', '-o', 'pgid=', '-o', 'rss='], { encoding: 'utf8' });
  return table.split('\n').map((row) => row.trim().split(/\s+/).map(Number));
}
