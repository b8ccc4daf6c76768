import { chmod, mkdir, mkdtemp, readdir, readFile, rm, rmdir, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { productFields } from '@toystore/contracts';
import { Logger } from '@nestjs/common';
import type { LeaderHealthIndicator } from '@quorumkit/leader';
import { StockStateMachine } from '@toystore/domain/catalog';
import { CatalogProjection } from './catalog-projection.js';

let folder: string;

beforeEach(async () => {
  Logger.overrideLogger(false);
  folder = await mkdtemp(join(tmpdir(), 'catalog-projection-'));
  await run({ index: 9, quantity: 3, hasQuorum: true });
});

afterEach(async () => {
  jest.restoreAllMocks();
  await rm(folder, { recursive: true });
});

function projectionOf({ index, quantity, hasQuorum }: { index: number; quantity: number; hasQuorum: boolean }) {
  const machine = new StockStateMachine();
  const health = { check: () => [{ ready: hasQuorum, hasQuorum }] } as unknown as LeaderHealthIndicator;
  const projection = new CatalogProjection(machine, health, { catalogCsvPath: join(folder, 'catalog.csv') });
  const products = [{ name: 'tux', quantity, priceCents: 100 }];
  machine.apply({ index, term: 1, time: 0, command: { kind: 'load', products } });
  return projection;
}

const run = (state: Parameters<typeof projectionOf>[0]) => projectionOf(state).onApplicationShutdown();

const gaps = ','.repeat(productFields().length);

/** Returns the row of each CSV file, with that of `catalog.csv` last. */
async function rows() {
  const names = (await readdir(folder)).filter((name) => name.endsWith('.csv')).sort();
  return Promise.all(names.map(async (name) => (await readFile(join(folder, name), 'utf8')).split('\n')[1]));
}

describe('CatalogProjection (writes catalog.csv)', () => {
  it('replaces the file with a later state', async () => {
    await run({ index: 10, quantity: 2, hasQuorum: false });

    expect(await rows()).toEqual([`tux,2,1.00${gaps}`]);
  });

  it.each(['known', 'unknown'])('keeps a file whose index is %s while the member is behind', async (index) => {
    if (index === 'unknown') await rm(join(folder, 'catalog.csv.index'));

    await run({ index: 2, quantity: 10, hasQuorum: false });

    expect(await rows()).toEqual([`tux,3,1.00${gaps}`]);
  });

  it('archives the file if the whole group has returned to an earlier state', async () => {
    await run({ index: 2, quantity: 10, hasQuorum: true });

    expect(await rows()).toEqual([`tux,3,1.00${gaps}`, `tux,10,1.00${gaps}`]);
  });

  it.each([
    ['replaces', 10],
    ['archives', 2],
  ])('creates a private file, and keeps a changed mode when it %s it [needs POSIX file modes]', async (_, index) => {
    const path = join(folder, 'catalog.csv');
    const created = await stat(path);
    await chmod(path, 0o664);

    await run({ index, quantity: 2, hasQuorum: true });

    expect([created.mode & 0o777, (await stat(path)).mode & 0o777]).toEqual([0o600, 0o664]);
  });

  it('retries a failed rewrite every second, and succeeds later', async () => {
    const obstacle = join(folder, 'catalog.csv.tmp');
    await mkdir(obstacle);
    const timers = jest.spyOn(globalThis, 'setTimeout').mockReturnValue({ unref: () => undefined } as never);
    const projection = projectionOf({ index: 10, quantity: 2, hasQuorum: true });

    projection.onApplicationBootstrap();
    for (let attempt = 0; attempt < 3; attempt++) {
      timers.mock.calls[attempt]![0]();
      while (timers.mock.calls.length === attempt + 1) await new Promise(setImmediate);
    }
    await rmdir(obstacle);
    await projection.onApplicationShutdown();

    expect(timers.mock.calls.map(([, delayMs]) => delayMs)).toEqual([1_000, 1_000, 1_000, 1_000]);
    expect(await rows()).toEqual([`tux,2,1.00${gaps}`]);
  });
});
