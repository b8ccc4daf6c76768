import { describe, expect, it } from '@jest/globals';
import { messageOf, suggestionsFor, toysOf } from '../testing/read-list.js';

const listWith = (header: string, values: string): string => {
  const [first, second] = values.split('|');
  return `name;quantity;price;${header}\nTop;3;2;${first}\nDrum;1;5;${second}\n`;
};

describe('a CSV column that the toy import does not recognize', () => {
  it.each([
    ['Statut', 'en ligne|à revoir', 'a status'],
    ['Zichtbaar', 'nee|nee', 'a status'],
    ['公開状態', '1|2', 'a status'],
    ['Publish to eCom', 'Yes|No', 'a status'],
    ['Available for order (0 = No, 1 = Yes)', '1|0', 'a status'],
    ['Deleted at', '2024-05-01|2024-05-02', 'a status'],
    ['W ofercie', 'tak|nie', 'a status'],
    ['Myynnissä', 'x|', 'a status'],
    ['Remarks', 'fragile|discontinued', 'a status'],
    ['Prix promo', '1,50|', 'a second price'],
    ['Actieprijs incl. btw', '1|', 'a second price'],
    ['セール価格', '800円|', 'a second price'],
    ['Tarjous', '1,50|4,25', 'a second price'],
    ['Lager Erlangen', '3|1', 'a second stock count'],
    ['Stock Costa Mesa', '3 boxes|', 'a second stock count'],
    ['Utrecht', '14|n/a', 'a second stock count'],
    ['', '14|3', 'a second stock count'],
  ])(
    'stops the import if it looks like a status, a second price or a second stock count: header "%s", values %s',
    (header, values, likeness) => {
      const list = listWith(header, values);

      const message = messageOf(list);

      expect(message).toContain(`looks like ${likeness}`);
      expect(message).toContain(`"${values.split('|')[0]}"`);
      for (const options of ['--ignore #4', '--ignore-others'])
        expect(toysOf(list, options)).toEqual(['Top 3 200', 'Drum 1 500']);
    },
  );

  it.each([
    ['Product ID', '17|4'],
    ['SKU', '120|377'],
    ['Viivakoodi', '4006381333931|4006381333948'],
    ['Poids (kg)', '0,25|1,50'],
    ['Szerokość', '12|30'],
    ['Published at', '2024-05-01|2024-06-01'],
    ['Description', 'Spins for 2 minutes|Loud'],
    ['Colour', 'red|blue'],
    ['Cost price', '1.10|2.20'],
    ['Variant Compare At Price', '3.00|'],
    ['Low stock amount', '2|5'],
    ['Is featured?', '1|0'],
    ['Tax status', 'taxable|none'],
    ['Sale price', '0.00|'],
    ['Online price', '2|5'],
    ['Zichtbaar', 'ja|ja'],
  ])(
    'is ignored if it does not appear to change a toy\'s status, price or stock: header "%s", values %s',
    (header, values) => {
      expect(messageOf(listWith(header, values))).toBe('');
    },
  );

  it.each([
    ['Compare to price', '3|6', ['--ignore "Compare to price"']],
    ['List price', '2|6', ['--ignore "List price"']],
    ['Sale price', '1|', ['--column "sale-price=Sale price"']],
    ['Discount', '10%|', ['--column "discount=Discount"']],
    ['Statut', 'actif|brouillon', ['--only "Statut=actif"']],
    ['List price', '1|6', ['--ignore "List price"', '--column "price=List price"']],
    ['Sale price', '3|4', ['--ignore "Sale price"', '--column "price=Sale price"']],
    ['Purchase price', '1|2', ['--ignore "Purchase price"', '--column "price=Purchase price"']],
    ['Price with tax', '2.40|6', ['--ignore "Price with tax"', '--column "price=Price with tax"']],
    ['Discount', '1|2', ['--ignore "Discount"', '--column "discount=Discount"']],
    [
      'Reserved quantity',
      '2|1',
      ['--ignore "Reserved quantity"', '--column "quantity=quantity" --column "quantity=Reserved quantity"'],
    ],
    ['Not for sale', 'no|yes', ['--ignore "Not for sale"', '--only "Not for sale=no"', '--only "Not for sale=yes"']],
    ['Fragile', 'no|yes', ['--ignore "Fragile"', '--only "Fragile=no"', '--only "Fragile=yes"']],
    ['Status', 'active|seasonal', ['--only "Status=active"', '--only "Status=active" --only "Status=seasonal"']],
    ['Status', 'draft|draft', ['--only "Status=draft"']],
  ])(
    'causes an error that offers one option if the meaning of the column is certain, and alternatives otherwise: header %s, values %s',
    (header, values, suggestions) => {
      const list = listWith(header, values);

      expect(messageOf(list)).toMatch(/lines? \d/);
      expect(suggestionsFor(list)).toEqual(suggestions);
    },
  );

  it('does not stop the import if it has values only in rows that are skipped anyway, such as those of unpublished toys', () => {
    expect(toysOf('Name,Stock,Price,Sale price,Published\nTop,3,2,,1\nDrum,1,5,4,0\n')).toEqual(['Top 3 200']);
  });

  it('stops the import if it is a status column with an unknown value, until --skip or --only covers that value', () => {
    const list = 'name,quantity,price,status\nTop,3,2,active\nDrum,1,5,seasonal\nFlute,1,5,draft\n';

    expect(messageOf(list)).toMatch(/unknown meaning \("seasonal"\) on line 3: .*--skip "COLUMN=VALUE"/);
    expect(toysOf(list, '--skip status=seasonal')).toEqual(['Top 3 200']);
    expect(toysOf(list, '--only status=active --only status=seasonal')).toEqual(['Top 3 200', 'Drum 1 500']);
  });

  it.each([
    ['ritirato|', ['Drum 1 500', 'Top 3 200']],
    ['|ritirato', ['Top 3 200', 'Drum 1 500']],
    ['in vendita|non in vendita', ['Top 3 200', 'Drum 1 500']],
    ['bozza|in vendita', ['Drum 1 500']],
  ])('offers each of the status values %s separately, an empty one first, if none means "for sale"', (values, toys) => {
    const list = listWith('Status', values);

    expect(suggestionsFor(list).map((options) => toysOf(list, options).join())).toEqual(toys);
  });

  it('offers single values before --ignore for a status column with many unknown values', () => {
    const list = ['name,quantity,price,status', ...[...'abcdefghijklm'].map((id) => `${id},1,2,fase ${id}`)].join('\n');

    const counts = suggestionsFor(list).map((options) => toysOf(list, options).length);

    expect(counts).toEqual([...Array<number>(12).fill(1), 13]);
  });

  it.each([
    ['Visible (1 = yes)', '1|0', '--only "Visible (1 = yes)=1"'],
    ['Status `id` $HOME', 'yes|no', '--only "#4=yes"'],
    ["Statut de l'article", 'actif|brouillon', '--only "#4=actif"'],
  ])(
    'causes an error that suggests a working --only option, which is safe to paste into a shell even if the header has special characters: "%s"',
    (header, values, option) => {
      expect(messageOf(listWith(header, values))).toContain(option);
      expect(toysOf(listWith(header, values), option)).toEqual(['Top 3 200']);
    },
  );
});
