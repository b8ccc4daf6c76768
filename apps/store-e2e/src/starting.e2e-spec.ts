import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cp, mkdir, mkdtemp, readdir, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { findFreeBasePort, type LocalStore, startStore } from '@toystore/lab';
import { until } from './store-under-test.js';

const root = fileURLToPath(new URL('../../..', import.meta.url));
const lab = 'tools/lab/dist/main.js';
const limitMs = 240_000;

// The programs run from a copy of the checkout, because a `.env.local` in the real one would affect other tests.
describe('a store whose settings are in .env.local [needs symbolic links]', () => {
  let checkout: string;
  let port: number;
  let up: ChildProcess | undefined;

  const inCheckout = (path: string): string => join(checkout, path);
  const writeSettings = (...lines: string[]): Promise<void> =>
    writeFile(inCheckout('.env.local'), `\uFEFF${[`PORT=${port}`, ...lines].join('\r\n')}`, 'utf16le');
  const run = (program: string, ...args: string[]): Promise<{ stdout: string; stderr: string; code?: number }> =>
    promisify(execFile)(process.execPath, [inCheckout(program), ...args], { cwd: checkout, timeout: 120_000 }).catch(
      (error: unknown) => error as { stdout: string; stderr: string; code: number },
    );
  const logOf = (name: string): Promise<string> => readFile(inCheckout(`data/var/${name}/service.log`), 'utf8');

  beforeAll(async () => {
    checkout = await mkdtemp(join(tmpdir(), 'toystore-checkout-'));
    port = await findFreeBasePort();
    for (const project of ['tools/lab', 'apps/client', 'apps/order'])
      for (const part of ['dist', 'package.json'])
        await cp(join(root, project, part), inCheckout(`${project}/${part}`), { recursive: true });
    await mkdir(inCheckout('data'));
    for (const path of ['node_modules', 'apps/catalog', 'apps/frontend', 'tools/lab/preload', 'data/toys.csv'])
      await symlink(join(root, path), inCheckout(path));
  });

  afterAll(async () => {
    if (up?.exitCode === null && up.kill()) await once(up, 'exit');
    await rm(checkout, { recursive: true, force: true });
  });

  it(
    'applies them to the lab CLI, the services and the client, even if the file is encoded as UTF-16, and warns once about a misspelled one',
    async () => {
      await writeSettings(`CLUSTER_SECRET=${'s'.repeat(40)}`, 'CURRENCY=EUR', 'restock=off');
      let output = '';
      up = spawn(process.execPath, [inCheckout(lab), 'up'], { stdio: ['ignore', 'pipe', 'pipe'] });
      for (const stream of [up.stdout, up.stderr]) stream?.on('data', (chunk: Buffer) => (output += chunk.toString()));
      await until('the store is open', () => Promise.resolve(output.includes(`http://127.0.0.1:${port}`)), 120_000);

      const client = await run('apps/client/dist/main.js', '--clients', '1', '--requests', '3', '--prob', '1');
      const verified = await run(lab, 'verify', '--json');
      const store = await (await fetch(`http://127.0.0.1:${port}/store`)).text();
      await Promise.all([run(lab, 'down'), once(up, 'exit')]);

      expect(client.code).toBeUndefined();
      expect(JSON.parse(verified.stdout)).toMatchObject({ ok: true, orders: 3 });
      expect(store).toContain('EUR');
      const logs = await Promise.all(['frontend', 'catalog', 'order-1'].map(logOf));
      expect([output, ...logs].join('').match(/Did you mean \w+/g)).toEqual(['Did you mean RESTOCK']);
    },
    limitMs,
  );

  it(
    'warns in the log of a service that is started by hand about a misspelled setting in the file or its environment',
    async () => {
      // The invalid setting ends the service right after its start.
      await writeSettings('restock=off', 'KEY_MEMORY_MB=none');
      const env = { CLUSTER_SECERT: 'not-for-the-log', LAB_PAGE: 'off', MACHINE: '1' };

      const { stdout } = await promisify(execFile)(process.execPath, [inCheckout('apps/order/dist/main.js')], {
        env,
      }).catch((error: unknown) => error as { stdout: string });

      expect(stdout.match(/Did you mean \w+/g)).toEqual(['Did you mean CLUSTER_SECRET', 'Did you mean RESTOCK']);
      expect(stdout).not.toContain(env.CLUSTER_SECERT);
    },
    limitMs,
  );

  it(
    'fails to start, instead of starting empty, if the ENGINE setting points to etcd but the existing log is on local disk',
    async () => {
      await writeSettings(`ENGINE=etcd://127.0.0.1:${port}`);

      const [byLab, byHand] = await Promise.all([run(lab, 'up'), run('apps/order/dist/main.js')]);

      expect(byLab).toMatchObject({ code: 2, stderr: expect.stringContaining('would create an empty store') });
      expect(byHand.code).toBe(1);
      expect(byHand.stdout + byHand.stderr).toContain('belongs to a store whose log is in that folder');
      expect(await readdir(inCheckout('data/var'))).not.toContain('store-name');
    },
    limitMs,
  );

  it(
    'waits at startup for the highest-priority order replica to lead, and elects the next replica only if that one stays down',
    async () => {
      let store: LocalStore | undefined;
      const startedAt = performance.now();
      const starting = startStore({
        dataDir: inCheckout('data/var'),
        env: { TAKEOVER_STABLE_MS: '0' },
        onStarting: (started) => void (store = started).kill('order-3'),
        onMissing: () => undefined,
      });
      const leaders = async (): Promise<string[]> =>
        ((await store?.status())?.services ?? []).filter(({ role }) => role === 'leader').map(({ name }) => name);
      try {
        await until('an order replica leads', async () => (await leaders()).some((name) => name !== 'catalog'));

        expect(performance.now() - startedAt).toBeGreaterThan(5000);
        expect(await leaders()).toContain('order-2');
        (await starting).start('order-3');
        await store?.waitUntilReady({ limitMs: 60_000 });
        // A replica can be ready before it has the whole log, without which it cannot win the next election.
        await until('order-3 has caught up', async () => {
          const replicas = (await (await starting).status()).services.filter(({ kind }) => kind === 'order');
          return replicas.every(({ commitIndex }) => commitIndex !== null && commitIndex === replicas[1]?.lastLogIndex);
        });
      } finally {
        await (await starting).stop();
      }
      const earlier = await Promise.all(['order-1', 'order-2'].map(logOf));

      await (await startStore({ dataDir: inCheckout('data/var'), env: { TAKEOVER_STABLE_MS: '0' } })).stop();

      for (const [offset, log] of earlier.entries())
        expect((await logOf(`order-${offset + 1}`)).slice(log.length)).not.toMatch(/\[orders\] leader in term/);
      expect(earlier.join('')).not.toContain('responded with 415');
    },
    limitMs,
  );
});
