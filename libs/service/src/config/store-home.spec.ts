import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve, sep } from 'node:path';
import { pathToFileURL } from 'node:url';

import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';

import { storeHome } from './store-home.js';

describe('storeHome (the base folder for default paths)', () => {
  let folder: string;
  const checkout = pathToFileURL('/srv/checkout/');
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'store-home-'));
  });
  afterEach(() => rmSync(folder, { recursive: true, force: true }));

  it('returns the repository checkout when the working directory has no store data', () => {
    expect(storeHome(checkout, folder)).toBe(resolve('/srv/checkout') + sep);
  });

  it('returns the working directory if it contains store data (a data/var folder)', () => {
    mkdirSync(join(folder, 'data', 'var'), { recursive: true });

    expect(storeHome(checkout, folder)).toBe(folder);
  });

  it('returns the working directory if it contains store data (a data/toys.csv file)', () => {
    mkdirSync(join(folder, 'data'));
    writeFileSync(join(folder, 'data', 'toys.csv'), '');

    expect(storeHome(checkout, folder)).toBe(folder);
  });
});
