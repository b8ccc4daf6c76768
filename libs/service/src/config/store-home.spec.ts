import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve, sep } from 'node:path';
import { pathToFileURL } from 'node:url';

import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';

import { storeHome } from './store-home.js';

describe('storeHome', () => {
  let folder: string;
  const checkout = pathToFileURL('/srv/checkout/');
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'store-home-'));
  });
  afterEach(() => rmSync(folder, { recursive: true, force: true }));

  it('is the checkout, whatever the working directory', () => {
    expect(storeHome(checkout, folder)).toBe(resolve('/srv/checkout') + sep);
  });

  it('is the working directory if that contains a store’s data', () => {
    mkdirSync(join(folder, 'data', 'var'), { recursive: true });

    expect(storeHome(checkout, folder)).toBe(folder);
  });

  it('is the working directory if that contains a toy list at the default path', () => {
    mkdirSync(join(folder, 'data'));
    writeFileSync(join(folder, 'data', 'toys.csv'), '');

    expect(storeHome(checkout, folder)).toBe(folder);
  });
});
