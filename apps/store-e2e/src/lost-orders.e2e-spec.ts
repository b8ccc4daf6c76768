import { execFile } from 'node:child_process';
import { appendFile, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { hasEtcd, hasPostgres, startEtcd, startPostgres, type TestServer } from '@toystore/harness';
import { type LocalStore, startStore } from '@toystore/lab';
import { backupScript, backupsIn, modeOf } from './backup-script.js';
import { labMain, startLab } from './lab-up.js';
import { namedBlock } from './named-block.js';
import { until } from './store-under-test.js';

const checkout = join(import.meta.dirname, '../../../');
const replicas = ['order-1', 'order-2', 'order-3'];
const noteWithRows = 'Thanks\n900,tux,1,\n901,"';
const limitMs = 600_000;

let folder: string;
let dataDir: string;
let backup: string;
let store: LocalStore;
let server: TestServer | undefined;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'toystore-lost-orders-'));
  dataDir = join(folder, 'var');
  backup = join(folder, 'shop.toystore');
});
afterEach(async () => {
  await store?.stop();
  await server?.dispose();
  server = undefined;
  await rm(folder, { recursive: true, force: true });
}, 120_000);

const copyOf = (replica: string): string => join(dataDir, replica, 'orders.csv');

async function shell(script: string, env: Readonly<Record<string, string>> = {}): Promise<string> {
  const options = { cwd: checkout, env: { ...process.env, ...env } };
  return (await promisify(execFile)('sh', ['-c', script], options)).stdout;
}

const lab = (line: string): Promise<string> => shell(`node ${labMain} ${line} --data-dir ${dataDir}`);
const follow = (block: string, env: Readonly<Record<string, string>> = {}): Promise<string> =>
  shell(`cd ${folder}\numask 022\n${namedBlock(block).replaceAll('data/var', dataDir)}`, env);

async function open(env: Readonly<Record<string, string>> = {}): Promise<void> {
  store = await startStore({ dataDir, env });
}

/** Places an order, and resolves to its number once these replicas have written it to their files. */
async function sell(
  writers = replicas,
  order: { name: string; quantity: number; note?: string } = { name: 'tux', quantity: 1, note: noteWithRows },
): Promise<number> {
  const body = JSON.stringify(order);
  const headers = { 'content-type': 'application/json', 'idempotency-key': crypto.randomUUID() };
  let number: number | undefined;
  await until('the order is placed', async () => {
    const response = await fetch(`${store.url}/orders`, { method: 'POST', headers, body });
    number = ((await response.json()) as { data?: { order_number: number } }).data?.order_number;
    return number !== undefined;
  });
  for (const replica of writers) await untilWritten(replica, `${number},${order.name},${order.quantity},`);
  return number as number;
}

const untilWritten = (replica: string, rowStart: string): Promise<void> =>
  until(`${replica} has written the order`, async () =>
    (await readFile(copyOf(replica), 'utf8').catch(() => '')).includes(`\n${rowStart}`),
  );

const untilExited = (replica: string): Promise<void> =>
  until(`${replica} has exited`, () =>
    Promise.resolve(store.services.some(({ name, state }) => name === replica && state === 'dead')),
  );

async function archivesOf(replica: string): Promise<string[]> {
  const names = (await readdir(join(dataDir, replica))).filter((name) => /^orders-.*\.csv$/.test(name));
  return Promise.all(names.map((name) => readFile(join(dataDir, replica, name), 'utf8')));
}

/** Leaves a stopped store with two orders, of which the backup has the first. */
async function sellAroundBackup(backUp: () => Promise<unknown>, env: Record<string, string> = {}): Promise<void> {
  await open(env);
  await sell();
  await backUp();
  await sell();
  await store.stop();
}

const exportStore = (): Promise<unknown> => store.export(backup);

/** Imports the backup as under Compose, where the import sees no volume. Resolves to the new store's settings. */
async function importOnServer(): Promise<Record<string, string>> {
  const env = { ENGINE: server?.url ?? '', STORE_NAME: 'restored' };
  const members = store.services.find(({ name }) => name === 'order-1')?.spec.env['MEMBERS'];
  await writeFile(join(folder, 'store.env'), `ENGINE=${env.ENGINE}\nSTORE_NAME=restored\nMEMBERS=${members}\n`);
  const script = backupScript('engine-import', folder)
    .replace('/etc/toystore', folder)
    .replace('/var/lib/toystore', join(folder, 'empty'));
  await shell(script);
  return env;
}

