import { realpath } from 'node:fs/promises';
import { join } from 'node:path';
import { counted } from '../counted.js';
import { LabError } from '../lab-error.js';

/** Returns the number of orders in the longest `orders.csv` of these members' folders. */
export async function ordersIn(folders: readonly string[]): Promise<number> {
  const { ordersInCopy } = await import('@toystore/cluster/engine');
  return Math.max(0, ...(await Promise.all(folders.map((folder) => ordersInCopy(join(folder, 'orders.csv'))))));
}

/** Throws if an `orders.csv` in these members' folders has more orders than the export that is to replace them. */
export async function requireNoLaterOrders(folders: readonly string[], exportedOrders: number): Promise<void> {
  const files: string[] = [];
  let orders = exportedOrders;
  for (const folder of folders) {
    const count = await ordersIn([folder]);
    if (count <= exportedOrders) continue;
    // The folder may be a temporary link to a volume.
    files.push(join(await realpath(folder), 'orders.csv'));
    orders = Math.max(orders, count);
  }
  if (files.length === 0) return;
  throw new LabError(
    'store-exists',
    [
      `The export lacks ${counted(orders - exportedOrders, 'order')} of the old store, from number ${exportedOrders}, and the new store would issue such numbers again. Nothing was changed.`,
      'To lose no order, import an export of the current data instead, as your restore procedure describes (docs/store/backup.md).',
      `To accept the loss, move ${files.length === 1 ? 'this file' : 'these files'} away, and import again:`,
      ...files.map((file) => `  ${file}`),
    ].join('\n'),
  );
}
