import { existsSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { withVolumeAdvice } from '@toystore/service/launch';
import { LabError, messageOf } from '../lab-error.js';
import { streamError } from './export-error.js';
import type { ExportReport } from './export-store.js';
import { readFrom, writeThrough } from './file-target.js';

interface Stream {
  readonly file: string;
  /** Has the temporary file if the system's temporary folder is unusable, as in a read-only container. */
  readonly dataDir: string;
}

/** Exports to a stream by way of a temporary file, because the store's supervisor cannot open this process's streams. */
export async function exportStaged(
  { file, dataDir, down }: Stream & { readonly down: boolean },
  exportTo: (file: string) => Promise<ExportReport>,
): Promise<ExportReport> {
  const staged = await stagingPath(dataDir);
  try {
    const report = await exportTo(staged);
    await writeThrough(file, chunksOf(staged)).catch((cause: unknown) => {
      throw streamError(file, cause);
    });
    await discard(staged);
    return { ...report, file };
  } catch (error) {
    // A store that had lost its files has no other copy once it stops.
    if (down && error instanceof LabError && existsSync(staged))
      throw error.reworded((message) => `${message} The store was stopped, and its complete export is in ${staged}.`);
    await discard(staged);
    throw error;
  }
}

/** Copies a stream to a temporary file, which `read` can open more than once. */
export async function readStaged<T>({ file, dataDir }: Stream, read: (file: string) => Promise<T>): Promise<T> {
  const staged = await stagingPath(dataDir);
  try {
    await writeThrough(staged, chunksOf(file), 0o600).catch((cause: unknown) => {
      throw new LabError('data-folder', `${file} cannot be imported: ${messageOf(cause)}. Nothing was changed.`, {
        cause,
      });
    });
    return await read(staged);
  } catch (error) {
    throw error instanceof LabError ? error.reworded((message) => message.replaceAll(staged, () => file)) : error;
  } finally {
    await discard(staged);
  }
}

/** Opens the file only when its first chunk is requested, so that the consumer receives any error. */
async function* chunksOf(file: string): AsyncGenerator<Uint8Array> {
  yield* readFrom(file);
}

async function stagingPath(dataDir: string): Promise<string> {
  const createIn = (parent: string): Promise<string> => mkdtemp(join(parent, 'toystore-export-'));
  try {
    return join(await createIn(tmpdir()).catch(() => createIn(dataDir)), 'shop.toystore');
  } catch (cause) {
    const message = `No temporary file can be created in ${tmpdir()} or ${dataDir}. Nothing was changed. Check --data-dir, or set TMPDIR to a writable folder.`;
    throw new LabError('data-folder', withVolumeAdvice(message, cause), { cause });
  }
}

function discard(staged: string): Promise<void> {
  return rm(dirname(staged), { recursive: true, force: true });
}
