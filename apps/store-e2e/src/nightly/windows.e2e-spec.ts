import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { findFreeBasePort } from '@toystore/lab';
import { until } from '../store-under-test.js';
import { hasWine, Wine, type WineProcess } from '../windows/wine.js';

jest.setTimeout(600_000);

if (!hasWine)
  console.warn(
    'NO WINE: the store is not tested with the Windows build of Node.js here. That takes wine, and WINDOWS_NODE set to the folder of node.exe.',
  );

const folder = 'my toys';
const dataDir = `--data-dir "C:\\${folder}"`;
const services = ['catalog', 'order-1', 'order-2', 'order-3', 'frontend'];

// The tests are the steps of one tour, so each continues where the previous one stopped.
(hasWine ? describe : describe.skip)("the README's tour on Windows, under Wine", () => {
  let wine: Wine;
  let port: number;
  let up: WineProcess;
  let killed: string;
  let startHint: string;

  async function succeeds(commandLine: string): Promise<string> {
    const result = await wine.type(commandLine).ended;
    if (result.code !== 0) throw new Error(`${commandLine} exited with ${result.code}:\n${result.output}`);
    return result.output;
  }

  const lab = (command: string): Promise<string> => succeeds(`npm.cmd run lab -- ${command} ${dataDir}`);
  const logOf = (name: string): string => readFileSync(wine.onDriveC(folder, name, 'service.log'), 'utf8');

  async function untilOpen(): Promise<void> {
    const isOpen = (): boolean => up.output().includes('Ctrl-C stops everything');
    await until('the store is open', () => Promise.resolve(isOpen() || up.child.exitCode !== null), 240_000);
    expect(up.output()).toContain('The toy store is open');
  }

  async function order(name: string, quantity: number): Promise<unknown> {
    const body = JSON.stringify({ name, quantity });
    return (await fetch(`http://127.0.0.1:${port}/orders`, { method: 'POST', body })).json();
  }

  /** The number of clean shutdowns that each service has logged. */
  function cleanStops(): readonly number[] {
    return services.map((name) => logOf(name).match(/"message":"stopped".*"clean":true/g)?.length ?? 0);
  }

  /** Overwrites the pid in the lock file of a service's log. */
  function setLockPid(name: string, pid: number): void {
    const lock = readdirSync(wine.onDriveC(folder, name)).find((file) => /^orders\.lock-\d+$/.test(file));
    const path = wine.onDriveC(folder, name, String(lock));
    writeFileSync(path, JSON.stringify({ ...(JSON.parse(readFileSync(path, 'utf8')) as object), pid }));
  }

  beforeAll(async () => {
    wine = await Wine.create();
    port = await findFreeBasePort();
  });
  afterAll(() => wine?.remove());

  it('starts in a folder whose name contains a space, and takes an order', async () => {
    // `npm start` differs only in that it builds first, and Wine cannot run the TypeScript compiler.
    up = wine.type(`npm.cmd run lab -- up --port ${port} ${dataDir}`);
    await untilOpen();

    expect(await order('tux', 3)).toMatchObject({ data: { order_number: 0 } });
    expect(up.output()).toContain(`curl.exe http://127.0.0.1:${port}/products`);
    expect(services.map(logOf).join('')).not.toContain('chmod');
  });

  it('takes orders after the leader is killed', async () => {
    const output = await lab('kill leader');
    [, killed = '', startHint = ''] = /^(order-\d) .* To start it again: (.*)$/m.exec(output) ?? [];

    expect(startHint).toBe(`npm.cmd run lab -- start ${dataDir} ${killed}`);
    expect(await order('fox', 1)).toMatchObject({ data: { order_number: 1 } });
  });

  it('restarts the killed replica with the printed command, although another process now has its old pid', async () => {
    const { pid: labPid } = JSON.parse(readFileSync(wine.onDriveC(folder, 'lab.json'), 'utf8')) as { pid: number };
    setLockPid(killed, labPid);
    const listenCount = (): number => logOf(killed).split('"message":"listening"').length;
    const before = listenCount();

    await succeeds(startHint);
    await until(`${killed} listens`, () => Promise.resolve(listenCount() > before), 120_000);

    expect(await lab('verify --wait 120000 --json')).toMatch(/"ok": ?true/);
  });

  it('does not let another process lock a running replica’s data folder, even if the lock file names a dead pid', async () => {
    setLockPid(killed, 999_996);
    const store = 'file:///C:/store/libs/leader/dist/log-store';
    const script = `
      import { takeFolderLock } from '${store}/lock/folder-lock.js';
      import { systemProcessTable as processes } from '${store}/lock/process-table.js';
      import { nodeFileOps as files } from '${store}/node-file-ops.js';
      await takeFolderLock({ files, processes, folder: 'C:/${folder}/${killed}', name: 'orders' });`;

    const { output } = await wine.node('--input-type=module', '--eval', script).ended;

    expect(output).toContain('process 999996 has held its lock');
  });

  it('exports the store’s data to a file with `lab export`', async () => {
    expect(await lab('export C:\\backup.toystore')).toMatch(/\b2 orders/);
    expect(readFileSync(wine.onDriveC('backup.toystore'), 'utf8')).toContain('"sha256"');
  });

  it('fails `lab pause` with a message that processes cannot be paused on Windows', async () => {
    const { code, output } = await wine.type(`npm.cmd run lab -- pause leader ${dataDir}`).ended;

    expect(output).toContain('cannot be paused or resumed on Windows');
    expect(code).not.toBe(0);
  });

  it('shuts every service down cleanly after `lab down`', async () => {
    await lab('down');

    expect(await up.ended).toMatchObject({ code: 0, output: expect.stringContaining('Everything has stopped.') });
    expect(cleanStops()).toEqual([1, 1, 1, 1, 1]);
  });

  it('still has the orders after a restart, and shuts every service down cleanly after Ctrl-C', async () => {
    up = wine.node('C:\\store\\tools\\lab\\dist\\main.js', 'up', '--port', `${port}`, '--data-dir', `C:\\${folder}`);
    await untilOpen();
    const first: unknown = await (await fetch(`http://127.0.0.1:${port}/orders/0`)).json();

    up.child.kill('SIGINT');

    expect(first).toMatchObject({ data: { name: 'tux', quantity: 3 } });
    expect(await up.ended).toMatchObject({ code: 0, output: expect.stringContaining('SIGINT: stopping the store') });
    expect(cleanStops()).toEqual([2, 2, 2, 2, 2]);
  });
});
