import { describe, expect, it } from '@jest/globals';
import { messageOf, toysOf } from '../testing/read-list.js';

describe.each(['Image', 'Video'])('a row of the type %s', (type) => {
  const list = (...rows: readonly string[]): string =>
    ['Item,ID,Name,SKU,Current Stock,Price,Channels', ...rows].join('\n');

  it('is no suspected parent, although a column has its id', () => {
    const rows = list('Product,111,Kite,K1,4,12,1', `${type},1,,,,,`, 'Product,112,Drum,D1,3,9,1');

    expect(toysOf(rows)).toEqual(['Kite 4 1200', 'Drum 3 900']);
  });

  it.each([1, 111])('with the id %d does not hide a product that may be a parent', (id) => {
    const rows = list('Product,111,Kite,K1,0,12,', `${type},${id},,,,,`, 'Product,112,Red,D1,3,9,111');

    expect(messageOf(rows)).toContain('line 2: "Kite" looks like the parent of line 4');
  });
});

it('an image row without a type is no suspected parent, although a column has its handle', () => {
  const list = 'Handle,Title,Qty,Price,Tags,Image Src\nkite,Red Kite,4,12,kite,a.jpg\nkite,,,,,b.jpg';

  expect(toysOf(list)).toEqual(['Red Kite 4 1200']);
});
