import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { readIfPresent } from '../read-if-present.js';
import { Housekeeping } from '../supervision/housekeeping.js';
import { folderIdentity } from './folder-identity.js';
import { claimLabFile, discardLabFile, isCopied, type LabFile, readLabFile } from './lab-file.js';

const intervalMs = 200;

/** The longest time for which a running lab's `lab.json` stays missing, in ms. */
export const restoreLimitMs = 5 * intervalMs;

interface ControlFiles {
  readonly dataDir: string;
  readonly labFile: LabFile;
  /** Other files that a restarted process needs, such as the cluster secret. Those that do not exist now are ignored. */
  readonly paths: readonly string[];
  readonly onNotice?: ((message: string) => void) | undefined;
}

/**
 * Writes `lab.json` and the other given files again if they are deleted while the lab runs. Without them, no command
 * could reach the store, not even `export`.
 *
 * @returns A function that restores the files one last time, and stops.
 */
export function keepControlFiles({ dataDir, labFile, paths, onNotice }: ControlFiles): () => void {
  const contents = new Map(paths.map((path) => [path, readIfPresent(path)]));
  const missingFiles = (): (readonly [string, string])[] =>
    [...contents].flatMap(([path, content]) => (content === undefined || existsSync(path) ? [] : [[path, content]]));
  const lacksLabFile = (): boolean => {
    const found = readLabFile(dataDir);
    return found === undefined || isCopied(found, dataDir);
  };
  const restoreFiles = (): void => {
    for (const [path, content] of missingFiles()) {
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, content, { flag: 'wx', mode: 0o600 });
    }
  };
  const restoreLabFile = (): void => {
    mkdirSync(dataDir, { recursive: true });
    discardLabFile(dataDir, readLabFile(dataDir));
    claimLabFile(dataDir, { ...labFile, folder: folderIdentity(dataDir) });
  };

  let wasIncomplete = false;
  const housekeeping = new Housekeeping((message) => onNotice?.(message));
  const attempt = (task: () => void): void => housekeeping.run(`The lab cannot restore its files in ${dataDir}`, task);
  const check = (): void => {
    const isIncomplete = lacksLabFile() || missingFiles().length > 0;
    // Wait for one more interval, so that a command that is deleting or replacing the folder can finish.
    if (isIncomplete && wasIncomplete) {
      restoreFiles();
      if (lacksLabFile()) restoreLabFile();
    }
    wasIncomplete = isIncomplete;
  };
  const timer = setInterval(() => attempt(check), intervalMs).unref();
  return () => {
    clearInterval(timer);
    attempt(restoreFiles);
  };
}
