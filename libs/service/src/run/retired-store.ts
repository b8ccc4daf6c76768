import { existsSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';

/**
 * Marks a store that continues elsewhere. The file is next to the data folders of the store's members, and contains a
 * sentence that describes the event.
 */
export const retirementFileName = 'store-retired';

/** Thrown at the start of a retired store, which would issue the same order numbers as its successor. */
export class RetiredStoreError extends Error {
  override readonly name = 'RetiredStoreError';
  readonly code = 'STORE_RETIRED';
  readonly definite = true;
}

/** Throws a `RetiredStoreError` if the members whose data folders are in `storeFolder` must not start. */
export function requireNotRetired(storeFolder: string): void {
  const marker = resolve(storeFolder, retirementFileName);
  if (!existsSync(marker)) return;
  const sentences = [
    `The store in ${resolve(storeFolder)} was retired.`,
    readFileSync(marker, 'utf8').trim(),
    'Nothing was started, because this store and its successor would issue the same order numbers. Start the successor instead.',
    `To reopen this store without the successor's orders, stop the successor for good, and move ${marker} away.`,
  ];
  throw new RetiredStoreError(sentences.filter(Boolean).join(' '));
}
