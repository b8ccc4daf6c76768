import { readFileSync } from 'node:fs';
import { LabError } from '../lab-error.js';
import { findExport, readStoreFile } from '../moving/store-file.js';
import { type AcknowledgedOrder, parseOrderRecords } from '../verification/acknowledged-orders.js';
import { typedPath } from './typed-path.js';

/** Reads the orders in a client's order file, an `orders.csv` or an export. */
export async function readOrders(
  source: string,
  warn?: (message: string) => void,
): Promise<readonly AcknowledgedOrder[]> {
  const path = typedPath(source);
  if ((await findExport(path)) === undefined) return parseOrderRecords(readOrderFile(path), source, warn);
  const { StoreState } = await import('../moving/store-state.js');
  const { states } = await readStoreFile(path);
  return StoreState.ofExports(states).placedOrders.map((order) => ({ ...order, source }));
}

function readOrderFile(file: string): string {
  try {
    return readFileSync(file, 'utf8');
  } catch (cause) {
    throw new LabError('invalid-command', `The order file ${file} cannot be read: ${(cause as Error).message}`, {
      cause,
    });
  }
}
