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

describe('a row without a count whose name starts the names of other rows', () => {
  const list = (header: string, ids: string, stock = ''): string => {
    const rows = [`Train,${stock},2`, 'Train track,4,3', 'Train bridge,6,4'];
    return [header, ...ids.split(' ').map((id, offset) => `${id},${rows[offset]}`)].join('\n');
  };

  it.each([
    ['handle', list('Handle,Name,Stock,Price', 'train train-track train-bridge')],
    ['type', list('Type,Name,Stock,Regular price', 'simple simple simple')],
    ['type among other types', list('Item,Name,Stock,Price', 'Product Product Product') + '\nImage,,,'],
  ])('is a toy if its %s says so', (_, rows) => {
    expect(toysOf(rows, '--default-quantity 7')).toEqual(['Train 7 200', 'Train track 4 300', 'Train bridge 6 400']);
  });

  it('is a toy of a shop system, even if its stock happens to be their total', () => {
    expect(toysOf(list('Type,Published,Name,Stock,Regular price', 'simple,1 simple,1 simple,1', '10'))).toContain(
      'Train 10 200',
    );
  });

  it('is a toy of a shop system, even if a column that the shop has added refers to it', () => {
    const rows = 'Type,SKU,Name,Published,Stock,Regular price,Fits\nsimple,T1,Train,1,,2,\nsimple,B,Bridge,1,6,4,T1';

    expect(toysOf(rows, '--default-quantity 7')).toEqual(['Train 7 200', 'Bridge 6 400']);
  });

  it.each([
    ['has only a SKU', list('SKU,Name,Stock,Price', 'a b c')],
    ['has a category as its type', list('Type,Name,Stock,Price', 'wood wood wood')],
    ['has a category that starts like a type', list('Type,Name,Stock,Price', 'simple-toys simple-toys simple-toys')],
    ['is a product above rows of an unknown type', list('Item Type,Name,Stock,Price', 'Product SKU SKU')],
    ['lacks their colour in a hand-made list', list('Handle,Colour,Name,Stock,Price', 'a, b,red c,blue')],
    ['has their total stock in a hand-made list', list('Handle,Name,Stock,Price', 'a b c', '10')],
  ])('remains a suspected parent if it %s', (_, rows) => {
    expect(messageOf(rows, '--default-quantity 7')).toContain('line 2: "Train" looks like the parent');
  });
});
