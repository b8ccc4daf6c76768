// What Linux shows about other processes. Without /proc, these functions find nothing.
import { existsSync, readdirSync, readFileSync, readlinkSync } from 'node:fs';

export const hasProcessTable = existsSync('/proc/net/tcp');

/** Finds processes by a `NAME=value` in their environment, which they keep when they leave their process group. */
export function processesWith(variable: string): number[] {
  const pids = (ifReadable(() => readdirSync('/proc')) ?? []).map(Number).filter(Number.isInteger);
  return pids.filter((pid) => ifReadable(() => readFileSync(`/proc/${pid}/environ`))?.includes(`${variable}\0`));
}

/** Whether the process has a listening TCP socket. */
export function isListening(pid: number): boolean {
  return listeningPorts(pid).length > 0;
}

export function listeningPorts(pid: number): number[] {
  const descriptors = ifReadable(() => readdirSync(`/proc/${pid}/fd`)) ?? [];
  const open = new Set(descriptors.map((fd) => ifReadable(() => readlinkSync(`/proc/${pid}/fd/${fd}`))));
  return ['tcp', 'tcp6']
    .flatMap((table) => ifReadable(() => readFileSync(`/proc/net/${table}`, 'utf8'))?.match(/^.* 0A .*$/gm) ?? [])
    .map((listener) => listener.trim().split(/\s+/))
    .filter((columns) => open.has(`socket:[${columns[9]}]`))
    .map(([, address = '']) => Number.parseInt(address.slice(-4), 16));
}

/** A process may end at any moment, or belong to another user. */
function ifReadable<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}
