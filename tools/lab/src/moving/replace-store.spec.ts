import { describe, expect, it, jest } from '@jest/globals';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { nodeFileOps } from '@quorumkit/leader/internal';
import { temporaryFolder } from '../../test/temporary-folder.js';
import type { ImportReport } from '../cli/moving-commands.js';
import { LabError } from '../lab-error.js';
import { replaceStore } from './replace-store.js';

const oldStore = { 'order-1/orders.csv': 'n\n0,a\n', 'order-2/orders.csv': 'n\n0,a\n1,b\n', 'store-name': 'old' };

function write(folder: string, files: Readonly<Record<string, string>>): string {
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), content);
  }
  return folder;
}

function importInto(folder: string): Promise<ImportReport> {
  return Promise.resolve({
    dataDir: write(folder, { 'order-1/new': '', 'cluster-secret': 'new' }),
    orders: 2,
    products: 1,
  });
}

const listing = (folder: string): string[] => readdirSync(folder, { recursive: true, encoding: 'utf8' }).sort();

describe('replacing the store on one machine', () => {
  it('archives the old store, counts its longest CSV copy, and leaves other files alone', async () => {
    const dataDir = write(temporaryFolder(), { ...oldStore, 'cluster-secret': 'old', backup: '' });

    const { replaced } = await replaceStore(dataDir, importInto);

    const archive = replaced?.folder ?? '';
    expect(replaced).toMatchObject({ orders: 2, wasOnServer: true });
    expect(readdirSync(archive).sort()).toEqual(['order-1', 'order-2', 'store-name', 'store-retired']);
    expect(readdirSync(dataDir).sort()).toEqual(['backup', 'cluster-secret', 'order-1', basename(archive)]);
    expect(readFileSync(join(dataDir, 'cluster-secret'), 'utf8')).toBe('old');
  });

  it('rejects an export that declares too few orders before it imports anything', async () => {
    const neverImport = (): never => {
      throw new Error('The import has started.');
    };

    await expect(replaceStore(write(temporaryFolder(), oldStore), neverImport, 1)).rejects.toThrow('lacks 1 order');
  });

  it('removes the traces of an interrupted import, and creates no empty archive', async () => {
    const dataDir = write(temporaryFolder(), { 'import-unfinished': '', [`.replace-${process.pid}/order-2/a`]: '' });

    await replaceStore(dataDir, importInto);

    expect(readdirSync(dataDir)).toEqual(['order-1']);
  });

  it.each<[string, Record<string, string>, () => unknown, RegExp]>([
    ['the import fails', {}, () => Promise.reject(new LabError('start-failed', 'No.')), /was not replaced/],
    ['the moves fail', {}, () => jest.spyOn(nodeFileOps, 'syncFolder').mockRejectedValueOnce(new Error('EIO')), /EIO/],
    ['a replica has later orders', { 'order-3/orders.csv': 'n\n2,c\n' }, () => undefined, /order-3.orders\.csv$/],
    ['the folder is that of one of several machines', { 'order/a': '' }, () => undefined, /add --env/],
  ])('changes nothing if %s', async (_, files, afterImport, message) => {
    const dataDir = write(temporaryFolder(), { ...oldStore, ...files });
    const before = listing(dataDir);

    await expect(replaceStore(dataDir, (folder) => importInto(folder).finally(afterImport))).rejects.toThrow(message);

    expect(listing(dataDir)).toEqual(before);
  });
});
