import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { OrderLedger } from '@toystore/domain/order';
import { beginsWithOrders } from './first-rows.js';
import { columnsOf, csvHeader, csvRows } from './orders-csv.js';

interface Sale {
  readonly name: string;
  readonly note?: string;
  readonly costCents?: number;
  readonly recordedAt?: number;
}

const tux: Sale = { name: 'tux', costCents: 2599, recordedAt: Date.parse('2027-01-04T02:31:20Z') };
const header = '\ufeffnumber,name,quantity,note,cost,time_utc\n';
const tuxRow = `${header}0,tux,1,,25.99,2027-01-04 02:31\n`;

let path: string;

beforeEach(async () => {
  path = join(await mkdtemp(join(tmpdir(), 'first-rows-')), 'orders.csv');
});
afterEach(() => rm(join(path, '..'), { recursive: true }));

function ledgerOf(sales: readonly Sale[]): OrderLedger {
  const ledger = new OrderLedger();
  sales.forEach(({ recordedAt, ...content }, number) => {
    const sale = { key: `k${number}`, fingerprint: 'f', quantity: 1, outcome: 'sold', ...content } as const;
    const command = { kind: 'sales', first: number + 1, sales: [sale], ...(recordedAt && { recordedAt }) } as const;
    ledger.apply({ index: number + 1, time: 1_000, command });
  });
  return ledger;
}

function csvOf(sales: readonly Sale[]): string {
  const ledger = ledgerOf(sales);
  return csvHeader(columnsOf(ledger)) + csvRows(ledger.ordersFrom(0, Infinity), columnsOf(ledger));
}

async function begins(text: string, sales: readonly Sale[]): Promise<boolean> {
  await writeFile(path, text);
  return beginsWithOrders(path, ledgerOf(sales));
}

describe('beginsWithOrders', () => {
  it.each<[string, string, Sale]>([
    ['a later row', `${tuxRow}1,fox,1,,,\n`, tux],
    ['a later row that ends inside its note', `${tuxRow}1,fox,1,"Than`, tux],
    ['a damaged later row', `${tuxRow}1,f"\0\0\n2,fox,1,,,\n`, tux],
    ['the columns of the first release', 'number,name,quantity\n0,tux,1\n1,fox,1\n', tux],
    ['a column of a later release', 'number,name,quantity,note,gift,cost\n0,tux,1,,yes,25.99\n', tux],
    ['no cost and no time for the order', `${header}0,tux,1,,,\n`, tux],
    ['a cost and a time that the order lacks', tuxRow, { name: 'tux' }],
    ['the quoting of an earlier release', 'number,name,quantity,note\n0,a;b,1,=1\n', { name: 'a;b', note: '=1' }],
    ['the line breaks of Windows', tuxRow.replaceAll('\n', '\r\n'), tux],
  ])('accepts a file with %s', async (_, text, sale) => {
    expect(await begins(text, [sale])).toBe(true);
  });

  it.each(['a\n1,tux,1,\n2,"', 'a\r\nb\r', '=1+1', "'=1", ' a;b\t', 'Bär 🧸', 'half \ud83e'])(
    'recognizes the note %j',
    async (note) => {
      const sales = [{ ...tux, note }, tux];

      expect(await begins(csvOf([...sales, tux]), sales)).toBe(true);
    },
  );

  it.each([
    ['another number', tuxRow.replace('\n0', '\n1')],
    ['another name', tuxRow.replace('tux', 'fox')],
    ['another quantity', tuxRow.replace(',1,', ',2,')],
    ['another note', tuxRow.replace(',,', ',Thanks,')],
    ['another cost', tuxRow.replace('25.99', '25.98')],
    ['another time', tuxRow.replace('02:31', '02:32')],
    ['a damaged row', tuxRow.replace('tux', '"tux')],
    ['no header', `\0\0\0\n0,tux,1\n`],
    ['no rows', header],
  ])('rejects a file with %s', async (_, text) => {
    expect(await begins(text, [tux])).toBe(false);
  });

  it('rejects a missing file', async () => {
    expect(await beginsWithOrders(path, ledgerOf([tux]))).toBe(false);
  });

  it('compares every row of a long file', async () => {
    const sales = Array.from({ length: 12_000 }, () => tux);
    const text = csvOf([...sales, ...sales]);

    expect(await begins(text, sales)).toBe(true);
    for (const number of [0, 6_000, 11_999])
      expect(await begins(text.replace(`\n${number},tux`, `\n${number},fox`), sales)).toBe(false);
  });
});
