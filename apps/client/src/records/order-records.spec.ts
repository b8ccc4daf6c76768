import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { FileOrderRecords } from './file-order-records.js';
import { MemoryOrderRecords, type OrderRecords } from './order-records.js';

let folder: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'client-records-'));
});

afterEach(() => {
  rmSync(folder, { recursive: true, force: true });
});

const store = 'http://127.0.0.1:8080';
const openFiles = (at = store): Promise<FileOrderRecords> =>
  FileOrderRecords.open({ folder, client: 'client-1', store: at });
const csv = (): string => readFileSync(join(folder, 'client-1.csv'), 'utf8');
const first = { key: 'k1', name: 'tux', quantity: 3 };
const second = { key: 'k2', name: 'lego', quantity: 1 };

describe.each<[string, () => Promise<OrderRecords>]>([
  ['files', openFiles],
  ['memory', () => Promise.resolve(new MemoryOrderRecords())],
])('the client’s order records, stored in %s', (_, open) => {
  it('list an order as pending until it is acknowledged or abandoned', async () => {
    const records = await open();
    await records.intend(first);
    await records.intend(second);
    expect(records.pending()).toEqual([first, second]);

    await records.acknowledge({ ...first, number: 7 });
    await records.giveUp('k2');

    expect(records.pending()).toEqual([]);
    expect(records.acknowledged()).toEqual([{ ...first, number: 7 }]);
    await records.close();
  });
});

describe('FileOrderRecords', () => {
  it('appends an order to the CSV as soon as it is acknowledged', async () => {
    const records = await openFiles();
    await records.intend(first);

    await records.acknowledge({ ...first, number: 7, cost: 77.9 });

    expect(csv()).toBe('\ufeffnumber,name,quantity,key,cost\n7,tux,3,k1,77.90\n');
    await records.close();
  });

  it.each([
    ['Lego® car (red), 3+', '"Lego® car (red), 3+"'],
    ['"big" bear', '"""big"" bear"'],
    ['=1+1', "'=1+1"],
  ])('writes the product name %j so that a spreadsheet shows it as text', async (name, cell) => {
    const records = await openFiles();
    await records.acknowledge({ ...first, name, number: 7 });
    await records.close();

    const again = await openFiles();

    expect(csv()).toBe(`\ufeffnumber,name,quantity,key,cost\n7,${cell},3,k1,\n`);
    expect(again.acknowledged()).toEqual([{ ...first, name, number: 7 }]);
    await again.close();
  });

  it('recovers the pending and the acknowledged orders after a crash', async () => {
    const crashed = await openFiles();
    await crashed.intend(first);
    await crashed.acknowledge({ ...first, number: 7 });
    await crashed.intend(second);
    await crashed.close();

    const records = await openFiles();

    expect(records.pending()).toEqual([second]);
    expect(records.acknowledged()).toEqual([{ ...first, number: 7 }]);
    await records.close();
  });

  it('treats an order in the CSV of acknowledged orders as acknowledged, even if a crash left it in the journal of pending orders', async () => {
    const crashed = await openFiles();
    await crashed.intend(first);
    await crashed.close();
    appendFileSync(join(folder, 'client-1.csv'), '7,tux,3,k1\n');

    const records = await openFiles();

    expect(records.pending()).toEqual([]);
    expect(records.acknowledged()).toHaveLength(1);
    await records.close();
  });

  it('writes exactly one byte-order mark to the CSV file, and quotes names that contain a semicolon in both existing and new rows', async () => {
    writeFileSync(join(folder, 'client-1.csv'), 'number,name,quantity,key,cost\n0,Bär; groß,1,k0,2.50\n');
    const upgraded = await openFiles();
    await upgraded.acknowledge({ ...first, name: 'a;b', number: 1 });
    await upgraded.close();

    const records = await openFiles();

    expect(csv()).toBe('\ufeffnumber,name,quantity,key,cost\n0,"Bär; groß",1,k0,2.50\n1,"a;b",3,k1,\n');
    expect(records.acknowledged().map(({ name }) => name)).toEqual(['Bär; groß', 'a;b']);
    await records.close();
  });

  it('adds the cost column to the file of an earlier release, and keeps its orders', async () => {
    writeFileSync(join(folder, 'client-1.csv'), 'number,name,quantity,key\n0,"car, red",1,k0\n');
    const upgraded = await openFiles();
    await upgraded.acknowledge({ ...first, number: 1, cost: 0 });
    await upgraded.close();

    const records = await openFiles();

    expect(csv()).toBe('\ufeffnumber,name,quantity,key,cost\n0,"car, red",1,k0,\n1,tux,3,k1,0.00\n');
    expect(records.acknowledged()).toStrictEqual([
      { number: 0, name: 'car, red', quantity: 1, key: 'k0' },
      { ...first, number: 1, cost: 0 },
    ]);
    await records.close();
  });

  it('truncates lines that a crash left incomplete', async () => {
    writeFileSync(join(folder, 'client-1.csv'), 'number,name,quantity,key\n0,tux,1,k0\n1,le');
    writeFileSync(
      join(folder, 'client-1.journal'),
      `${JSON.stringify({ kind: 'intended', store, ...first })}\n{"kind":"int`,
    );

    const records = await openFiles();
    await records.acknowledge({ ...first, number: 1 });

    expect(records.pending()).toEqual([]);
    expect(csv()).toBe('\ufeffnumber,name,quantity,key,cost\n0,tux,1,k0,\n1,tux,3,k1,\n');
    await records.close();
  });

  const intended = JSON.stringify({ kind: 'intended', store, ...first });

  it.each([
    ['7,tux,3,k1,2.50', intended, [1, 0], /^$/],
    ['7,tux,3,k1,', '', [1, 0], /^$/],
    ['', intended, [0, 1], /^$/],
    ['7,tux,3,k', intended, [0, 1], /csv, line 2 is incomplete/],
    ['7,tux,3,k1,2.', intended, [0, 1], /csv, line 2 is incomplete/],
    ['7,tux\n', '', [0, 0], /csv, line 2 is not an order/],
    ['', 'oops\n{"kind', [0, 0], /line 2 is incomplete.*line 1 is not a journal entry/],
    ['', intended.replace('8080', '9000'), [0, 0], /line 1 is an unresolved order at/],
  ])('reads or warns of every line of the rows %j and the journal %j', async (rows, journal, counts, warning) => {
    writeFileSync(join(folder, 'client-1.csv'), `\ufeffnumber,name,quantity,key,cost\n${rows}`);
    writeFileSync(join(folder, 'client-1.journal'), journal);
    const warnings: string[] = [];

    const records = await FileOrderRecords.open({
      folder,
      client: 'client-1',
      store,
      onWarning: (text) => warnings.push(text),
    });
    await records.close();

    expect([records.acknowledged().length, records.pending().length]).toEqual(counts);
    expect(warnings.join()).toMatch(warning);
    expect(csv()).toMatch(/\n$/);
  });

  it('ignores pending orders that were recorded for another store URL', async () => {
    const other = await openFiles('http://127.0.0.1:9000');
    await other.intend(first);
    await other.close();

    const records = await openFiles();

    expect(records.pending()).toEqual([]);
    await records.close();
  });
});