describe('a store on local disks', () => {
  it(
    'is replaced by an older export only when no orders.csv has later orders',
    async () => {
      await sellAroundBackup(exportStore);
      await rm(join(dataDir, 'order-1'), { recursive: true });
      const before = await readdir(dataDir, { recursive: true });

      const refusal = new RegExp(`lacks 1 order.*from number 1[^]*\n +${copyOf('order-2')}\n +${copyOf('order-3')}\n`);
      for (const options of ['--replace', '--replace --dry-run'])
        await expect(lab(`import ${backup} ${options}`)).rejects.toThrow(refusal);
      await expect(lab(`import - --replace < ${backup}`)).rejects.toThrow(refusal);
      expect(await lab(`import ${backup} --dry-run`)).toContain('is valid');
      expect(await readdir(dataDir, { recursive: true })).toEqual(before);

      await follow('accept-loss');
      await lab(`import ${backup} --replace`);
      await open();
      expect(await sell()).toBe(1);
      // Neither the notes nor the archived files count as later orders.
      await exportStore();
      await store.stop();
      expect(await lab(`import ${backup} --replace --dry-run`)).toContain('is valid');
    },
    limitMs,
  );

  it(
    'starts with a file that is ahead of its log, but not once it is retired, not even member by member',
    async () => {
      await sellAroundBackup(() => Promise.resolve());
      for (const replica of replicas) await appendFile(copyOf(replica), '2,tux,1,,,\n');
      const running = await startLab(dataDir);
      await lab(`export ${backup} --down`).finally(() => running.end('SIGTERM'));

      const refusal = `move ${join(dataDir, 'store-retired')} away`;
      await expect(open()).rejects.toThrow(refusal);
      for (const [app, name] of Object.entries({ order: 'order-1', catalog: 'catalog' }))
        await expect(shell(`node apps/${app}/dist/main.js`, { DATA_DIR: join(dataDir, name) })).rejects.toThrow(
          refusal,
        );

      await follow('reopen');
      await open();
      expect(await sell()).toBe(2);
    },
    limitMs,
  );

  it(
    'has all of its volumes checked before the first is replaced',
    async () => {
      await sellAroundBackup(exportStore);
      // Each member has a volume of its own, and only the last replica's file has the later order.
      for (const replica of ['order-1', 'order-2']) await rm(copyOf(replica));
      const inVolume = `docker() { shift 6; volume=${dataDir}/$1; shift; DATA_DIR=$volume sh "$@"; }`;
      const recipe = (step: string): Promise<string> =>
        shell(`${inVolume}\n${backupScript(`compose-${step}`, folder).replace('cd /data', 'cd $DATA_DIR')}`);

      await expect(recipe('import')).rejects.toThrow(`\n  ${copyOf('order-3')}\n`);
      for (const replica of replicas) expect(await readdir(join(dataDir, replica, 'restore'))).toEqual([]);

      await recipe('accept-loss');
      const output = await recipe('import');

      expect(output.match(/ is restored/g)).toHaveLength(4);
      expect(output).toContain('The next order gets number 1');
      expect(output).not.toMatch(/machine|--offline/);
      const old = /order-3 is restored. Its old files are now in (\S+)\./.exec(output)?.[1] ?? '';
      const saved = (await readdir(old)).filter((name) => name.endsWith('.csv')).map((name) => join(old, name));
      expect([join(dataDir, 'order-3/restore/shop.toystore'), ...saved].map(modeOf)).toEqual([0o600, 0o600]);
      await open();
      expect(await sell()).toBe(1);
    },
    limitMs,
  );

  it(
    "keeps the container recipe's earlier backup after a lost volume, and no backup that fails its check",
    async () => {
      const backUp = (filter = 'cat'): Promise<string> =>
        shell(`docker() {
          if [ "$2" = -i ]; then shift 4; node ${labMain} "$@"; else shift 3; node ${labMain} "$@" --data-dir ${dataDir} | ${filter}; fi
        }\n${backupScript('container-backup', folder)}`);
      await writeFile(join(folder, 'new.toystore'), 'left by a failed backup', { mode: 0o644 });
      await sellAroundBackup(backUp);
      await rm(dataDir, { recursive: true });
      await open();

      await expect(backUp('head -c 300')).rejects.toThrow('cannot be imported');
      await backUp();

      const files = backupsIn(folder);
      const texts = await Promise.all(files.map((file) => readFile(file, 'latin1')));
      expect(texts.map((text) => /"orders":(\d+)/.exec(text)?.[1])).toEqual(['1', '0']);
      expect(files.map(modeOf)).toEqual([0o600, 0o600]);
    },
    limitMs,
  );
});

