import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from '@jest/globals';
import { temporaryFolder } from '../../test/temporary-folder.js';
import { catalogsIn, requireCatalogs } from './catalog-count.js';

let folder: string;
beforeEach(() => void (folder = temporaryFolder()));

const store = (...names: readonly string[]): void => names.forEach((name) => mkdirSync(join(folder, name)));

describe('the number of catalog replicas of a store', () => {
  it.each([
    [undefined, []],
    [1, ['catalog', 'order-1']],
    [3, ['catalog', 'catalog-2', 'catalog-3']],
  ])('is detected by counting the catalog data folders (%s for the folders %j)', (count, folders) => {
    store(...folders);

    expect(catalogsIn(folder)).toBe(count);
  });

  it.each([2, 4])('cannot be %i, because an even number adds no fault tolerance', (count) => {
    expect(() => requireCatalogs(count, { dataDir: folder, engine: undefined })).toThrow(
      /a majority of \d is \d. Nothing was started/,
    );
  });

  it('cannot change after the store has been created', () => {
    store('catalog');

    expect(() => requireCatalogs(3, { dataDir: folder, engine: undefined })).toThrow(
      /created with one catalog, not 3[^]*--catalogs 1/,
    );
    expect(() => requireCatalogs(1, { dataDir: folder, engine: undefined })).not.toThrow();
  });

  it('is not restricted if an external server stores the replicated log', () => {
    store('catalog');

    expect(() => requireCatalogs(2, { dataDir: folder, engine: 'etcd://127.0.0.1:2379' })).not.toThrow();
  });
});
