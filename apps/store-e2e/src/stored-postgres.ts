import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import type { TestServer } from '@quorumkit/leader/internal/testing';

/** Runs SQL with `psql`, and throws at the first error. */
export function psql({ url }: TestServer, sql: string | Buffer): void {
  execFileSync('psql', ['--no-psqlrc', '--quiet', '--set=ON_ERROR_STOP=1', url], { input: sql });
}

/**
 * Restores a database that release f488cf2 wrote. It contains the group `jobs`, whose secret is 40 times `x`, and the
 * table `toys` with the cache's trigger.
 */
export function restoreReleasedDatabase(server: TestServer): void {
  psql(server, gunzipSync(readFileSync(new URL('../fixtures/postgres-1.sql.gz', import.meta.url))));
}
