import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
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

afterEach(() => rm(folder, { recursive: true }));

async function run({ index, quantity, hasQuorum }: { index: number; quantity: number; hasQuorum: boolean }) {
  const machine = new StockStateMachine();
  const health = { check: () => [{ ready: hasQuorum, hasQuorum }] } as unknown as LeaderHealthIndicator;
  const projection = new CatalogProjection(machine, health, { catalogCsvPath: join(folder, 'catalog.csv') });
  const products = [{ name: 'tux', quantity, priceCents: 100 }];
  machine.apply({ index, term: 1, time: 0, command: { kind: 'load', products } });
  await projection.onApplicationShutdown();
}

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
});
