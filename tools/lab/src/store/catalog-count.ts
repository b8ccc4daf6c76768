import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { LabError } from '../lab-error.js';

/**
 * Returns the number of catalogs with which the store in a folder was created, or undefined if there is no store yet.
 */
export function catalogsIn(dataDir: string): number | undefined {
  if (!existsSync(dataDir)) return undefined;
  const further = readdirSync(dataDir).filter((name) => /^catalog-[2-9]$/.test(name));
  if (further.length > 0) return 1 + further.length;
  return existsSync(join(dataDir, 'catalog')) ? 1 : undefined;
}

/**
 * Throws if the number of catalog replicas is even, which adds no fault tolerance, or differs from the number with
 * which the toy store was created. Neither restriction applies if PostgreSQL or etcd stores the log.
 */
export function requireCatalogs(
  catalogs: number,
  { dataDir, engine }: { readonly dataDir: string; readonly engine: string | undefined },
): void {
  if (engine) return;
  if (catalogs > 1 && catalogs % 2 === 0) {
    const majority = catalogs / 2 + 1;
    throw new LabError(
      'invalid-command',
      `--catalogs ${catalogs} survives no more failures than ${catalogs - 1}: a majority of ${catalogs} is ${majority}. Nothing was started. Start ${catalogs - 1} or ${catalogs + 1}, or store the log on a server with --engine.`,
    );
  }
  const existing = catalogsIn(dataDir);
  if (existing === undefined || existing === catalogs) return;
  throw new LabError(
    'invalid-command',
    `The store in ${dataDir} was created with ${existing === 1 ? 'one catalog' : `${existing} catalogs`}, not ${catalogs}. Nothing was started. Start it with --catalogs ${existing}, or move its data to a store with ${catalogs} in a new folder DIR: npm run lab -- export FILE --down, then npm run lab -- import FILE --data-dir DIR --catalogs ${catalogs}, then npm start -- --data-dir DIR.`,
  );
}
