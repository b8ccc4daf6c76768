import { existsSync } from 'node:fs';
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { InvalidOptionsError } from '@quorumkit/leader';

/** The file that distinguishes a data folder whose log was lost from the empty folder of a new store. */
const markerName = 'log-was-lost';

const explanation =
  'Log files in this folder were deleted, moved or replaced while the store was running, so a start could lose orders. ' +
  'Import an export into a new folder (docs/store/backup.md). ' +
  'If the other members of the group have their files, rebuild only this member (docs/store/runbook.md#rebuild-a-member).';

/** Creates the marker, and the folder if necessary. */
export async function writeLossMarker(dataDir: string): Promise<void> {
  await mkdir(dataDir, { recursive: true, mode: 0o700 });
  await writeFile(join(dataDir, markerName), `${explanation}\n`);
}

export function removeLossMarker(dataDir: string): Promise<void> {
  return rm(join(dataDir, markerName), { force: true });
}

/** Throws if an earlier run has lost its log, because this run would open an empty or outdated one. */
export function requireNoLossMarker(dataDir: string, group: string): void {
  const marker = resolve(dataDir, markerName);
  if (!existsSync(marker)) return;
  throw new InvalidOptionsError(`Group ${group}`, [
    `${marker} exists. ${explanation} This process has not started, and nothing was changed. To start a new, empty store, delete all its data folders while it is stopped. If you have put every file back, delete only the files named ${markerName}`,
  ]);
}
