import { chmodSync, linkSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { readIfPresent } from '../read-if-present.js';
import { folderIdentity } from './folder-identity.js';

/**
 * The content of `lab.json` in the data folder: the address and access token of the `lab` process that supervises the
 * toy store's services.
 */
export interface LabFile {
  readonly pid: number;
  /** The loopback URL at which the running `lab` process accepts commands. */
  readonly controlUrl: string;
  readonly token: string;
  /** The URL at which shoppers reach the toy store. */
  readonly storeUrl: string;
  readonly startedAt: string;
  /**
   * The start time of the lab's process, which distinguishes it from another process with the same pid. A `lab.json`
   * that an old lab left in the folder may lack it.
   */
  readonly processStart?: string | undefined;
  /**
   * The identity of the lab's data folder, which reveals when this file is in a copy of that folder. A `lab.json`
   * that an old lab left in the folder may lack it.
   */
  readonly folder?: string | undefined;
}

export function labFilePath(dataDir: string): string {
  return join(dataDir, 'lab.json');
}

/** Reads `lab.json`. Returns undefined if the file is missing or invalid. */
export function readLabFile(dataDir: string): LabFile | undefined {
  const content = readIfPresent(labFilePath(dataDir));
  return content === undefined ? undefined : parseLabFile(content);
}

function parseLabFile(content: string): LabFile | undefined {
  let value: unknown;
  try {
    value = JSON.parse(content);
  } catch (error) {
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
  const { pid, controlUrl, token, storeUrl, startedAt, processStart, folder } = (value ?? {}) as Partial<
    Record<keyof LabFile, unknown>
  >;
  const optional = (field: unknown): string | undefined => (typeof field === 'string' ? field : undefined);
  const known =
    typeof pid === 'number' &&
    typeof controlUrl === 'string' &&
    typeof token === 'string' &&
    typeof storeUrl === 'string' &&
    typeof startedAt === 'string';
  return known
    ? { pid, controlUrl, token, storeUrl, startedAt, processStart: optional(processStart), folder: optional(folder) }
    : undefined;
}

/** Whether this `lab.json` was written for another data folder, of which `dataDir` is a copy. */
export function isCopied({ folder }: LabFile, dataDir: string): boolean {
  return folder !== undefined && folder !== folderIdentity(dataDir);
}

/**
 * Creates `lab.json`, readable only by its owner, unless it already exists. Returns whether it was created. If several
 * labs try concurrently, exactly one succeeds.
 */
export function claimLabFile(dataDir: string, file: LabFile): boolean {
  mkdirSync(dataDir, { recursive: true });
  const draft = `${labFilePath(dataDir)}.${file.pid}`;
  writeFileSync(draft, `${JSON.stringify(file, null, 2)}\n`, { mode: 0o600 });
  chmodSync(draft, 0o600);
  try {
    // Unlike a rename, a link never replaces a file that another lab has just created. It is also atomic, so no reader
    // sees a partial file.
    linkSync(draft, labFilePath(dataDir));
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') return false;
    throw error;
  } finally {
    rmSync(draft, { force: true });
  }
}

/** Removes the `lab.json` of a `lab` process that has exited, unless another one has replaced the file meanwhile. */
export function discardLabFile(dataDir: string, stale: LabFile | undefined): void {
  const aside = `${labFilePath(dataDir)}.stale.${process.pid}`;
  try {
    renameSync(labFilePath(dataDir), aside);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return;
    throw error;
  }
  const moved = parseLabFile(readFileSync(aside, 'utf8'));
  if (moved?.token === stale?.token) rmSync(aside);
  else renameSync(aside, labFilePath(dataDir));
}
