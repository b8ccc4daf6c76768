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
