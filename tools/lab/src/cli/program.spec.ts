import { describe, expect, it } from '@jest/globals';
import { readFileSync, writeFileSync } from 'node:fs';
import { devNull } from 'node:os';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { temporaryFolder } from '../../test/temporary-folder.js';
import { type LabCommand, parseLabCommand } from '../control/lab-command.js';
import { shellWord } from '../hints/shell-word.js';
import { LabError } from '../lab-error.js';
import { labProgram } from './program.js';

/** Runs one command line against a fake lab that responds to every command with the same value. */
async function run(args: readonly string[], result: unknown = {}, demoCode = 0, errors: string[] = []) {
  const sent: { dataDir: string; command: LabCommand }[] = [];
  const out: string[] = [];
  const started: unknown[] = [];
  let exitCode = 0;
  const program = labProgram({
    send: (dataDir, command) => {
      sent.push({ dataDir, command });
      return result instanceof Error ? Promise.reject(result) : Promise.resolve(result);
    },
    sendToMembers: (file, command) => {
      sent.push({ dataDir: String(file), command });
      return result instanceof Error ? Promise.reject(result) : Promise.resolve(result);
    },
    up: (options) => Promise.resolve(void started.push(options)),
    importStore: (options) => {
      started.push(options);
      return Promise.resolve({ dataDir: options.dataDir, orders: 3, products: 10, ...(result as object) });
    },
    exportOffline: (options) => {
      started.push(options);
      return Promise.resolve(result as never);
    },
    demo: () => Promise.resolve(demoCode),
    stdout: (text) => out.push(text),
    stderr: () => undefined,
    exitCode: (code) => (exitCode = code),
  });
  for (const command of [program, ...program.commands])
    command.configureOutput({ writeErr: (text) => errors.push(text) });
  await program.parseAsync(['node', 'lab', ...args]);
  return { sent, started, out, exitCode };
}

const report = { ok: true, orders: 0, replicas: [], products: [], violations: [] };

