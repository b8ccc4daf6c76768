import { describe, expect, it } from '@jest/globals';
import { followOffers, messageOf, readingOf, suggestionsFor, toysOf } from '../testing/read-list.js';

const csv = (rows: string): string => `${rows.replaceAll(' / ', '\n')}\n`;

describe('the options that a rejected list offers', () => {
  it.each([
    ['unknown headers', 'Article,Our price,Units / Top,2.50,3'],
    ['a repeated column', 'name,quantity,price,price / Top,3,2.50,4'],
    ['an empty name column', 'name,quantity,price,title / ,3,2.50,Top'],
    ['only drafts', 'name,quantity,price,status,published / Top,3,2.50,draft,0 / Drum,1,5,archived,0'],
    ['an invalid row before its duplicate', 'name,quantity,price / Top,3,ask / Top,3,2.50'],
    ['an unclosed quote', 'name,quantity,price /  / "Bär,1,5 / "Top",3,2.50'],
    ['a malformed parent', 'title,option1 value,qty,price / Top,,3,2.50 / Drum,S,1,5,99 / ,L,1,6'],
    ['an unrelated flag', 'name,quantity,price,Online only (0 = No) / Top,3,2.50,0 / Drum,1,ask,1'],
    ['two discounts', 'name,quantity,price,discount,rabatt / Top,3,5,50%,10%'],
  ])('lead to the usable row of a list with %s', (_what, rows) => {
    expect(suggestionsFor(csv(rows))).not.toEqual([]);
    expect(followOffers(csv(rows)).toys).toEqual(['Top 3 250']);
  });

  it.each([
    ['Name,Quantity,Cost,Brand / Top,3,2.50,A', '"Cost" ("2.50")', 'price=Cost'],
    ['name,quantity,price,cost / Top,3,,2.50', '"cost" ("2.50")', 'price=cost'],
    ['Lelu,Hinta,Kpl / Top,2.50,3', '"Hinta" ("2.50"), "Kpl" ("3")', 'name=Lelu price=Hinta quantity=Kpl'],
    ['name,price,Kpl / Top,2.50,3', '"Kpl" ("3")', 'quantity=Kpl'],
    ['name,price,stock,Kpl / Top,2.50,,3', '"Kpl" ("3"', 'quantity=Kpl'],
  ])('are none for %s, whose unused columns are shown and can be named', (rows, shown, columns) => {
    expect(suggestionsFor(csv(rows))).toEqual([]);
    expect(messageOf(csv(rows))).toContain(shown);
    expect(toysOf(csv(rows), columns.replace(/\S+/g, '--column $&'))).toEqual(['Top 3 250']);
  });

  it.each(['Image Position', 'Image ID', 'Weight'])(
    'do not turn the rows of one toy into several by their %s',
    (name) => {
      expect(followOffers(csv(`name,quantity,price,${name} / Top,3,2.50,1 / Top,3,2.50,2`)).toys).toEqual([
        'Top 3 250',
      ]);
    },
  );

  const row =
    (cells: string) =>
    (lines: string[]): string[] => [...lines, cells];
  const header =
    (from: string, to: string) =>
    (lines: string[]): string[] =>
      lines.map((line) => line.replace(from, to));
  const column =
    (name: string, first: string, other: string) =>
    (lines: string[]): string[] =>
      lines.map((line, at) => `${line},${[name, first][at] ?? other}`);
  const faults = [
    ...['B,Drum,2,6', 'C,Car,1,3.456789', 'E,Elk,1,ask', 'F,Fox,,1', 'G,Gnu,1,2,99', 'H,"Hen,1,1'].map(row),
    ...['I,chèvre,1,1', `J,${'Jeep '.repeat(20)},1,1`, ',Total,4,'].map(row),
    header('price', 'Our price'),
    header('quantity', 'Units'),
    header('name', 'Article'),
    column('Status', 'active', "it's $new"),
    column('Trade price', '1.50', '9'),
    column('Fragile', 'no', 'yes'),
  ];

  it.each([...faults.entries()])(
    'lead to an import if fault %d is combined with any other, or all later ones',
    (at, fault) => {
      const later = faults.slice(at + 1);
      for (const others of [later, ...later.map((other) => [other])]) {
        const lines = others.reduce(
          (list, add) => add(list),
          fault(['sku,name,quantity,price', 'T,Top,3,2.50', 'D,Drum,1,5']),
        );
        const list = Buffer.from(lines.join('\n'), 'latin1');

        expect(followOffers(list, '--encoding windows-1252').toys[0]).toMatch(/^Top (\(T\) )?3 250$/);
        expect(followOffers(list, '--encoding windows-1252', -1).toys).not.toEqual([]);
      }
    },
  );

  it('tell two products with one title apart by their handle, or skip the second', () => {
    const list = csv(
      'Handle,Title,Option1 Value,Qty,Price / ball,Ball,S,4,5 / ball,,L,1,6 / ball,,,, / ball-1,Ball,S,9,7',
    );

    expect(suggestionsFor(list).map((options) => toysOf(list, options))).toEqual([
      ['Ball (S) 4 500', 'Ball (L) 1 600', 'Ball (S, ball-1) 9 700'],
      ['Ball (S) 4 500', 'Ball (L) 1 600'],
    ]);
  });

  it.each([
    ['306.471074', 30647],
    ['1.0050', 101],
    ['9.99999', 1000],
    ['4.9E-03', 0],
  ])('round the price %s, and report it', (price, cents) => {
    const list = csv(`name,quantity,price / Top,3,${price}`);

    expect(suggestionsFor(list, '--skip-invalid')).toEqual(['--round-prices']);
    expect(followOffers(list).toys).toEqual([`Top 3 ${cents}`]);
    expect(readingOf(list, '--round-prices').adjustedCount).toBe(1);
  });

  it.each([
    ['Name,Quantity,Cost / Top,3,2.50', 'Top 3 250'],
    ['name,quantity,price,cost / Top,3,2.50,1', 'Top 3 250'],
    ['name,quantity,price,shelf / Top,3,9.9E-01,2E-3', 'Top 3 99'],
    ['name|quantity|price / Doll 12"|3|2', 'Doll 12" 3 200'],
  ])('are not needed for %s', (rows, toy) => {
    expect(toysOf(csv(rows))).toEqual([toy]);
  });
});
