import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestServer } from '@toystore/harness';

/** Returns the id of a PostgreSQL server's main process. */
export function postmasterOf({ folder }: TestServer): number {
  return Number(readFileSync(join(folder, 'data', 'postmaster.pid'), 'utf8').split('\n')[0]);
}
