import { describe, expect, it } from '@jest/globals';
import { followOffers, messageOf, readingOf, suggestionsFor, toysOf } from '../testing/read-list.js';

const csv = (rows: string): string => `${rows.replaceAll(' / ', '\n')}\n`;

/**
 * Imports the CSV text, and recursively retries with each option that an error suggests. Returns every distinct
 * outcome: the imported toys, or the first line of an error without suggestions.
 */
function outcomesOf(list: string, options = ''): readonly string[] {
  const message = messageOf(list, options);
  if (message === '') return [toysOf(list, options).join(', ')];
  const suggestions = suggestionsFor(list, options);
  if (suggestions.length === 0) return [message.trim().split('\n')[0] ?? ''];
  return [...new Set(suggestions.flatMap((suggestion) => outcomesOf(list, `${options} ${suggestion}`)))];
}

describe('a CSV row for a parent product with variant rows, when no type column marks it as the parent', () => {
  it.each([
    ['is the only row with a name', 'id,name,price,qty,colour / 1,Kite,2,9, / 1,,2,4,red / 1,,,5,blue'],
    ['has the same name as its variants', 'sku,name,price,qty,colour / K,Kite,2,9, / A,Kite,2,4,red / B,Kite,2,5,blue'],
    ['lacks option values', 'name,price,qty,optionValues / Kite,2,9, / ,2,4,red / ,2,5,blue'],
    ['has no stock', 'name,price,qty,colour / Kite,2,, / Kite,2,4,red / Kite,2,5,blue'],
    ['has a stock of 0', 'name,price,qty,colour / Kite,2,0,- / Kite,2,4,red / Kite,2,5,blue'],
    ['lists all options', 'name,price,qty,colour / Kite,2,9,red|blue / Kite,2,4,red / Kite,2,5,blue'],
    ['comes last', 'Name,Preis,Menge,Farbe / Kite,2,4,red / Kite,2,5,blue / Kite,2,9,'],
    ['comes last and is the only row with a name', 'id,name,price,qty,colour / 1,,,4,red / 1,,,5,blue / 1,Kite,2,9,'],
    ['shares a handle', 'handle,title,price,qty,option1 value / k,Kite,2,9, / k,,,4,red / k,,,5,blue / k,,,,'],
    [
      'shares a handle and its name is a prefix of the variant names',
      'handle,title,price,qty / k,Kite,2,0 / k,Kite (red),,4 / k,Kite (blue),,5',
    ],
    [
      'is referenced by its id',
      'id,parent_id,name,price,qty / 2,1,Kite (red),,4 / 3,1.0,Kite (blue),,5 / 1,0,Kite,2,9',
    ],
    ['is referenced by its SKU', 'sku,Parent SKU,name,price,qty,colour / K,K,Kite,2,, / A,K,,,4,red / B,k,,,5,blue'],
    ['is referenced by its name', 'name,variant of,price,qty / Kite,,2,9 / Kite (red),Kite,2,4 / Kite (blue),Kite,2,5'],
    ['has a parent itself', 'id,parent,name,price,qty,colour / a,,Kite,2,9, / b,a,,,9, / c,b,,,4,red / d,b,,,5,blue'],
  ])(
    'is left out and its variants are imported, even after retrying with any CLI option that an import error suggests: the row %s',
    (_how, rows) => {
      expect(outcomesOf(csv(rows))).toEqual(['Kite (red) 4 200, Kite (blue) 5 200']);
    },
  );

  it('is not imported as a toy if it is the subtotal of one colour over all sizes', () => {
    const list = csv('name,price,qty,colour,size / Kite,2,9,, / Kite,2,9,red, / Kite,2,4,red,S / Kite,2,5,red,L');

    expect(outcomesOf(list)).toEqual(['Kite (red, S) 4 200, Kite (red, L) 5 200']);
  });

  it.each([
    ['its id', 'id,parent id,enabled,qty,name,price / t,,1,3,Top,2 / k,,0,7,Kite,2 / r,k,1,4,Red,2'],
    [
      'a chain of parents',
      'id,parent,status,qty,name,price / t,,active,3,Top,2 / r,m,active,4,Red,2 / m,k,,,Mid, / k,,draft,,Kite,',
    ],
    ['its name', 'name,visible,qty,price,colour / Top,1,3,2, / Kite,0,9,2, / Kite,1,4,2,red / Kite,1,5,2,blue'],
    [
      'a parent column with a German header',
      'Nr,Vaterartikel,Aktiv,Menge,Name,Preis / T,,ja,3,Top,2 / K,,nein,0,Kite,2 / R,K,ja,4,Red,2',
    ],
    [
      'a parent SKU in a file with product types',
      'sku,type,parent sku,active,qty,name,price / T,simple,,1,3,Top,2 / R,simple,K,1,4,Red,2 / K,configurable,,0,,Kite,',
    ],
  ])('excludes its variants from the import if the row is marked as disabled (variants linked by %s)', (_how, rows) => {
    expect(outcomesOf(csv(rows))).toEqual(['Top 3 200']);
  });

  it.each([
    [
      'has a stock other than the sum of its variants',
      'name,price,qty,colour / Kite,2,8, / Kite,2,4,red / Kite,2,5,blue',
    ],
    [
      'is referenced but its stock is not the sum of its variants',
      'id,parent,name,price,qty / k,,Kite,2,8 / r,k,Red,2,4 / b,k,Blue,2,5',
    ],
    ['is related only by a name prefix', 'name,price,qty,brand / Kite,2,9,A / Kite red,2,4,A / Kite - blue,2,5,A'],
    [
      'is related only by a name prefix and has no stock',
      'name,price,quantity / Kite,2, / Kite red,2,4 / Kite blue,2,5',
    ],
    [
      'is related only by a name prefix and lacks a colour',
      'name,price,qty,colour / Kite,2,0, / Kite A,2,4,red / Kite B,2,5,blue',
    ],
    ['is the only row with a name but has a colour', 'name,price,qty,colour / Kite,2,9,all / ,2,4,red / ,2,5,blue'],
    ['names itself as the group', 'sku,group,name,price,qty / K,K,Kite,2,0 / R,K,Red,2,4 / B,K,Blue,2,5'],
    ['is related only by a SKU prefix', 'sku,name,price,qty / K,Kite,2,9 / K-1,Red,2,4 / K-2,Blue,2,5'],
    ['only shares an id', 'id,name,price,qty / 7,Kite,2,9 / 7,Red,2,4 / 7,Blue,2,5'],
    ['is referenced in an unknown column', 'id,ylätuote,name,price,qty / 7,,Kite,2,9 / 8,7,Red,2,4 / 9,7,Blue,2,5'],
  ])(
    'stops the import with an error that names the related lines when it is unclear whether it is a parent: the row %s',
    (_how, rows) => {
      const list = csv(rows);
      const option = suggestionsFor(list).find((each) => each.includes('option='));

      expect(messageOf(list, option)).toMatch(/^ {2}line 2: "Kite" .* lines 3, 4/);
      expect(followOffers(list).toys.map((toy) => toy.slice(-5))).toEqual(['4 200', '5 200']);
    },
  );

  it('stops the import as a suspected parent, even if --column option=sku distinguishes rows of the same name by their SKU', () => {
    const list = csv('sku,name,price,qty / K,Kite,2,9 / A,Kite,2,4 / B,Kite,2,5');

    expect(followOffers(list).toys).toEqual(['Kite (A) 4 200', 'Kite (B) 5 200']);
    expect(messageOf(list, '--column option=sku')).toContain('looks like the parent of lines 3, 4');
  });

  it('stops the import if the parent references form a cycle', () => {
    expect(messageOf(csv('id,parent,name,price,qty / a,b,Kite,2,1 / b,a,Top,2,1'))).toMatch(/line 2: .* cycle/);
  });

  it('is reported as skipped once --column identifies the column with the parent references', () => {
    const list = csv('id,ylätuote,name,price,qty / 7,,Kite,2,4 / 8,7,Red,2,4');

    expect(readingOf(list, '--column product=ylätuote').skipped).toEqual([
      { line: 2, name: 'Kite', reason: 'its variants are imported instead' },
    ]);
  });

  it.each(['--skip id=1', '--skip name=Kite', '--skip parent='])(
    'can be skipped with --skip while its variants are still imported (%s)',
    (options) => {
      expect(toysOf(csv('id,parent,name,price,qty / 1,,Kite,2,8 / 2,1,Red,2,4'), options)).toEqual(['Red 4 200']);
    },
  );
});

