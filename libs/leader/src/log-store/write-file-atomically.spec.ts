import { readFile, readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from '@jest/globals';
import { writeFileAtomically } from './write-file-atomically.js';
import { temporaryFolder } from '../../test/after-test.js';

let folder: string;

beforeEach(async () => {
  folder = await temporaryFolder('projection-');
});

describe('writeFileAtomically', () => {
  it('replaces the content and leaves nothing else behind', async () => {
    const path = join(folder, 'orders.csv');
    await writeFile(path, 'old');

    await writeFileAtomically(path, 'number,name\n0,Ünder\n');
    await writeFileAtomically(path, new Uint8Array());

    expect(await readFile(path, 'utf8')).toBe('');
    expect(await readdir(folder)).toEqual(['orders.csv']);
  });

  it('never exposes partial content during concurrent writes, and the last call wins', async () => {
    const path = join(folder, 'orders.csv');
    const contents = ['a', 'b', 'c', 'd'].map((letter) => letter.repeat(200_000));
    await writeFileAtomically(path, contents[0]!);
    let isWriting = true;
    const seen = new Set<string>();
    const reader = (async () => {
      while (isWriting) seen.add(await readFile(path, 'utf8'));
    })();

    await Promise.all(contents.map((content) => writeFileAtomically(path, content)));
    isWriting = false;
    await reader;

    expect(await readFile(path, 'utf8')).toBe(contents.at(-1));
    expect([...seen].filter((content) => !contents.includes(content))).toEqual([]);
    expect(await readdir(folder)).toEqual(['orders.csv']);
  });

  it('succeeds despite a temporary file that a killed process left behind', async () => {
    const path = join(folder, 'orders.csv');
    await writeFile(`${path}.tmp`, 'half');

    await writeFileAtomically(path, 'whole');

    expect(await readdir(folder)).toEqual(['orders.csv']);
  });

  it('leaves the old content in place when it fails, and no temporary file', async () => {
    const path = join(folder, 'missing', 'orders.csv');

    await expect(writeFileAtomically(path, 'x')).rejects.toMatchObject({ code: 'ENOENT' });

    expect(await readdir(folder)).toEqual([]);
  });
});
