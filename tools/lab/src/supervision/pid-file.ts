import { closeSync, openSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { readIfPresent } from '../read-if-present.js';
import { processStart } from './process-start.js';
import { serviceLogPath } from './service-log.js';

const pollMs = 50;
/** libuv's `UV_FS_O_EXLOCK` on Windows: opening fails with EBUSY while any other handle to the file is open. */
const withoutSharing = 0x1000_0000;

function pidFile(dataDir: string): string {
  return join(dataDir, 'service.pid');
}

/** Records which process uses the folder, so that the next `lab up` can wait for it if its supervisor is killed. */
export function writePidFile(dataDir: string, pid: number): void {
  writeFileSync(pidFile(dataDir), `${pid} ${processStart(pid) ?? ''}\n`);
}

export function forgetPid(dataDir: string): void {
  rmSync(pidFile(dataDir), { force: true });
}

/**
 * Waits until the orphaned processes of a killed supervisor, which still use `dataDirs`, have exited. Gives up silently
 * after `limitMs`, because a remaining process still holds its folder or port, which a later check reports.
 */
export async function leftoversEnded(
  dataDirs: readonly string[],
  limitMs: number,
  startOf = processStart,
): Promise<void> {
  const deadline = performance.now() + limitMs;
  while (dataDirs.some((dataDir) => hasLeftover(dataDir, startOf)) && performance.now() < deadline) {
    await sleep(pollMs);
  }
}

export function hasLeftover(dataDir: string, startOf: typeof processStart): boolean {
  const recorded = readIfPresent(pidFile(dataDir)) ?? '';
  // On macOS, the start time is a date that contains blanks.
  const [, pid, start] = /^([1-9]\d*)(?: (.+))?$/.exec(recorded.trim()) ?? [];
  const running = pid === undefined ? undefined : startOf(Number(pid));
  // The first format of `service.pid` has only the pid, so `start` may be missing.
  if (running === undefined || (start !== undefined && start !== running)) return false;
  // Windows reuses pids quickly and reports no start time, so also check that the service's log file is still open.
  return process.platform !== 'win32' || isOpenOnWindows(serviceLogPath(dataDir));
}

function isOpenOnWindows(file: string): boolean {
  try {
    closeSync(openSync(file, withoutSharing));
    return false;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EBUSY';
  }
}