describe('the CLI of the lab, the supervisor process that runs a local toy store cluster', () => {
  it.each([
    [{ state: 'rejected', rejection: 'wrong-secret' }, 1],
    [{ state: 'silent' }, 0],
  ])(
    'fails the status command if a service rejects the secret, but not if a service is only unresponsive (%j, exit code %d)',
    async (service, code) => {
      expect((await run(['status', '--env', '/a', '--json'], { services: [service] })).exitCode).toBe(code);
    },
  );

  it.each([
    [{}, 0],
    [{ ordersRefused: 'no leader' }, 1],
    [{ ordersUnknown: 'no response' }, 1],
    [{ services: [] }, 1],
    [{ services: [], frontends: [{ reachesLeader: false }, { reachesLeader: true }] }, 0],
  ])('reports in the exit code whether orders are accepted only with --check (%j, %d)', async (fields, exitCode) => {
    const status = { services: [{ state: 'dead' }, { reachesLeader: true }], ...fields };

    const plain = await run(['status', '--json'], status);

    expect(plain.exitCode).toBe(0);
    expect(await run(['status', '--json', '--check'], status)).toEqual({ ...plain, exitCode });
  });

  it('warns, after it restores a toy store from an export file, that order numbers issued since the export will be reused', async () => {
    expect((await run(['import', '/a'])).out.join()).toMatch(/next order gets number 3\..*issued again.*idempotency/);
  });

  it('suggests --offline if a store has no leader to export from', async () => {
    const failure = new LabError('no-leader', 'No reachable order replica is the leader.');

    await expect(run(['export', '/a', '--env', '/e'], failure)).rejects.toThrow(
      /is the leader\.\nNothing was exported.*use --offline/,
    );
  });

  it('claims no outcome for an export whose lab stopped responding', async () => {
    const failure = new LabError('no-store', 'The lab does not respond.', { definite: false });

    await expect(run(['export', '/a', '--down'], failure)).rejects.toThrow(/does not respond\.\nTo export/);
  });

  it('reports the last order, each adjustment and what may be missing after an offline export', async () => {
    const { sent, out } = await run(['export', '/a', '--offline', '--data-dir', '/b'], {
      file: '/a',
      orders: 5,
      products: 2,
      lastOrder: 4,
      sources: { orders: '/b/order', catalog: '/b/catalog' },
      unreadable: [],
      ordersRecovered: 0,
      ordersLost: 2,
      ordersDeducted: 0,
      adjustments: [{ name: 'tux', units: -3, reason: 'lost-orders' }],
    });

    expect(sent).toEqual([]);
    expect(out.join()).toMatch(
      /LOST: 2 later orders[^]*"tux" by -3[^]*number 4\. Later orders may have been acknowledged/,
    );
  });

  it.each([
    [[], 'add --data-dir'],
    [['--data-dir', '/b', '--catalogs', '3'], 'Omit --engine and --catalogs'],
  ])('rejects an import with --env and the options %j', async (options, advice) => {
    await expect(run(['import', '/a', '--env', '/e', ...options])).rejects.toThrow(advice);
  });

  it.each([0, 1, 130])('exits with the exit code of the demo command: %d', async (code) => {
    expect((await run(['demo'], {}, code)).exitCode).toBe(code);
  });

  it.each<[readonly string[], LabCommand]>([
    [['status'], { kind: 'status' }],
    [['kill', 'leader'], { kind: 'kill', name: 'leader', signal: 'SIGKILL' }],
    [['kill', 'order-2', '--signal', 'TERM'], { kind: 'kill', name: 'order-2', signal: 'SIGTERM' }],
    [['explain', 'tux'], { kind: 'explain', product: 'tux' }],
    [['start', 'order-2'], { kind: 'start', name: 'order-2' }],
    [['pause', 'order-2'], { kind: 'pause', name: 'order-2' }],
    [['resume', 'order-2'], { kind: 'resume', name: 'order-2' }],
    [['cut', 'leader', 'order-2'], { kind: 'cut', a: 'leader', b: 'order-2', oneWay: false, refuse: false }],
    [
      ['cut', 'catalog', 'frontend', '--one-way', '--refuse'],
      { kind: 'cut', a: 'catalog', b: 'frontend', oneWay: true, refuse: true },
    ],
    [['heal'], { kind: 'heal' }],
    [['heal', 'order-1', 'order-2'], { kind: 'heal', pair: { a: 'order-1', b: 'order-2' } }],
    [['down'], { kind: 'down' }],
    [['export', '/a/shop.toystore'], { kind: 'export', file: resolve('/a/shop.toystore'), down: false }],
    [['export', '/a/shop.toystore', '--down'], { kind: 'export', file: resolve('/a/shop.toystore'), down: true }],
  ])('sends the command %j to the lab process that runs the given --data-dir', async (args, command) => {
    const { sent } = await run([...args, '--data-dir', '/some/where', '--json'], {
      leader: null,
      services: [],
      cut: [],
    });

    expect(sent).toEqual([{ dataDir: resolve('/some/where'), command }]);
  });

  it.each([
    [['status'], { kind: 'status' }],
    [['toys', 'export', devNull], { kind: 'export-toys' }],
    [['export', '/a/shop.toystore'], { kind: 'export', file: resolve('/a/shop.toystore'), down: false }],
  ])('sends the command %j directly to the processes listed in the --env file', async (args, command) => {
    const { sent } = await run([...args, '--env', '/etc/store.env', '--json'], { list: '', services: [] });

    expect(sent).toEqual([{ dataDir: resolve('/etc/store.env'), command }]);
  });

  it('creates a store from an export file, and prints its start command [needs a POSIX shell]', async () => {
    const args = [
      'import',
      '/a/shop.toystore',
      '--data-dir',
      '/b',
      '--engine',
      'etcd://127.0.0.1:1',
      '--catalogs',
      '2',
    ];

    const { started, out } = await run(args);

    expect(started).toEqual([
      { file: resolve('/a/shop.toystore'), dataDir: resolve('/b'), engine: 'etcd://127.0.0.1:1', catalogs: 2 },
    ]);
    expect(out.join()).toMatch(/has 3 orders.*--data-dir \/b --engine etcd:\/\/127.0.0.1:1/);
  });

  it.each([
    [{ isRestocking: false, currency: 'EUR' }, /--data-dir \S+\nThe next order/],
    [{ isRestocking: true, restockLevel: 5, restockIntervalMs: 10_000 }, /had RESTOCK_LEVEL=5\. /],
    [{}, /has no RESTOCK setting/],
  ])('passes on the restocking settings %j after an import', async (settings, expected) => {
    expect((await run(['import', '/a'], settings)).out.join()).toMatch(expected);
  });

  it('exits with 1 after an incomplete offline export', async () => {
    const { out, exitCode } = await run(['export', '/a', '--offline'], {
      orders: 1,
      products: 0,
      sources: {},
      unreadable: [],
      problems: ['No catalog.'],
    });

    expect([exitCode, out.join()]).toEqual([1, expect.stringContaining('No catalog.')]);
  });

  it('never replaces a backup with a toy list', async () => {
    const file = join(temporaryFolder(), 'shop.toystore');
    writeFileSync(file, '{"format":"toystore-export","version":1,"orders":1,"hash":"a"}\n');

    await expect(run(['toys', 'export', file], { list: '' })).rejects.toThrow('is a backup of a store');
  });

  it('never prints the password in an --engine URL', async () => {
    const { started, out } = await run(['import', '/a', '--engine', 'postgres://app:p@ss/w@db/shop']);

    expect(started).toMatchObject([{ engine: 'postgres://app:p@ss/w@db/shop' }]);
    expect(out.join()).toContain(
      `--engine ${shellWord('postgres://app@db/shop')}, with its password in ENGINE_PASSWORD`,
    );
  });

  it('lists the products with violations first in the output of verify, and truncates the table', async () => {
    const books = { initial: 1, restocked: 0, sold: 0, current: 1 };
    const products = Array.from({ length: 10_000 }, (_, n) => ({ name: `toy ${n}`, ...books, ok: n !== 9_999 }));

    const { out } = await run(['verify'], { ...report, products });

    expect(out[0]).toMatch(/toy 9999[^]*toy 0 [^]*and 9900 more products/);
  });

  it("sends the CSV file's bytes for toys import, and prints the added and repriced toys", async () => {
    const folder = temporaryFolder();
    const file = join(folder, 'toys.csv');
    writeFileSync(file, 'name,quantity,price\n');
    const changes = {
      applied: true,
      added: [{ name: '=1+1', quantity: 5, priceCents: 100 }],
      repriced: [{ name: 'tux', fromCents: 2599, toCents: 1999 }],
      unchanged: 1,
      unlisted: 3,
    };

    const { sent, out } = await run(['toys', 'import', file, '--encoding', 'windows-1252'], changes);

    const list = Buffer.from('name,quantity,price\n').toString('base64');
    expect(sent.map(({ command }) => command)).toEqual([
      { kind: 'import-toys', list, apply: true, encoding: 'windows-1252' },
    ]);
    expect(out[0]).toContain('1 toy was added:\n  =1+1: 1.00, 5 in stock\n');
    expect(out[0]).toContain('  tux: 25.99 → 19.99\n');
  });

  it('forwards the CSV options of "toys import" (--only, --ignore-others) to the lab, and prints the ignored columns', async () => {
    const columns = { columnsUsed: [], columnsIgnored: [{ number: 4, name: 'SKU' }] };
    const reading = { ...columns, skipped: [], skippedCount: 0, adjusted: [], adjustedCount: 0 };
    const options = ['--only', 'A=1', '--ignore-others', '--only', 'A=2'];

    const { sent, out } = await run(['toys', 'import', fileURLToPath(import.meta.url), ...options], {
      added: [],
      repriced: [],
      reading,
    });

    expect(parseLabCommand(sent[0]?.command)).toMatchObject({
      kind: 'import-toys-with-options',
      listOptions: { only: ['A=1', 'A=2'], 'ignore-others': ['true'] },
    });
    expect(out[0]).toContain('Columns ignored: "SKU".');
  });

  it('writes the output of toys export to the file, even with --json', async () => {
    const folder = temporaryFolder();
    const file = join(folder, 'toys.csv');

    const { out } = await run(['toys', 'export', file, '--json'], { list: 'name,quantity,price\n' });
    const written = readFileSync(file, 'utf8');

    expect(out).toEqual([JSON.stringify({ file })]);
    expect(written).toBe('name,quantity,price\n');
  });

  it("prints the lab process's response unchanged with --json", async () => {
    const { out } = await run(['kill', 'leader', '--json'], { name: 'order-3', pid: 4711 });

    expect(out).toEqual(['{"name":"order-3","pid":4711}']);
  });

  it('prints the command that restarts a killed process [needs a POSIX shell]', async () => {
    const { out } = await run(['kill', 'leader'], { name: 'order-3', pid: 4711 });

    expect(out.join()).toMatch(/order-3 \(pid 4711\).*npm run lab -- start order-3/);
  });

  it("explains how each frontend's cache would serve a product, and why", async () => {
    const tux = {
      kind: 'explained',
      wouldServe: 'hit',
      version: '3.41',
      ageMs: 1200,
      leaseRemainingMs: 1700,
      because: 'It is fresh.',
      pastRequests: [
        { outcome: 'hit', because: 'It was fresh.', count: 12, lastAgoMs: 40 },
        { outcome: 'bypass', because: 'The cache had no valid lease.', count: 2, lastAgoMs: 9_000 },
        { outcome: 'miss', because: 'Nothing was held.', count: 1, lastAgoMs: 9_900 },
      ],
    };
    const frontends = [
      { name: 'frontend', ...tux },
      { name: 'frontend-2', kind: 'silent', why: 'it is paused' },
    ];

    const { out } = await run(['explain', 'tux'], { product: 'tux', frontends });

    expect(out.join()).toMatch(
      /frontend: hit, version 3\.41, 1\.2 s old, lease for another 1\.7 s\.\n +It is fresh\.\n(.*\n){3}frontend-2: it is paused/,
    );
    expect(out.join()).toContain(
      '  so far 12 hits, last 0.0 s ago: It was fresh.\n' +
        '  so far 2 bypasses, last 9.0 s ago: The cache had no valid lease.\n' +
        '  so far 1 miss, last 9.9 s ago: Nothing was held.\n',
    );
  });

  it('marks the leader in the table of processes', async () => {
    const row = {
      name: 'order-3',
      kind: 'order',
      pid: 1,
      state: 'running',
      url: 'http://127.0.0.1:8093',
      role: 'leader',
      term: 3,
      lastLogIndex: 41,
      commitIndex: 41,
      appliedIndex: 41,
      orders: 20,
      hash: 'abcdef0123456789',
    };

    const { out } = await run(['status'], { leader: 'order-3', services: [row], cut: [] });

    expect(out.join()).toMatch(/order-3 \*.*running.*leader.*41.*20.*abcdef012345 /);
  });

  it('exits with code 1 when verify finds a violation', async () => {
    const broken = {
      ...report,
      ok: false,
      violations: [
        { invariant: 'dense-numbers', subject: 'order-2', detail: 'It lists order 2 where order 1 should be.' },
      ],
    };

    const { exitCode, out } = await run(['verify'], broken);

    expect(exitCode).toBe(1);
    expect(out.join()).toContain('where order 1 should be');
  });

  it('fails verify if the check could not finish, but does not call that a violation', async () => {
    const violations = [{ invariant: 'at-rest', subject: 'store', detail: 'no replica is the leader' }];

    const { exitCode, out } = await run(['verify'], { ...report, ok: false, violations });

    expect(exitCode).toBe(1);
    expect(out.join()).toContain('The check could not finish:\n  no replica is the leader');
    expect(out.join()).not.toMatch(/violation|Every invariant holds/);
  });

  it('fails verify when some replicas were not checked, unless --allow-unchecked is given', async () => {
    const unchecked = [{ name: 'order-1', state: 'dead' }];
    const violations = [{ invariant: 'all-checked', subject: 'order-1', detail: 'It is dead.' }];

    const failed = await run(['verify'], { ...report, ok: false, unchecked, violations });
    const accepted = await run(['verify', '--allow-unchecked'], { ...report, unchecked });

    expect(failed.exitCode).toBe(1);
    expect(failed.out.join()).toMatch(
      /on what was checked.*\nNot checked: order-1 \(dead\)\. That counts as a failure/,
    );
    expect(accepted.sent[0]?.command).toMatchObject({ allowUnchecked: true });
    expect(accepted.exitCode).toBe(0);
    expect(accepted.out.join()).toMatch(/on what was checked.*\nNot checked: order-1 \(dead\)\.$/);
  });

  it('adds the data folder of the store to the commands that it suggests [needs a POSIX shell]', async () => {
    const { out } = await run(['kill', 'leader', '--data-dir', '/tmp/my store'], { name: 'order-3', pid: 4711 });

    expect(out.join()).toContain(`npm run lab -- start --data-dir '/tmp/my store' order-3`);
  });

  it('starts all dead processes when start is given no process name', async () => {
    const { sent, out } = await run(['start'], { started: [{ name: 'order-3', pid: 4712 }] });

    expect(sent[0]?.command).toEqual({ kind: 'start' });
    expect(out).toEqual(['order-3 was started (pid 4712).']);
  });

  it('sends the acknowledged orders from every file in verify --orders to the lab process', async () => {
    const folder = temporaryFolder();
    const files = ['client-1.csv', 'client-2.csv'].map((name) => join(folder, name));
    files.forEach((file, number) => writeFileSync(file, `number,name,quantity,key\n${number},tux,1,k${number}\n`));

    const { sent, exitCode } = await run(['verify', '--orders', ...files, '--wait', '500'], report);

    expect(sent[0]?.command).toMatchObject({
      kind: 'verify',
      restWaitMs: 500,
      acknowledged: [
        { number: 0, key: 'k0' },
        { number: 1, key: 'k1' },
      ],
    });
    expect(exitCode).toBe(0);
  });

  it('lists the partitions below the process table, with the command that heals them [needs a POSIX shell]', async () => {
    const cut = [
      { a: 'order-3', b: 'order-2', oneWay: false, refuse: false },
      { a: 'catalog', b: 'frontend', oneWay: true, refuse: true },
    ];

    const { out } = await run(['status'], { leader: null, services: [], cut });

    expect(out.join()).toMatch(
      /order-3 <-> order-2, traffic is dropped\.\nCut: catalog --> frontend, connections are refused\.\n.*npm run lab -- heal/,
    );
  });

  it.each([
    [['up'], { faults: false, frontends: 1 }],
    [['up', '--faults'], { faults: true, frontends: 1 }],
    [['up', '--currency', 'EUR', '--no-restock'], { currency: 'EUR', restock: false }],
    [['up', '--frontends', '3'], { faults: false, frontends: 3 }],
  ])("translates the flags of the up command into the store's start options (%j becomes %j)", async (args, extent) => {
    const { started } = await run(args);

    expect(started).toMatchObject([{ port: 8080, ...extent }]);
  });

  it('takes the port from PORT when the command line has none', async () => {
    const before = process.env['PORT'];
    process.env['PORT'] = '9100';
    try {
      const fromEnvironment = await run(['up']);
      const fromOption = await run(['up', '--port', '9200']);

      expect([fromEnvironment.started, fromOption.started]).toMatchObject([[{ port: 9100 }], [{ port: 9200 }]]);
    } finally {
      if (before === undefined) delete process.env['PORT'];
      else process.env['PORT'] = before;
    }
  });

  it('exits with code 2 if heal, which ends a partition between two processes, is given only one process name', async () => {
    await expect(run(['heal', 'order-1'])).rejects.toMatchObject({
      code: 'invalid-command',
      exitCode: 2,
      message: expect.stringContaining('heal order-1 <b>'),
    });
  });

  it.each([[['kill']], [['explode']], [['status', '--colour']], [['up', '--port', 'eighty']]])(
    'rejects the invalid arguments %j',
    async (args) => {
      await expect(run(args)).rejects.toMatchObject({ name: 'CommanderError' });
    },
  );

  it.each([
    [['up', 'postgres://shop:hunter2@db/shop']],
    [['up', 'postgres://shop@db/shop?password=hunter2']],
    [['up', '--egnine=postgres://shop:hunter2@db/shop']],
    [['up', '--port', 'postgres://shop:hunter2@db/shop']],
    [['import', 'shop.toystore', 'etcd://root@etcd:2379', 'postgres://shop:hunter2@db/shop']],
    [['postgres://shop:hunter2@db/shop']],
  ])('omits the password when it names a misplaced URL: %j', async (args) => {
    const errors: string[] = [];

    await expect(run(args, {}, 0, errors)).rejects.toMatchObject({ name: 'CommanderError' });

    expect(errors.join()).toContain('postgres://shop@db/shop');
    expect(errors.join()).not.toContain('hunter2');
  });
});
