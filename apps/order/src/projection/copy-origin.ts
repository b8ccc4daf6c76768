import { writeFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';

/**
 * Returns the `STORE_NAME` of the store whose orders are in this `orders.csv`, or undefined if that is not known. Until
 * the replica has recorded a name, it is the one that `npm start` has saved next to the data folder.
 */
export async function readCopyOrigin(csvPath: string): Promise<string | undefined> {
  const name = await readFile(originPath(csvPath), 'utf8')
    .catch(() => readFile(join(dirname(csvPath), '..', 'store-name'), 'utf8'))
    .catch(() => undefined);
  return name?.trim();
}

export function writeCopyOrigin(csvPath: string, storeName: string): void {
  writeFileSync(originPath(csvPath), `${storeName}\n`, { flush: true });
}

function originPath(csvPath: string): string {
  return `${csvPath}.store`;
}
