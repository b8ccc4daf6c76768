import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { chownSync, existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { performance } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import { freePort } from '../../testing/free-port.js';

/** A dedicated server for a test. It listens on a free port of 127.0.0.1 and stores its data in a new directory. */
export interface TestServer {
  readonly url: string;
  readonly folder: string;
  /** Kills the server without giving it a chance to clean up. */
  crash(): Promise<void>;
  /**
   * Kills the server and starts it on the same port and directory. `args` are added to the arguments of the first
   * start.
   */
  restart(args?: readonly string[]): Promise<void>;
  dispose(): Promise<void>;
}

const workersEndMsMax = 5000;
const debianFolder = '/usr/lib/postgresql';

/** Debian installs PostgreSQL's programs outside the PATH. */
const postgresFolders = existsSync(debianFolder)
  ? readdirSync(debianFolder).map((version) => join(debianFolder, version, 'bin'))
  : [];

/** The environment variable `POSTGRES_BIN` selects another installation of PostgreSQL. */
export function program(name: string): string | undefined {
  const { POSTGRES_BIN, PATH = '' } = process.env;
  const folders = [...(POSTGRES_BIN ? [POSTGRES_BIN] : []), ...postgresFolders, ...PATH.split(':')];
  return folders.map((folder) => join(folder, name)).find((path) => existsSync(path));
}

const programs = {
  postgres: program('postgres'),
  initdb: program('initdb'),
  basebackup: program('pg_basebackup'),
  etcd: program('etcd'),
};

export const hasPostgres = programs.postgres !== undefined && programs.initdb !== undefined;
export const hasEtcd = programs.etcd !== undefined;

/**
 * The user to run PostgreSQL and its poolers as if the tests run as root, because those programs do not run as root.
 */
export function unprivileged(): { readonly uid: number; readonly gid: number } | undefined {
  if (process.getuid?.() !== 0) return undefined;
  const id = (flag: string): number => Number(spawnSync('id', [flag, 'postgres'], { encoding: 'utf8' }).stdout);
  return { uid: id('-u'), gid: id('-g') };
}

export interface PostgresSetup {
  /** PostgreSQL settings, each in the form `name=value`. */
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
  const port = await freePort();
  const args = ['-D', data, '-h', '127.0.0.1', '-p', String(port), '-k', folder];
  for (const setting of settings) args.push('-c', setting);
  // With any locale other than C, the server takes the language of its messages from the environment.
  if (language !== undefined) args.push('-c', 'lc_messages=C.UTF-8');
  const env = { ...process.env, ...(language && { LANGUAGE: language }) };
  return serve(
    { command: postgres, args, folder, user, env, url: `postgres://test@127.0.0.1:${port}/postgres` },
    /ready to accept|bereit, um/,
  );
}

export async function startEtcd(): Promise<TestServer> {
  const [server] = await startEtcdCluster(1);
  return server as TestServer;
}

/** Starts a new cluster, and returns its members, each of which has its own URL. */
export async function startEtcdCluster(size: number): Promise<readonly TestServer[]> {
  const members: EtcdMember[] = [];
  for (let number = 1; number <= size; number++)
    members.push({ name: `etcd-${number}`, port: await freePort(), peer: `http://127.0.0.1:${await freePort()}` });
  const cluster = members.map(({ name, peer }) => `${name}=${peer}`).join(',');
  // Start the members concurrently, because none becomes ready before a majority is running.
  return Promise.all(members.map((member) => startEtcdMember(member, cluster)));
}

interface EtcdMember {
  readonly name: string;
  readonly port: number;
  readonly peer: string;
}

/** @param cluster - All members, in the format of `--initial-cluster`. */
export function startEtcdMember(
  { name, port, peer }: EtcdMember,
  cluster: string,
  options: readonly string[] = [],
): Promise<TestServer> {
  const folder = mkdtempSync(join(tmpdir(), 'etcd-'));
  const client = `http://127.0.0.1:${port}`;
  const addresses = [
    ...['--listen-client-urls', client, '--advertise-client-urls', client],
    ...['--listen-peer-urls', peer, '--initial-advertise-peer-urls', peer, '--initial-cluster', cluster],
  ];
  const args = ['--name', name, '--data-dir', join(folder, 'data'), ...addresses, ...options];
  const command = programs.etcd ?? '';
  return serve(
    { command, args, folder, user: undefined, url: `etcd://127.0.0.1:${port}` },
    /ready to serve client requests|serving insecure client requests/,
  );
}

export interface Program {
  readonly command: string;
  readonly args: readonly string[];
  readonly folder: string;
  readonly user: { readonly uid: number; readonly gid: number } | undefined;
  readonly env?: NodeJS.ProcessEnv;
  readonly url: string;
}

export async function serve(program: Program, ready: RegExp): Promise<TestServer> {
  let child = await launched(program, ready);
  const crash = async (): Promise<void> => {
    if (child.exitCode !== null || child.signalCode !== null) return;
    const exited = new Promise((resolve) => child.once('exit', resolve));
    const closed = new Promise((resolve) => child.once('close', resolve));
    // Kill the whole process group, because workers would hold on to the port and the memory for a moment.
    process.kill(-(child.pid as number), 'SIGKILL');
    await exited;
    // PostgreSQL's workers have their own process groups and exit by themselves. They share the server's output, so
    // `close` fires when they are gone.
    await Promise.race([closed, sleep(workersEndMsMax, undefined, { ref: false })]);
  };
  return {
    url: program.url,
    folder: program.folder,
    crash,
    async restart(args = []) {
      await crash();
      child = await launched({ ...program, args: [...program.args, ...args] }, ready);
    },
    async dispose() {
      await crash();
      await rm(program.folder, { recursive: true, force: true });
    },
  };
}

function launched({ command, args, folder, user, env }: Program, ready: RegExp): Promise<ChildProcess> {
  return new Promise((resolve, reject) => {
    const child = spawn(command, args, {
      ...user,
      env,
      cwd: folder,
      detached: true,
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    endWithThisProcess(child);
    let output = '';
    const onOutput = (chunk: Buffer): void => {
      output += chunk.toString();
      if (ready.test(output)) resolve(child);
    };
    child.stdout.on('data', onOutput);
    child.stderr.on('data', onOutput);
    child.once('error', reject);
    child.once('exit', (code) => reject(new Error(`${command} ended with ${String(code)}: ${output.slice(-2000)}`)));
  });
}

function endWithThisProcess(server: ChildProcess): void {
  if (server.pid === undefined) return;
  const guard = afterThisProcess(['kill', '-9', `-${server.pid}`]);
  server.once('exit', () => guard.kill('SIGKILL'));
}

/**
 * Runs a command when this process has ended, even if it was killed. A shell waits until its standard input, which this
 * process holds open, is closed.
 */
function afterThisProcess(command: readonly string[]): ChildProcess {
  const guard = spawn('sh', ['-c', 'cat >/dev/null; "$@"', 'sh', ...command], {
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore'],
  });
  guard.unref();
  return guard;
}
