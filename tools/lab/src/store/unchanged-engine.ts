import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { LabError } from '../lab-error.js';

/**
 * Throws if the `ENGINE` setting would start an empty toy store instead of the existing one. That happens if the orders
 * are in PostgreSQL or etcd and `ENGINE` is not set, or if they are on local disk and it is set.
 */
export function requireUnchangedEngine(
  dataDir: string,
  { ENGINE: engine, STORE_NAME: name }: Readonly<Record<string, string | undefined>>,
): void {
  const isOnServer = existsSync(join(dataDir, 'store-name'));
  const isInFolders = hasLog(join(dataDir, 'order-1'));
  if (!engine && isOnServer && !isInFolders)
    throw new LabError(
      'invalid-command',
      `The store in ${dataDir} keeps its orders on a server, so starting it without --engine or ENGINE would create an empty store. Nothing was started. Specify the server: npm start -- --engine URL`,
    );
  if (engine && !name && isInFolders && !isOnServer)
    throw new LabError(
      'invalid-command',
      `The store in ${dataDir} keeps its orders in that folder, so starting it with --engine or ENGINE would create an empty store on the server. Nothing was started. Start it without them (ENGINE may be in .env.local), or move it: npm run lab -- export FILE --down, then npm run lab -- import FILE --data-dir DIR --engine URL`,
    );
}

function hasLog(folder: string): boolean {
  return existsSync(folder) && readdirSync(folder).some((name) => name.endsWith('.wal'));
}
