import { describe, expect, it } from '@jest/globals';
import { productFields } from '@toystore/contracts';
import type { ProductFigures } from '@toystore/domain/catalog';
import { parseToys } from '@toystore/toy-list';
import { catalogCsv } from './catalog-csv.js';

const header = ['\ufeffname,quantity,price', ...productFields()].join();
const figures = `,3,2.50${','.repeat(productFields().length)}`;
const names = ['Teddybär', 'bat; ball', '007', '=1+1', "'67 Mustang"];
const csv = await catalogCsv(names.map((name) => ({ name, current: 3, priceCents: 250 }) as ProductFigures));

describe('a toy list exported by catalogCsv', () => {
  it('has a byte-order mark, and protects names that a spreadsheet would split, convert or calculate', () => {
    expect(csv).toBe(
      `${header}\nTeddybär${figures}\n"bat; ball"${figures}\n"\t007"${figures}\n'=1+1${figures}\n'67 Mustang${figures}\n`,
    );
  });

  it.each([
    ['as it was written', csv],
    ['after being saved without the optional quotes', csv.replaceAll('"', '')],
  ])('is parsed back to the same toy names when the file is read %s', (_, text) => {
    expect(parseToys(Buffer.from(text))).toMatchObject({ kind: 'valid', toys: names.map((name) => ({ name })) });
  });

  it('is parsed back to the same names, quantities and prices, and has no cell that starts a formula', async () => {
    const names = ['=1+1', "'=1+1", '@x', '-5', '"big" bear', 'Lego® car (red), 3+', "'tux'", 'a;b', '007'];

    const copy = await catalogCsv(names.map((name) => ({ name, current: 1000, priceCents: 123456 }) as ProductFigures));

    const toys = names.map((name) => ({ name, quantity: 1000, priceCents: 123456 }));
    expect(parseToys(copy)).toMatchObject({ kind: 'valid', toys });
    expect(copy).not.toMatch(/^[=@+-]/m);
  });

  it('lets the event loop run while a long list is formatted, and has every toy once', async () => {
    const toys = Array.from({ length: 1_201 }, (_, offset) => ({ name: `b;${offset}`, current: 3, priceCents: 250 }));
    let hasLoopRun = false;
    setImmediate(() => (hasLoopRun = true));

    const long = await catalogCsv(toys as ProductFigures[]);

    expect(hasLoopRun).toBe(true);
    expect(long).toBe(`${header}\n${toys.map(({ name }) => `"${name}"${figures}\n`).join('')}`);
  });
});