(hasPostgres ? describe : describe.skip)('a store on PostgreSQL', () => {
  let env: { readonly ENGINE: string; readonly STORE_NAME: string };

  beforeEach(async () => {
    server = await startPostgres();
    env = { ENGINE: server.url, STORE_NAME: 'shop' };
  }, 120_000);

  async function restoreOlderDump(): Promise<void> {
    await sellAroundBackup(() => follow('pg-dump', env), env);
    await follow('pg-restore', env);
  }

  it(
    'does not start on a dump that lacks orders, as leader or as follower, until their loss is accepted',
    async () => {
      await restoreOlderDump();
      const copy = await readFile(copyOf('order-1'), 'utf8');
      expect(modeOf(join(folder, 'shop.dump'))).toBe(0o600);

      // Any of the replicas may be the first to exit.
      await expect(open(env)).rejects.toThrow(new RegExp(`move ${copyOf('order-[123]')} away`));
      for (const replica of replicas) expect(await readFile(copyOf(replica), 'utf8')).toBe(copy);

      await follow('accept-loss');
      await open(env);
      await store.kill('order-1');
      await writeFile(copyOf('order-1'), copy);
      store.start('order-1');
      await untilExited('order-1');
      expect(await sell(['order-2', 'order-3'])).toBe(1);
    },
    limitMs,
  );

  it(
    'starts on such a dump with acceptLoss',
    async () => {
      await restoreOlderDump();

      await open({ ...env, ENGINE: `${env.ENGINE}?acceptLoss=true` });

      expect(await sell()).toBe(1);
    },
    limitMs,
  );

  it(
    'starts again and again under a new STORE_NAME, and then checks its files against that store',
    async () => {
      await open(env);
      await sell();
      await exportStore();
      await store.stop();
      const renamed = await importOnServer();

      await open(renamed);
      await store.stop();
      await open(renamed);
      await follow('pg-dump', env);
      expect([await sell(), await sell()]).toEqual([1, 2]);
      await store.stop();

      await follow('pg-restore', env);
      await expect(open(renamed)).rejects.toThrow('lacks those from number 1');
    },
    limitMs,
  );

  it(
    'starts on an older export with acceptLoss',
    async () => {
      await sellAroundBackup(exportStore, env);

      await open({ ...(await importOnServer()), ENGINE: `${env.ENGINE}?acceptLoss=true` });

      expect(await sell()).toBe(1);
    },
    limitMs,
  );

  it(
    "starts a new store on old volumes, and restarts it after an order that equals the old store's first",
    async () => {
      await open(env);
      await exportStore();
      await store.stop();
      const old = 'number,name,quantity\n0,fox,1\n1,fox,1\n';
      for (const replica of replicas) await writeFile(copyOf(replica), old);
      const renamed = await importOnServer();

      await open(renamed);
      expect(await readFile(copyOf('order-1'), 'utf8')).toBe(old);
      expect(await sell(replicas, { name: 'fox', quantity: 1 })).toBe(0);
      await store.stop();
      await open(renamed);

      expect(await sell()).toBe(1);
      for (const replica of replicas) expect(await archivesOf(replica)).toEqual([old]);
    },
    limitMs,
  );
});

describe.each([
  ['PostgreSQL', hasPostgres, startPostgres],
  ['etcd', hasEtcd, startEtcd],
])('the replicas on %s', (_, isInstalled, startServer) => {
  (isInstalled ? it : it.skip)(
    'start while the server is down, behind the log and with a torn row, but not with more orders than the log',
    async () => {
      server = await startServer();
      const env = { ENGINE: server.url, STORE_NAME: 'shop' };
      await open(env);
      await sell();
      await store.kill('order-1');
      await sell(['order-2', 'order-3']);
      for (const name of ['order-2', 'order-3']) await store.kill(name);
      await writeFile(copyOf('order-2'), (await readFile(copyOf('order-2'), 'utf8')).replace(/901[^\n]*\n$/, ''));

      await server.crash();
      for (const name of replicas) store.start(name);
      await until('every replica waits for the server', async () => {
        const { services } = await store.status();
        return services.every(({ kind, obstacle }) => kind !== 'order' || obstacle?.includes('unavailable'));
      });
      await server.restart();

      expect(await sell()).toBe(2);
      await store.stop();
      for (const replica of replicas) await appendFile(copyOf(replica), '3,tux,1,,,\n');
      await expect(open(env)).rejects.toThrow('lacks those from number 3');
    },
    limitMs,
  );

  (isInstalled ? it : it.skip)(
    'do not start on an older export under a new STORE_NAME, as leader or as follower, until the loss is accepted',
    async () => {
      server = await startServer();
      await sellAroundBackup(exportStore, { ENGINE: server.url, STORE_NAME: 'shop' });
      const copy = await readFile(copyOf('order-1'), 'utf8');
      const renamed = await importOnServer();
      // Releases before 0.11.0 did not record the store of a file.
      await rm(`${copyOf('order-1')}.store`);

      await expect(open(renamed)).rejects.toThrow(/lacks those from number 1.*move \S+orders\.csv away/);
      for (const replica of replicas) expect(await readFile(copyOf(replica), 'utf8')).toBe(copy);

      const inVolume = `docker() { shift 6; volume=${dataDir}/$1; shift; DATA_DIR=$volume sh "$@"; }`;
      await shell(`${inVolume}\n${namedBlock('compose-accept-loss').replace('cd /data', 'cd $DATA_DIR')}`);
      await open(renamed);

      // One replica was left out, and starts again and again while the others run.
      await store.kill('order-1');
      await writeFile(copyOf('order-1'), `${copy}2,tux,1,,,\n`);
      await writeFile(`${copyOf('order-1')}.store`, 'shop\n');
      for (let start = 0; start < 2; start++) {
        store.start('order-1');
        await untilExited('order-1');
      }

      // Once the others have issued a number again, its file no longer continues the log.
      expect(await sell(['order-2', 'order-3'], { name: 'fox', quantity: 2 })).toBe(1);
      store.start('order-1');
      await untilWritten('order-1', '1,fox,2,');
      expect((await archivesOf('order-1')).sort()).toEqual([copy, `${copy}2,tux,1,,,\n`]);
    },
    limitMs,
  );
});
