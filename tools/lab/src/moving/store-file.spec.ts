import { execFileSync } from 'node:child_process';
import { lstatSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from '@jest/globals';
import { temporaryFolder } from '../../test/temporary-folder.js';
import { type MovedGroup, readStoreFile, writeStoreFile } from './store-file.js';

let folder: string;
let file: string;
beforeEach(() => {
  folder = temporaryFolder();
  file = join(folder, 'shop.toystore');
});

const head = {
  format: 'toystore-export',
  version: 1,
  exportedAt: '2026-12-21T00:00:00Z',
  orders: 2,
  hash: 'ab',
} as const;

async function* states(...failing: readonly Error[]): AsyncGenerator<readonly [MovedGroup, Uint8Array]> {
  yield ['orders', Buffer.from('{"format":1}\ntwo orders')];
  for (const error of failing) throw error;
  yield ['catalog', new Uint8Array()];
}

describe("the file to which lab export writes a toy store's data", () => {
  it.each([
    [{ currency: 'EUR' }, 'EUR'],
    [{ currency: 'not a code' }, undefined],
    [{}, undefined],
  ])(
    'keeps only a valid currency code: written with %j, it is read back with the currency %s',
    async (more, currency) => {
      await writeStoreFile(file, { ...head, ...more }, states());

      expect((await readStoreFile(file)).settings.currency).toBe(currency);
    },
  );

  it('is read back with the content that was written', async () => {
    await writeStoreFile(file, head, states());

    const { orders, hash, states: found } = await readStoreFile(file);

    expect({ orders, hash }).toEqual({ orders: 2, hash: 'ab' });
    expect(Buffer.from(found.orders).toString()).toBe('{"format":1}\ntwo orders');
    expect(found.catalog).toHaveLength(0);
  });

  it('is not created, and an existing file is preserved, when writing fails', async () => {
    await writeStoreFile(file, head, states());
    const before = readFileSync(file);

    await expect(writeStoreFile(file, head, states(new Error('ordered meanwhile')))).rejects.toThrow(
      'ordered meanwhile',
    );

    expect(readdirSync(folder)).toEqual(['shop.toystore']);
    expect(readFileSync(file)).toEqual(before);
  });

  it('is written through a symbolic link, dangling or not [needs a POSIX shell]', async () => {
    symlinkSync('target', file);

    for (const orders of [2, 3]) {
      await writeStoreFile(file, { ...head, orders }, states());

      expect(await readStoreFile(join(folder, 'target'))).toMatchObject({ orders });
    }
  });

  it('is written to and read from a named pipe [needs a POSIX shell]', async () => {
    execFileSync('mkfifo', [file]);
    const large = Buffer.alloc(300_000, 'x');

    const [read] = await Promise.all([
      readStoreFile(file),
      writeStoreFile(file, head, [
        ['orders', large],
        ['catalog', large],
      ]),
    ]);

    expect([large.equals(read.states.catalog), lstatSync(file).isFIFO()]).toEqual([true, true]);
  });

  it('is intact after concurrent writes', async () => {
    await Promise.all([1, 22, 333].map((orders) => writeStoreFile(file, { ...head, orders }, states())));

    expect([1, 22, 333]).toContain((await readStoreFile(file)).orders);
  });

  it('is not replaced by an export that cannot be read back', async () => {
    await writeStoreFile(file, head, states());

    await expect(writeStoreFile(file, head, [])).rejects.toThrow('a part of it is missing');

    expect(await readStoreFile(file)).toMatchObject({ orders: 2 });
  });

  it('is read although npm run has printed its banner first', async () => {
    await writeStoreFile(file, head, states());
    writeFileSync(file, `\n> lab\n> node main.js export -\n\n${readFileSync(file, 'utf8')}`);

    expect(await readStoreFile(file)).toMatchObject({ orders: 2 });
  });

  it('is rejected if it is truncated at any position', async () => {
    await writeStoreFile(file, head, states());
    const whole = readFileSync(file);

    for (let length = 0; length < whole.length; length++) {
      writeFileSync(file, whole.subarray(0, length));
      await expect(readStoreFile(file)).rejects.toThrow(/cannot be imported: .* Nothing was changed\./);
    }
  });

  it.each([
    ['a changed byte', (text: string) => text.replace('two', 'ten'), /checksum does not match/],
    [
      'a later format version',
      (text: string) => text.replace('"version":1', '"version":2'),
      /has version 2.*reads version 1/,
    ],
    ['converted line endings', (text: string) => text.replaceAll('\n', '\r\n'), /line endings were converted/],
    ['a second export appended', (text: string) => text + text, /several exports/],
    ['the content of a CSV toy list', () => 'name,quantity,price\ntux,1,9.99\n', /not written by lab export/],
  ])('is rejected with a reason when the file has %s', async (_, change, reason) => {
    await writeStoreFile(file, head, states());
    writeFileSync(file, change(readFileSync(file, 'utf8')));

    await expect(readStoreFile(file)).rejects.toThrow(reason);
  });

  it('is named in the error if it does not exist', async () => {
    await expect(readStoreFile(file)).rejects.toMatchObject({
      code: 'invalid-command',
      message: expect.stringContaining(file),
    });
  });
});