describe('CSV rows that only resemble a parent product and its variants', () => {
  it.each([
    ['variants with options', 'handle,title,price,qty,option1 value / k,Kite,2,9,red / k,,2,4,blue / k,,2,5,green', ''],
    [
      'equal names with options',
      'name,price,qty,colour / Kite,2,9,red / Kite,2,4,blue / Kite,2,5,green',
      '--column option=colour',
    ],
    ["the store's own export", 'name,quantity,price / Kite,9,2 / Kite red,4,2 / Kite blue,5,2', ''],
    [
      'similar names with --ignore-others',
      'name,qty,price,brand / Kite,9,2,A / Kite red,4,2,A / Kite blue,5,2,A',
      '--ignore-others',
    ],
    ['a category', 'id,parent category,name,qty,price / 1,2,Kite,9,2 / 2,2,Top,4,2 / 3,1,Drum,5,2', ''],
    ['an accessory', 'sku,fits,name,qty,price / K,,Kite,9,2 / S,K,String,4,2 / D,,Drum,5,2', ''],
    [
      'an ignored parent column',
      'id,parent,name,qty,price / k,,Kite,8,2 / r,k,Red,4,2 / b,k,Blue,5,2',
      '--ignore parent',
    ],
  ])('are all imported as toys: %s', (_what, rows, options) => {
    expect(toysOf(csv(rows), options)).toHaveLength(3);
  });
});
