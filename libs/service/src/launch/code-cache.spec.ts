import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Script } from 'node:vm';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';

import { readCodeCache, writeCodeCache } from './code-cache.js';

describe('a bundle’s code cache', () => {
  const code = '6 * 7';
  let folder: string;
  const file = (): string => join(folder, 'program.cache');

  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'code-cache-'));
    writeCodeCache(file(), new Script(code));
  });
  afterEach(() => rmSync(folder, { recursive: true }));

  it('is used by the version of Node.js that wrote it', () => {
    expect(new Script(code, { cachedData: readCodeCache(file()) }).cachedDataRejected).toBe(false);
  });

  it.each([
    ['another release', 'v26.0.0-rc.1'],
    ['a version that extends the writer’s', `${process.version}0`],
    ['a version that is a prefix of the writer’s', process.version.slice(0, -1)],
  ])('is not used by %s', (_, version) => {
    expect(readCodeCache(file(), version)).toBeUndefined();
  });

  it.each([
    ['is missing', () => rmSync(file())],
    ['is empty', () => writeFileSync(file(), '')],
    ['names no version', () => writeFileSync(file(), new Script(code).createCachedData())],
  ])('is not used if its file %s', (_, change) => {
    change();

    expect(readCodeCache(file())).toBeUndefined();
  });
});
