import { copyFile, link } from 'node:fs/promises';
import { messageOf } from '../lab-error.js';
import { exportError, streamError } from './export-error.js';
import type { ExportedSettings } from './exported-settings.js';
import { isStream, regularFileAt } from './file-target.js';
import { findExport, movedGroups, type StoreFile, writeStoreFile } from './store-file.js';

export interface SavedExport {
  readonly file: string;
  readonly orders: number;
  readonly products: number;
  /** The new name of the export that `file` contained before, if it may have data that the new one lacks. */
  readonly previous?: string;
}

interface ExportTarget {
  readonly file: string;
  readonly settings: ExportedSettings;
  /** Whether the export is known to lack data. */
  readonly isIncomplete?: boolean;
}

/**
 * Writes an export. A store's orders only grow, so an existing export with more orders may be the last backup of a lost
 * store. It is preserved under another name, and so is any export that an incomplete one replaces.
 */
export async function saveExport(
  { orders, hash, products, states }: StoreFile & { readonly products: number },
  { file, settings, isIncomplete = false }: ExportTarget,
): Promise<SavedExport> {
  try {
    const existing = await findExport(file);
    const previous = existing && (isIncomplete || existing.orders > orders) && (await preserve(file, existing.orders));
    await writeStoreFile(
      file,
      { format: 'toystore-export', version: 1, exportedAt: new Date().toISOString(), orders, hash, ...settings },
      movedGroups.map((group) => [group, states[group]] as const),
    );
    return { file, orders, products, ...(previous && { previous }) };
  } catch (cause) {
    throw isStream(file) ? streamError(file, cause) : exportError(`${file}: ${messageOf(cause)}.`, cause);
  }
}

async function preserve(path: string, orders: number): Promise<string> {
  const file = regularFileAt(path) ?? path;
  const copy = `${file}.${orders}-orders-${Date.now()}`;
  // Some file systems have no hard links.
  await link(file, copy).catch(() => copyFile(file, copy));
  return copy;
}
