import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import {
  appendFileSync,
  closeSync,
  existsSync,
  mkdtempSync,
  openSync,
  readFileSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { findFreeBasePort } from '@toystore/lab';
import { labMain } from '../lab-up.js';
import { until } from '../store-under-test.js';

jest.setTimeout(240_000);

const mebibyte = 1024 * 1024;
const canMount = spawnSync('unshare', ['--mount', 'mount', '-t', 'tmpfs', 'tmpfs', tmpdir()]).status === 0;
if (!canMount) console.warn('NO MOUNTS: a store on a full disk is not tested here. That takes root.');

(canMount ? describe : describe.skip)('a store on a small disk, whose lab cannot write to its standard output', () => {
  let folder: string;
  let lab: ChildProcess;
  let url: string;
  let errors = '';

  /** The disk is mounted only in the lab's mount namespace, so it disappears with the lab. */
  const onDisk = (path: string): string => join(`/proc/${lab.pid}/root`, folder, path);
  const logOf = (name: string): string => {
    const path = onDisk(`${name}/service.log`);
    return existsSync(path) ? readFileSync(path, 'utf8') : '';
  };
  const statusOf = (path: string, init?: RequestInit): Promise<number | undefined> =>
    fetch(`${url}${path}`, init).then(
      (response) => response.arrayBuffer().then(() => response.status),
      () => undefined,
    );
  const untilItSells = (): Promise<void> =>
    until(
      'an order is placed',
      async () =>
        (await statusOf('/orders', {
          method: 'POST',
          headers: { 'content-type': 'application/json' },
          body: '{"name":"tux","quantity":1}',
        })) === 200,
      120_000,
    );
  const untilItLogs = (path: string): Promise<void> =>
    until('a request is logged', async () => (await statusOf(path)) === 404 && logOf('frontend').includes(path));

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'toystore-disk-'));
    const port = await findFreeBasePort();
    url = `http://127.0.0.1:${port}`;
    const mountAndRun = ['sh', '-c', 'mount -t tmpfs -o size=24m tmpfs "$0" && exec "$@"', folder];
    const up = [process.execPath, labMain, 'up', '--data-dir', folder, '--port', String(port)];
    const full = openSync('/dev/full', 'w');
    lab = spawn('unshare', ['--mount', ...mountAndRun, ...up], { stdio: ['ignore', full, 'pipe'] });
    closeSync(full);
    lab.stderr?.on('data', (text) => (errors += String(text)));
    await untilItSells();
  });

  afterAll(async () => {
    if (lab.exitCode === null && lab.kill()) await once(lab, 'exit');
    rmSync(folder, { recursive: true, force: true });
  });

  it('sells, and logs to a new file, after a service.log is deleted', async () => {
    rmSync(onDisk('frontend/service.log'));

    await untilItLogs('/after-the-deletion');
    await untilItSells();
  });

  it('sells, and leaves no copy, after a service.log is rotated without room for the copy', async () => {
    const log = onDisk('order-1/service.log');

    appendFileSync(log, Buffer.alloc(11 * mebibyte, '\n'));

    await until('the log is rotated', () => Promise.resolve(statSync(log).size < mebibyte));
    expect(existsSync(`${log}.1`)).toBe(false);
    await untilItSells();
  });

  it('serves toys while no log can be written, and logs again when there is room', async () => {
    for (const name of ['frontend', 'catalog', 'order-1', 'order-2', 'order-3'])
      truncateSync(onDisk(`${name}/service.log`));
    expect(() => writeFileSync(onDisk('ballast'), Buffer.alloc(24 * mebibyte))).toThrow(/ENOSPC/);

    // These requests log more than a frontend buffers, so it must attempt a write.
    for (let count = 0; count < 1000; count += 1) expect(await statusOf('/store')).toBe(200);
    await until('a toy is served', async () => (await statusOf('/products/tux')) === 200);
    rmSync(onDisk('ballast'));

    await untilItLogs('/after-the-full-disk');
    await untilItSells();
  });

  it('stops normally, and has reported the failure of its output once', async () => {
    lab.kill();
    await once(lab, 'close');

    expect(lab.exitCode).toBe(0);
    expect(errors.match(/keeps the store running: .*ENOSPC/g)).toHaveLength(1);
  });
});
