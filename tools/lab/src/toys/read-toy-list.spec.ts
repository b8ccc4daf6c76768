import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { describe, expect, it } from '@jest/globals';
import { toyListBytesMax } from '@toystore/contracts';
import { temporaryFolder } from '../../test/temporary-folder.js';
import { typedFile } from '../cli/typed-path.js';
import { readToyList } from './read-toy-list.js';

const input = (chunks: Iterable<Buffer>) => () => Readable.from(chunks);

describe('readToyList', () => {
  it.each(['utf8', 'utf16le', 'latin1'] as const)('leaves the bytes of standard input undecoded: %s', async (name) => {
    const list = Buffer.from('name,price\nBär,1\n', name);

    expect(await readToyList('-', input([...list].map((byte) => Buffer.of(byte))))).toEqual(list);
  });

  it('has the same size limit for standard input and a file', async () => {
    const file = join(temporaryFolder(), 'toys.csv');
    const read = (size: number) => {
      writeFileSync(file, Buffer.alloc(size));
      const lists = [readToyList(file), readToyList('-', input([Buffer.alloc(size)]))];
      return Promise.all(lists.map((list) => list.then(({ length }) => length, String)));
    };
    const rejected = expect.stringContaining(`at most ${toyListBytesMax}. Nothing was changed.`);

    expect(await read(toyListBytesMax)).toEqual([toyListBytesMax, toyListBytesMax]);
    expect(await read(toyListBytesMax + 1)).toEqual([rejected, rejected]);
  });

  it('stops reading an endless input', async () => {
    function* endless() {
      for (;;) yield Buffer.alloc(65_536);
    }

    await expect(readToyList('-', input(endless()))).rejects.toMatchObject({ exitCode: 2 });
  });

  it('rejects an empty input', async () => {
    await expect(readToyList('-', input([]))).rejects.toThrow('Standard input is empty.');
  });

  it('takes ./- for a file', async () => {
    await expect(readToyList(typedFile('./-'), input([Buffer.from('list')]))).rejects.toThrow(/ENOENT.*[\\/]-'/);
  });
});
