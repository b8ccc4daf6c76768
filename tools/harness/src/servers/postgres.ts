import { spawnSync } from 'node:child_process';
import { appendFileSync, chownSync, existsSync, mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { performance } from 'node:perf_hooks';
import { afterThisProcess } from '../process-group.js';
import { freePort } from './free-port.js';
import { program, unprivileged } from './installed-programs.js';
import { serve, type TestServer } from './test-server.js';

const programs = {
  postgres: program('postgres'),
  initdb: program('initdb'),
  basebackup: program('pg_basebackup'),
};

export const hasPostgres = programs.postgres !== undefined && programs.initdb !== undefined;

export interface PostgresSetup {
  /** Lines for `postgresql.conf`, such as `fsync=off`. A standby inherits them. */
  readonly settings?: readonly string[];
  /** The language of the server's messages, such as `de`. */
  readonly language?: string;
  /** Lines for `pg_hba.conf`. They are inserted before the rule that admits every client. */
  readonly access?: readonly string[];
}

export async function startPostgres(setup?: PostgresSetup): Promise<TestServer> {
  return startPostgresOn(['cp', '-Rp', emptyCluster()], setup);
}

/**
 * Returns a data directory to copy, which is several times faster than `initdb`. Its name identifies this process,
 * because Jest reloads this module for each test file.
 */
function emptyCluster(): string {
  const folder = join(tmpdir(), `postgres-template-${process.pid}-${performance.timeOrigin}`);
  const data = join(folder, 'data');
  if (existsSync(data)) return data;
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  afterThisProcess(['rm', '-rf', folder]);
  const options = ['-U', 'test', '--auth=trust', '--no-sync', '-E', 'UTF8', '--locale=C'];
  return createDataIn(folder, [programs.initdb ?? '', ...options, '-D']);
}

/** Runs a command that takes the new data directory as its last argument, and returns that directory. */
function createDataIn(folder: string, [command = '', ...args]: readonly string[]): string {
  const user = unprivileged();
  if (user !== undefined) chownSync(folder, user.uid, user.gid);
  const data = join(folder, 'data');
  const made = spawnSync(command, [...args, data], { ...user, cwd: folder, encoding: 'utf8' });
  if (made.status !== 0) throw new Error(`${command} failed: ${made.stderr}`);
  return data;
}

/** Starts a standby that replicates `primary` and can be promoted. */
export function startStandby(primary: TestServer): Promise<TestServer> {
  return startPostgresOn([programs.basebackup ?? '', '-d', primary.url, '-R', '--no-sync', '-c', 'fast', '-D']);
}

/**
 * Starts a primary with a synchronous standby. The primary acknowledges a commit only when the standby has it on disk
 * too.
 */
export async function startPostgresPair(
  setup?: PostgresSetup,
): Promise<{ readonly primary: TestServer; readonly standby: TestServer }> {
  const primary = await startPostgres(setup);
  const standby = await startStandby(primary);
  await primary.restart(['-c', 'synchronous_standby_names=*']);
  return { primary, standby };
}

/** @param make - The command that creates the data directory. */
async function startPostgresOn(
  make: readonly string[],
  { settings = [], language, access = [] }: PostgresSetup = {},
): Promise<TestServer> {
  const { postgres = '' } = programs;
  const folder = mkdtempSync(join(tmpdir(), 'postgres-'));
  const user = unprivileged();
  const data = createDataIn(folder, make);
  const rules = join(data, 'pg_hba.conf');
  if (access.length > 0) writeFileSync(rules, [...access, readFileSync(rules, 'utf8')].join('\n'));
  appendFileSync(join(data, 'postgresql.conf'), settings.map((line) => `${line}\n`).join(''));
  const port = await freePort();
  const args = ['-D', data, '-h', '127.0.0.1', '-p', String(port), '-k', folder];
  // With any locale other than C, the server takes the language of its messages from the environment.
  if (language !== undefined) args.push('-c', 'lc_messages=C.UTF-8');
  const env = { ...process.env, ...(language && { LANGUAGE: language }) };
  return serve(
    { command: postgres, args, folder, user, env, url: `postgres://test@127.0.0.1:${port}/postgres` },
    /ready to accept|bereit, um/,
  );
}
