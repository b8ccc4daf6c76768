import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import type { TestServer } from '@toystore/harness';

/** Runs SQL with `psql`, and returns the rows as text. Throws at the first error. */
export function psql({ url }: TestServer, sql: string | Buffer): string {
  const options = ['--no-psqlrc', '--quiet', '--tuples-only', '--set=ON_ERROR_STOP=1'];
  return execFileSync('psql', [...options, url], { input: sql, encoding: 'utf8' }).trim();
}

const dumps = {
  f488cf2: 'postgres-1.sql.gz',
  aecdfe7: 'postgres-2.sql.gz',
  '90fe840': 'postgres-3.sql.gz',
  ff3c7a8: 'postgres-4.sql.gz',
  '261264a': 'postgres-5.sql.gz',
  '4c524f4': 'postgres-6.sql.gz',
  eb51999: 'postgres-7.sql.gz',
  ecfd655: 'postgres-8.sql.gz',
  '07f41ca': 'postgres-9.sql.gz',
  '5dda80c': 'postgres-10.sql.gz',
};

export type DumpedRelease = keyof typeof dumps;

export const dumpedReleases = Object.keys(dumps) as readonly DumpedRelease[];

/**
 * Restores a database that a release wrote. It contains the table `toys` with the cache's trigger, and a group.
 * The group is `jobs` in f488cf2, and `main` in later releases. Its secret is 40 times `x`, but it has none from 90fe840.
 */
export function restoreReleasedDatabase(server: TestServer, release: DumpedRelease): void {
  psql(server, gunzipSync(readFileSync(new URL(`../fixtures/${dumps[release]}`, import.meta.url))));
}
