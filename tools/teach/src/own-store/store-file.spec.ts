import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from '@jest/globals';
import { copyFolder } from './copy-folder.js';
import { readStoreFile } from './store-file.js';

const folder = realpathSync(mkdtempSync(join(tmpdir(), 'store-file-')));
const at = (path: string) => join(folder, path);
afterAll(() => rmSync(folder, { recursive: true }));

const valid = { url: 'http://localhost:9000/', items: ['Tux'], catalog: 'c', frontend: 'f', replicas: ['1', '2', '3'] };

function read(text: string) {
  writeFileSync(at('store.json'), text);
  return readStoreFile(at('store.json'));
}

describe('the file of own-store', () => {
  it('may begin with a byte order mark', () => {
    expect(read(`\ufeff${JSON.stringify(valid)}`)).toEqual({ ...valid, folder });
  });

  it.each([
    ['url', 'localhost:9000'],
    ['url', 'http://localhost:9000/api'],
    ['api', 'shares'],
    ['items', []],
    ['items', ['Tux', 'tux']],
    ['catalog', undefined],
    ['replicas', ['1', '2']],
  ])('is rejected if %s is %j', (name, value) => {
    expect(() => read(JSON.stringify({ ...valid, [name]: value }))).toThrow(`"${name}" must be`);
  });

  it.each(['', 'null', '{'])('is rejected if it contains %j', (text) => {
    expect(() => read(text)).toThrow('Nothing was run');
  });
});

describe("the copy of a store's folder", () => {
  it('has working links, none of which leads into the original', () => {
    for (const path of ['store', 'other/copy']) mkdirSync(at(path), { recursive: true });
    for (const path of ['store/data', 'store-library']) writeFileSync(at(path), 'original');
    const links = { absolute: at('store/data'), relative: 'data', outside: '../store-library' };
    for (const [name, target] of Object.entries(links)) symlinkSync(target, at(`store/${name}`));

    copyFolder(at('store'), at('other/copy'));
    writeFileSync(at('other/copy/absolute'), 'changed');

    const paths = ['store/data', 'other/copy/relative', 'other/copy/outside'];
    expect(paths.map((path) => readFileSync(at(path), 'utf8'))).toEqual(['original', 'changed', 'original']);
  });

  it('is not made inside that folder', () => {
    expect(() => copyFolder(tmpdir(), folder)).toThrow('it contains the temporary folder');
  });
});
