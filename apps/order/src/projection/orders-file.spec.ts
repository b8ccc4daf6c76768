import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { CsvCopy } from '@toystore/cluster';
import { OrdersFile } from './orders-file.js';

const ordersCsvHeader = 'number,name,quantity\n';

const rows = ['0,tux,1\n', '1,fox,2\n', '2,lego,3\n'];
const whole = ordersCsvHeader + rows.join('');

let folder: string;
let path: string;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'orders-file-'));
  path = join(folder, 'var', 'orders.csv');
});

afterEach(() => rm(folder, { recursive: true }));

async function writeAll(texts: readonly string[]): Promise<string> {
  const file = await OrdersFile.from(await new CsvCopy(path).open());
  for (const text of texts) await file.verifyOrAppend(text);
  await file.close();
  return readFile(path, 'utf8');
}

describe('OrdersFile', () => {
  it('creates the file and its folder', async () => {
    expect(await writeAll([ordersCsvHeader, ...rows])).toBe(whole);
  });

  it('appends only the missing rows when an existing file is reopened', async () => {
    await writeAll([ordersCsvHeader, ...rows.slice(0, 1)]);

    expect(await writeAll([ordersCsvHeader, ...rows])).toBe(whole);
  });

  it('completes a row that was written partly', async () => {
    await writeAll([ordersCsvHeader]);
    await writeFile(path, `${ordersCsvHeader}${rows[0]}1,f`);

    expect(await writeAll([ordersCsvHeader, ...rows])).toBe(whole);
  });
});
