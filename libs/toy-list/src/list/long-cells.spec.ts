import { createHash } from 'node:crypto';
import { describe, expect, it } from '@jest/globals';
import { toysOf } from '../testing/read-list.js';
import { parseToys } from './toys-csv.js';

const plainRow = { name: 'tux', quantity: '1', price: '2' };
const shopRow = {
  Handle: 'tux',
  Title: 'Tux',
  'Option1 Value': 'S',
  Stock: '1',
  Price: '2',
  Status: 'active',
  Other: '',
};

function cpuTimeToParse(row: Record<string, string>): number {
  const list = `${Object.keys(row).join()}\n${Object.values(row).join()}\n`;
  const start = process.cpuUsage();
  parseToys(list);
  const { user, system } = process.cpuUsage(start);
  return user + system;
}

describe('a toy list with a very long cell', () => {
  it.each([
    ['zeros', '00'],
    ['combining marks that normalization reorders', '\u0301\u0323'],
    ['letters that normalize to such marks', '\uff9e\u0334'],
  ])('is read about as fast with one long run of %s as with many short runs', (_, pair) => {
    const timeInEachColumn = (text: string) =>
      [plainRow, shopRow]
        .flatMap((row) => Object.keys(row).map((column) => cpuTimeToParse({ ...row, [column]: `1.${text}1` })))
        .reduce((sum, time) => sum + time);

    const shortRuns = timeInEachColumn(`${pair.repeat(40)}1`.repeat(150));
    const longRun = timeInEachColumn(pair.repeat(6_000));

    expect(longRun / shortRuns).toBeLessThan(5);
  });

  const words = (count: number): string => Array.from({ length: count }, (_, number) => `w${number}`).join(' ');
  const values = (count: number): string => words(count).replace(/ ?w/g, '|Value=w');
  const variants = (count: number): string => words(count).replace(/ ?(w\d+)/g, 'h,,$1,1,2\n');

  it.each<[string, (count: number) => string]>([
    ['a title that repeats many options', (count) => `h,${words(count)},${values(count)},1,2\n`],
    ['a title that many variants inherit', (count) => `h,${words(4 * count)},S,1,2\n${variants(count)}`],
    [
      'an option that nearly matches its title',
      (count) => `h,${'a '.repeat(40 * count)},${'a '.repeat(10 * count)}b${' a'.repeat(10 * count)},1,2\n`,
    ],
  ])(
    'is read about as fast as 16 lists of a sixteenth of its size, with %s',
    (_, rowsFor) => {
      const cpuTime = (count: number, repeats: number): number => {
        const list = `Handle,Title,Option1 Value,Stock,Price\n${rowsFor(count)}`;
        const start = process.cpuUsage();
        for (let repeat = 0; repeat < repeats; repeat++)
          expect(parseToys(list, { options: { 'long-names': ['shorten'] } }).kind).toBe('valid');
        const { user, system } = process.cpuUsage(start);
        return user + system;
      };

      const small = cpuTime(200, 16);

      expect(cpuTime(3200, 1) / small).toBeLessThan(4);
    },
    60_000,
  );

  it('tags shortened names with the digest of their whole text', () => {
    const titles = ['a', 'b'].map((end) => `${words(500)} ${end}`);
    const list = `Title,Option1 Value,Stock,Price\n${titles.map((title) => `${title},S,1,2\n`).join('')}`;
    const tagOf = (title: string): string => createHash('sha256').update(`${title} (S)`).digest('hex').slice(0, 8);

    expect(parseToys(list, { options: { 'long-names': ['shorten'] } })).toMatchObject({
      toys: titles.map((title) => ({ name: expect.stringContaining(`… (S) #${tagOf(title)}`) })),
    });
  });

  it('ignores any number of zeros at the end of a quantity, but not a digit after them', () => {
    const list = (quantity: string) => `name,quantity,price\ntux,${quantity},2.50\n`;
    const quantity = `10.${'0'.repeat(10_000)}`;

    expect(toysOf(list(quantity))).toEqual(['tux 10 250']);
    expect(() => toysOf(list(`${quantity}1`))).toThrow(/must be a whole number/);
  });

  it('normalizes the longest run of combining marks that fits in a name', () => {
    const name = `a${'\u0301\u0323'.repeat(32)}`;

    expect(toysOf(`name,quantity,price\n${name},1,2\n`)).toEqual([`${name.normalize('NFC')} 1 200`]);
  });
});
