import { describe, expect, it } from '@jest/globals';
import { toyListReadingLines } from '@toystore/contracts';
import { messageOf, readingOf, toysOf } from '../testing/read-list.js';
import { optionsInSetting } from '../table/list-options.js';

describe('the toy list import with options', () => {
  const sheet = 'Spis\nTowar;Sklep A;Sklep B;Kwota;W ofercie\nBąk;1;2;2,00 zł;tak\nBęben;4;;5,00 zł;nie\n';

  it('lists the columns of a file with unknown headers, and imports the file once they are named', () => {
    const options = '--column name=towar --column "quantity=Sklep *" --column price=#4 --only "W ofercie=TAK"';

    expect(messageOf(sheet)).toContain('Unused columns: "Towar" ("Bąk", "Bęben")');
    expect(toysOf(sheet, options)).toEqual(['Bąk 3 200']);
    expect(toyListReadingLines(readingOf(sheet, options))).toEqual([
      'Columns used: "Towar" as name, "Sklep A" as quantity, "Sklep B" as quantity, "Kwota" as price, "W ofercie" as filter.',
      'Columns ignored: none.',
      'Rows skipped: 2',
      '  line 1, "Spis": it is above the header',
      '  line 4, "Bęben": "W ofercie" is "nie" (--only)',
      'Currency of the prices: PLN.',
    ]);
  });

  it.each([
    ['kırık', 'KIRIK'],
    ['KIRIK', 'kırık'],
    ['indirimli', 'İNDİRİMLİ'],
    ['ÇIKIŞ', 'çıkış'],
  ])('matches %s in an option with the header or value %s', (given, written) => {
    const list = `name,quantity,price,${written}\nTop,3,2,a\nDrum,1,5,${written}\n`;

    expect(toysOf(list, `--skip ${given}=${given}`)).toEqual(['Top 3 200']);
    expect(toysOf(list, `--only ${given}=${given.slice(0, 4)}*`)).toEqual(['Drum 1 500']);
    expect(toysOf(list, `--column option=${given}`)[0]).toBe('Top (a) 3 200');
  });

  it.each([
    ['バス', 'パス'],
    ['かき', 'かぎ'],
    ['ป่า', 'ป้า'],
    ['มด', 'มีด'],
  ])('does not match the word %s with %s', (given, other) => {
    const list = `name,quantity,price,note\nTop,3,2,${other}\nDrum,1,5,${given}\n`;

    expect(toysOf(list, `--skip note=${given}`)).toEqual(['Top 3 200']);
  });

  it('uses the value of --default-quantity as the stock if the list has no quantity column', () => {
    expect(toysOf('name,price\nTop,2\n', '--default-quantity 4')).toEqual(['Top 4 200']);
  });

  it('imports rows whose status is "draft" when --ignore status makes it disregard that column', () => {
    expect(toysOf('name,quantity,price,status\nTop,3,2,draft\n', '--ignore status')).toEqual(['Top 3 200']);
  });

  it('tells apart toys with the same name by appending a variant, such as the colour, from the column named by --column option=…', () => {
    const list = 'Nom,Couleur,Stock,Prix\nToupie,bleu,3,2\nToupie,vert,1,2\n';

    expect(messageOf(list)).toContain('--column "option=Couleur"');
    expect(toysOf(list, '--column option=Couleur')).toEqual(['Toupie (bleu) 3 200', 'Toupie (vert) 1 200']);
  });

  it('shortens long names with --long-names shorten, and keeps them distinct in any order of rows', () => {
    const long = 'Spinning top '.repeat(6);
    const rows = [`${long}A,oak,1,1`, `${long}B,oak,2,1`, `${long}A,ash,3,1`, `${'👩‍🚀'.repeat(30)},,4,1`];
    const read = (lines: readonly string[], action: string): readonly string[] =>
      toysOf(['Title,Option1 Value,Quantity,Price', ...lines, 'Drum,,5,1'].join('\n'), `--long-names ${action}`);

    const toys = read(rows, 'shorten');

    expect(toys[0]).toMatch(/^Spinning top .*… \(oak\) #\w{8} 1 100$/);
    expect(toys.slice(2, 4)).toEqual([`${'Spinning top '.repeat(4).trim()}… (ash) 3 100`, `${'👩‍🚀'.repeat(21)}… 4 100`]);
    expect(read(rows.toReversed(), 'shorten').toSorted()).toEqual(toys.toSorted());
    expect(read(rows, 'skip')).toEqual(['Drum 5 100']);
  });

  it('skips invalid rows with --skip-invalid, and reports the line on which each starts', () => {
    const list = 'name,quantity,price,description\nTop,3,ask,"two\nlines"\nDrum,1,5,\nTotal,4,5,\n';

    expect(toysOf(list, '--skip-invalid')).toEqual(['Drum 1 500']);
    expect(readingOf(list, '--skip-invalid').skipped.map(({ line }) => line)).toEqual([2, 5]);
  });

  it('uses --decimal-mark to interpret an ambiguous number such as 1.000', () => {
    expect(toysOf('name;quantity;price\nTop;1.000;2\n', '--decimal-mark comma')).toEqual(['Top 1000 200']);
  });

  it.each([
    ['--ignore Colour', '--ignore "Colour": it must be the name of one of the columns "name", "quantity", "price"'],
    ['--column price=Net', 'no column "Net"'],
    ['--column cost=price', 'it must be ROLE=COLUMN'],
    ['--column price=#2 --column price=#3', 'it must be given only once'],
    ['--only name', 'it must be COLUMN=VALUE'],
    ['--only name=Drum', 'every row is skipped'],
    ['--long-names cut', 'it must be reject, shorten or skip'],
  ])('rejects the invalid options %s', (options, message) => {
    expect(messageOf('name,quantity,price\nTop,3,2\n', options)).toContain(message);
  });

  it.each(['--ignor x', '--ignore Sale price', '--ignore "Sale'])(
    'rejects the malformed TOYS_CSV_OPTIONS value %s',
    (setting) => {
      expect(() => optionsInSetting(setting)).toThrow(/^TOYS_CSV_OPTIONS/);
    },
  );
});

describe('the report of a toy list import', () => {
  it.each([
    ['name;quantity;price\nTop;3;2 €\nDrum;1;EUR 5\n', { currency: 'EUR' }],
    ['name;quantity;Preis in CHF\nTop;3;2\n', { currency: 'CHF' }],
    ['name;quantity;price;Currency\nTop;3;$2;CAD\n', { currency: 'CAD' }],
    ['商品名;在庫数;価格\nこま;3;1,200円\n', { currency: 'JPY' }],
    ['name;quantity;price\nTop;3;$2\n', { currencySign: '$' }],
    ['name;quantity;price\nTop;3;2\n', {}],
  ])('states the currency, if any, that is detected in the CSV text %j', (list, expected) => {
    const { currency, currencySign } = readingOf(list);

    expect({ currency, currencySign }).toEqual(expected);
  });

  it('limits the number of skipped rows that it lists, but still shows a rare skip reason among frequent ones', () => {
    const list = `name,quantity,price,status\nTop,3,2,active\n${'A,1,1,draft\n'.repeat(500)}B,1,1,archived\n${'A,1,1,draft\n'.repeat(700)}`;

    const reading = readingOf(list);

    expect([reading.skipped.length, reading.skippedCount]).toEqual([1000, 1201]);
    expect(toyListReadingLines(reading).slice(22)).toEqual([
      '  line 503, "B": "status" is "archived"',
      '  … and 1181 more',
    ]);
  });
});
