import { exec } from 'node:child_process';
import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { hasEtcd, hasPostgres, startEtcd, startPostgres, type TestServer } from '@toystore/harness';
import { type RunningLab, startLab } from '../lab-up.js';
import { namedBlock } from '../named-block.js';

const checkout = join(import.meta.dirname, '../../../../');
/** Matches the documented commands that need a deployment on three machines. This test skips them. */
const needsThreeMachines = /\/etc\/toystore/;

if (!hasPostgres || !hasEtcd)
  console.warn(
    'NO PostgreSQL or etcd: the commands of docs/store/database.md do not run. Debian: postgresql, etcd-server.',
  );

(hasPostgres && hasEtcd ? describe : describe.skip)('the operations manuals in docs/', () => {
  let folder: string;
  let servers: readonly TestServer[] = [];
  let store: (RunningLab & { readonly dataDir: string }) | undefined;
  let isImported = false;

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'toystore-operations-'));
    await mkdir(join(folder, 'backup'));
    servers = await Promise.all([startPostgres(), startEtcd()]);
  }, 120_000);
  afterAll(async () => {
    await store?.end('SIGINT');
    await Promise.all(servers.map((server) => server.dispose()));
    await rm(folder, { recursive: true, force: true });
  }, 120_000);

  /** Adapts the URLs and paths in a documented command to this test's servers and folders. */
  function adaptCommand(line: string): string {
    const [postgres = '', etcd = ''] = servers.map(({ url }) => url);
    return line
      .replaceAll(/\$\(date \+%F-%H%M%S\)|DATE/g, 'today')
      .replaceAll(/postgres:\/\/\S+/g, postgres)
      .replaceAll(/etcd:\/\/\S+/g, etcd)
      .replaceAll(/(?<=[ "])(?:\/backup|shop\.toystore)/g, (path) => join(folder, path))
      .replaceAll('data/var', store?.dataDir ?? '');
  }

  /**
   * Runs a documented `npm start` after stopping the previous store, as a reader would. It reuses the data directory
   * if it has no options or follows an import. Otherwise, it starts a different store.
   */
  async function start(options: readonly string[]): Promise<void> {
    await store?.end('SIGINT');
    const given = options.indexOf('--data-dir');
    const isSame = (options.length === 0 || isImported) && store !== undefined;
    isImported = false;
    const dataDir =
      (given >= 0 ? options[given + 1] : isSame ? store?.dataDir : undefined) ??
      (await mkdtemp(join(folder, 'store-')));
    const others = given >= 0 ? options.toSpliced(given, 2) : options;
    store = { ...(await startLab(dataDir, others)), dataDir };
  }

  async function paste(line: string): Promise<string> {
    const [, options] = /^npm start(?: -- (.+))?$/.exec(line) ?? ['', undefined];
    if (line.startsWith('npm start')) {
      await start(options?.split(' ') ?? []);
      return '';
    }
    isImported = / import .* --replace/.test(line);
    const place = / --data-dir /.test(line) ? '' : ` --data-dir ${store?.dataDir}`;
    const command = line
      .replace('http://127.0.0.1:8080', store?.url ?? '')
      .replace(/^npm run lab -- (.+)$/, `npm run --silent lab -- $1${place}`);
    return (await promisify(exec)(command, { cwd: checkout, timeout: 240_000 })).stdout;
  }

  /** Returns the commands of a manual's named code block. upgrade.e2e-spec.ts tests those that switch releases. */
  function linesOf(name: string): readonly string[] {
    const lines = namedBlock(name)
      .split('\n')
      .map((line) => line.replace(/^\$ /, '').replace(/^git .* && npm start$/, 'npm start'))
      .filter((line) => /^((npm|curl|cp|mv|while) |copy=)/.test(line) && !needsThreeMachines.test(line));
    if (lines.length === 0) throw new Error(`The block [${name}] has no command to run.`);
    return lines;
  }

  it.each([
    ['store/README.md', ['kill-the-leader', 'verify-the-orders']],
    ['store/deploy.md and store/database.md', ['status', 'health', 'standby-catalogs', 'engines']],
    [
      'store/backup.md and store/database.md',
      ['backup', 'move', 'export-stopped', 'restore', 'move', 'engine-restore', 'engine-backup', 'move', 'restore'],
    ],
    ['store/catalog.md', ['corrections']],
    ['store/upgrade.md', ['upgrade', 'rollback']],
  ])(
    'the shell commands in %s work when they are run in the documented order',
    async (_pages, names) => {
      const lines = names.flatMap(linesOf);
      const outputs: string[] = [];

      await start(['--data-dir', await mkdtemp(join(folder, 'store-'))]);
      for (const line of lines) outputs.push(await paste(adaptCommand(line)));

      expect(outputs.join('\n')).toMatch(/"status":"ready"|Every invariant holds/);
      expect(outputs.join('\n')).not.toContain('urn:toystore:problem:');
      expect(await paste('npm run lab -- verify')).toContain('Every invariant holds');
    },
    900_000,
  );
});
