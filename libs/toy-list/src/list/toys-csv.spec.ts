import { readFileSync } from 'node:fs';
import { describe, expect, it } from '@jest/globals';
import { stringify } from 'csv-stringify/sync';
import { problemLines } from './problem-lines.js';
import { parseToys } from './toys-csv.js';

const problemsOf = (list: string | Uint8Array): readonly string[] => {
  const file = parseToys(list);
  return file.kind === 'invalid' ? file.problems.map(({ where, wanted }) => `${where} must be ${wanted}`) : [];
};
const toysOf = (list: string | Uint8Array, encoding?: string): readonly string[] => {
  const file = parseToys(list, { encoding });
  if (file.kind === 'invalid') throw new Error(JSON.stringify(file.problems));
  return file.toys.map(({ name, quantity, priceCents }) => `${name} ${quantity} ${priceCents}`);
};
const latin = (text: string): Uint8Array => Buffer.from(text, 'latin1');
const utf16be = (text: string): Uint8Array => Buffer.from(text, 'utf16le').swap16();

const clean = 'name,quantity,price\ntux,100,25.99\ntoy car,5,1000\n';
const cleanToys = ['tux 100 2599', 'toy car 5 100000'];

describe('parseToys', () => {
  it('reads names, quantities and prices in the order of the file', () => {
    const file = parseToys('name,quantity,price\ntux,100,25.99\nyo-yo,0,4\n');

    expect(file).toMatchObject({
      kind: 'valid',
      toys: [
        { name: 'tux', quantity: 100, priceCents: 2599 },
        { name: 'yo-yo', quantity: 0, priceCents: 400 },
      ],
    });
  });

  it.each<[string, string | Uint8Array]>([
    ['UTF-8 with a byte-order mark', `\ufeff${clean}`],
    ['little-endian UTF-16', Buffer.from(`\ufeff${clean}`, 'utf16le')],
    ['big-endian UTF-16', utf16be(`\ufeff${clean}`)],
    ['Windows line ends', clean.replaceAll('\n', '\r\n')],
    ['old Macintosh line ends', clean.replaceAll('\n', '\r')],
    ['mixed line ends', clean.replace('\n', '\r\n').replace('99\n', '99\r')],
    ['no final newline', clean.trimEnd()],
    ['semicolons and decimal commas', 'name;quantity;price\ntux;100;25,99\ntoy car;5;1000,00\n'],
    ['tabs', clean.replaceAll(',', '\t')],
    ['a line that names the separator', `sep=;\r\n${clean.replaceAll(',', ';')}`],
    ['another order of columns in another letter case', 'PRICE ,Name, Quantity\n25.99,tux,100\n1000,toy car,5\n'],
    ['further and empty columns', ',name,colour,quantity,price,\n,tux,black,100,25.99,\n,toy car,,5,1000,\n'],
    ['a title, and empty rows', `Our toys,,\n"May, June",,\n,,\n${clean.replace('99\n', '99\n,,\n\n')},,\n,,\n`],
    ['quotes and blanks', '"name" , "quantity","price"\n "tux",100 , "25.99"\ntoy\u00a0car\u00a0,5,1000\n'],
    ['currency signs', 'name,quantity,price\ntux,100,$25.99\ntoy car,5,"$1,000.00"\n'],
    ['currency codes and thousands', 'name;quantity;price\ntux;100;25,99 EUR\ntoy car;5;1.000,00 EUR\n'],
    ['Swiss amounts', "name;quantity;price\ntux;100;CHF 25.99\ntoy car;5;CHF 1'000.–\n"],
    ['no-break spaces between thousands', 'name;quantity;price\ntux;100;25,99 €\ntoy car;5;1\u202f000,00\u00a0€\n'],
    ['decimals and exponents', 'name,quantity,price\ntux,100.0,2.599E+01\ntoy car,5.000,1000.00\n'],
  ])('reads the same toys regardless of how the CSV file is formatted: %s', (_what, list) => {
    expect(toysOf(list)).toEqual(cleanToys);
  });

  it.each([
    ['25.99', '1.000', '1'],
    ['"25,99"', '1.000', '1000'],
    ['25.99', '"1,000"', '1000'],
    ['"25,99"', '"1,000"', '1'],
    ['25', '1.000.000', '1000000'],
  ])(
    "parses a quantity with the decimal mark that the file's prices use (price %s, quantity %s)",
    (price, quantity, read) => {
      expect(toysOf(`name,quantity,price\ntux,${quantity},${price}\n`)[0]).toMatch(new RegExp(`^tux ${read} `));
    },
  );

  it('rejects a number whose separator may be a decimal mark or a thousands separator', () => {
    expect(problemsOf('name,quantity,price\ntux,1.000,25\n')).toEqual([
      'line 2: quantity "1.000" must be written as 1 or 1000: nothing in the list tells which of them it is',
    ]);
  });

  it('stops at a list in a code page, says where the option goes, and reads the list with that option', () => {
    const list = latin('name,quantity,price\ntux,1,1\nN\xf5ia \x80,1,1\n');

    const stopped = parseToys(list);

    expect(stopped.kind === 'invalid' && problemLines(stopped, 'Add it to the command.').join('\n')).toMatch(
      /line 3 .*"CSV UTF-8".*--encoding[^]*Add it to the command/,
    );
    expect(toysOf(list, 'windows-1252')[1]).toBe('Nõia € 1 100');
    expect(toysOf(list, 'windows-1250')[1]).toBe('Nőia € 1 100');
  });

  it.each([
    ['by its name', 'Total,15,\n', '"Total,15,"'],
    ['by its name in German', 'Summe:,15,\n', '"Summe:,15,"'],
    ['by its sum where it has no name', ',105,\n', '",105,"'],
    ['by both sums', 'Everything,105,1025.99\n', '"Everything,105,1025.99"'],
  ])('rejects a row of totals, which it recognizes %s', (_how, row, shown) => {
    expect(problemsOf(clean + row)).toEqual([
      `line 4: ${shown} looks like the total of the list must be left out; if it is a toy, give it another name or move it up`,
    ]);
  });

  it('lists all problems in one result', () => {
    const problems = problemsOf(
      'name,quantity,price\ntux,100,25.99\na\u0000,-5,1.005\ntux,1.5,free\nfox,3\n\nowl,,\ncat,1.23E+05,1\ndog,1,€1\nrat,1,$1\n',
    );

    expect(problems.map((problem) => problem.replace(/ must .*/, ''))).toEqual([
      'line 3: name "a\\u0000"',
      'line 3: quantity "-5"',
      'line 3: price "1.005"',
      'line 4: name "tux"',
      'line 4: quantity "1.5"',
      'line 4: price "free"',
      'line 5: price ""',
      'line 7: "owl" without quantity and price',
      'line 8: quantity "1.23E+05"',
      'line 10: price "$1"',
    ]);
  });

  it('limits the number of problems that it lists', () => {
    const problems = problemsOf(`name,quantity,price\n${',1,1\n'.repeat(1000)}`);

    expect(problems).toHaveLength(26);
    expect(problems.at(-1)).toMatch(/^975 more/);
  });

  it('finds duplicate names that differ only in their Unicode normalization', () => {
    expect(problemsOf('name,quantity,price\ncaf\u00e9,1,1\ncafe\u0301,1,1\n')).toEqual([
      'line 3: name "cafe\u0301" must be different from that of line 2',
    ]);
  });

  it.each<[string, string | Uint8Array, RegExp]>([
    ['an empty file', '', /header "" must be name,quantity,price/],
    ['a missing header', 'tux,100,25.99\n', /header "tux,100,25.99" must be/],
    ['a column that is there twice', 'name,quantity,price,Price\ntux,1,1,2\n', /column price is there twice/],
    ['no product', 'name,quantity,price\n', /0 products must be/],
    ['an unclosed quote', 'name,quantity,price\n"tux,100,25.99\n', /quote/i],
    ['a decimal comma without quotes', 'name,quantity,price\ntux,100,25,99\n', /line 2: 4 cells under 3 columns/],
    ['a binary spreadsheet file', latin('PK\x03\x04\x14'), /a spreadsheet .* must be a CSV file/],
    ['too many toys', `name,quantity,price\n${'a,1,1\n'.repeat(10_001)}`, /more than 10000 products must be/],
  ])('rejects input that is not a valid toy list, and names the problem: %s', (_what, list, problem) => {
    expect(problemsOf(list).join('\n')).toMatch(problem);
  });

  it('reads names that contain separators, whichever separator the file uses', () => {
    const rows = [
      ['name', 'quantity', 'price'],
      ['a;b c, d', '1', '1.50'],
    ];

    for (const delimiter of [',', ';', '\t'])
      expect(toysOf(stringify(rows, { delimiter }))).toEqual(['a;b c, d 1 150']);
  });

  it('reads the bundled toy list, which has the ten standard toys and 100 of each', () => {
    const file = parseToys(readFileSync(new URL('../../../../data/toys.csv', import.meta.url)));

    const toys = file.kind === 'valid' ? file.toys : [];
    expect(toys.map((toy) => toy.name)).toEqual(
      expect.arrayContaining('tux whale fox elephant dolphin monopoly lego marbles frisbee bicycle'.split(' ')),
    );
    expect(new Set(toys.map((toy) => toy.quantity))).toEqual(new Set([100]));
  });
});
