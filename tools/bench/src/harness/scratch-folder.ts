import { chmodSync, mkdtempSync, rmSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/**
 * Puts the temporary files of this process and its children in one folder, which is removed on exit. After an uncaught
 * error it stays, because it has the logs that explain the error.
 */
export function useScratchFolder(): void {
  const folder = mkdtempSync(join(tmpdir(), 'bench-'));
  // If the benchmark runs as root, PostgreSQL runs as another user, which must be able to enter the folder.
  chmodSync(folder, 0o711);
  process.env['TMPDIR'] = folder;
  const remove = (): void => rmSync(folder, { recursive: true, force: true, maxRetries: 10 });
  process.on('exit', remove).once('uncaughtExceptionMonitor', () => process.off('exit', remove));
  for (const [signal, number] of [['SIGINT', 2] as const, ['SIGTERM', 15] as const])
    process.once(signal, () => process.exit(128 + number));
}

export function newFolder(prefix: string): Promise<string> {
  return mkdtemp(join(tmpdir(), prefix));
}

/** Creates a temporary folder, and removes it when `use` has settled. */
export async function withFolder<T>(prefix: string, use: (folder: string) => Promise<T>): Promise<T> {
  const folder = await newFolder(prefix);
  return use(folder).finally(() => rm(folder, { recursive: true, force: true }));
}
