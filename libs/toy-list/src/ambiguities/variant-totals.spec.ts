import { describe, expect, it } from '@jest/globals';
import { messageOf, suggestionsFor, toysOf } from '../testing/read-list.js';

const csv = (rows: string): string => `${rows.replaceAll(' / ', '\n')}\n`;
const shop = (rows: string): string => csv(`Offer,Label,Model,Left,Gross / ${rows}`);
const explicit =
  '--column name=Label --column quantity=Left --column price=Gross --column option=Model --ignore-others';
const unitsOf = (list: string, options: string): number =>
  toysOf(list, options).reduce((sum, toy) => sum + Number(toy.split(' ').at(-2)), 0);

describe('a row whose stock is the total of the other rows with its title', () => {
  describe.each(['Wood=oak;ash', 'oak/ash', 'All', 'Standard', 'Default Title', '2 models'])('option %s', (value) => {
    const [parent, oak, ash] = [`7,Sled,${value},11,30`, '7,Sled,oak,5,30', '7,SLED.,ash,6,35'];

    it.each([
      ['first', [parent, oak, ash], /line 2: "Sled" has a stock of 11, .* lines 3, 4 /],
      ['in the middle', [oak, parent, ash], /line 3: "Sled" .* lines 2, 4 /],
      ['last', [oak, ash, parent], /line 4: "Sled" .* lines 2, 3 /],
      ['apart from them', [oak, '8,Top,,0,2', parent, '9,Drum,,0,2', ash], /line 4: "Sled" .* lines 2, 6 /],
    ])('stops the import if it is %s, and can be skipped or confirmed', (_where, rows, message) => {
      const list = shop(rows.join(' / '));

      expect(messageOf(list, explicit)).toMatch(message);
      expect(suggestionsFor(list, explicit).map((each) => unitsOf(list, `${explicit} ${each}`))).toEqual([11, 22]);
    });
  });

  it.each([
    ['only one variant has stock', '7,Sled,oak|ash|elm,5,3 / 7,Sled,oak,5,3 / 7,Sled,ash,0,3', '', 'lines 3, 4'],
    ['there is only one variant', '7,Sled,all,5,3 / 7,Sled,oak,5,3', '', 'line 3'],
    ['a variant is oversold', '7,Sled,mix,4,3 / 7,Sled,oak,5,3 / 7,Sled,ash,-1,3', '', 'lines 3, 4'],
    ['a variant is skipped', '7,Sled,mix,9,3 / 7,Sled,oak,5,3 / 7,Sled,ash,4,3', '--skip Model=ash', 'lines 3, 4'],
    ['a duplicate is skipped', '7,Sled,S,9,3 / 7,Sled,S,5,3 / 7,Sled,L,4,3', '--skip-invalid', 'lines 3, 4'],
    ['two offers share the title', '7,Sled,mix,9,3 / 7,Sled,a,5,3 / 7,Sled,b,4,3 / 8,Sled,c,1,3', '', 'lines 3, 4'],
  ])('stops the import if %s', (_what, rows, options, lines) => {
    expect(messageOf(shop(rows), `${explicit} ${options}`)).toMatch(new RegExp(`line 2: "Sled" .* total of ${lines} `));
  });

  it('stops the import without any --column option', () => {
    const list = csv('title,option1 value,qty,price / Sled,mix,11,3 / Sled,oak,5,3 / Sled,ash,6,3');

    expect(suggestionsFor(list)).toEqual(['--skip "option1 value=mix"', '--only "qty=*"']);
  });

  it('stops the import if it is the subtotal of one colour', () => {
    const rows = 'Sled,red,any,9,3 / Sled,red,S,4,3 / Sled,red,L,5,3 / Sled,blue,S,1,3';

    expect(messageOf(csv(`title,option1 value,option2 value,qty,price / ${rows}`))).toMatch(/line 2: .* lines 3, 4 /);
  });

  it('is left out without a question if its option is empty', () => {
    expect(unitsOf(shop('7,Sled,oak,5,3 / 7,Sled,,11,3 / 7,Sled,ash,6,4'), explicit)).toBe(11);
  });

  it('is skipped by its SKU if another toy has its option, and otherwise has to be deleted', () => {
    const list = csv('name,option1 value,qty,price,sku / Sled,mix,9,3,S / Sled,a,5,3,A / Sled,b,4,3,B / Top,mix,1,3,T');

    expect(suggestionsFor(list)).toEqual(['--skip "sku=S"', '--only "qty=*"']);
    expect(suggestionsFor(list.replace(',T', ',S'))).toEqual(['--only "qty=*"']);
    expect(messageOf(list)).toContain('delete the row');
  });

  it('must not be deleted if the variants inherit its title, and becomes their parent without its option', () => {
    const list = csv('handle,title,option1 value,qty,price / s,Sled,all,9,3 / s,,oak,5, / s,,ash,4,');

    expect(messageOf(list)).toContain('clear its options');
    expect(toysOf(list.replace('all', ''))).toEqual(['Sled (oak) 5 300', 'Sled (ash) 4 300']);
    expect(toysOf(list, suggestionsFor(list)[0])).toEqual(['Sled (oak) 5 300', 'Sled (ash) 4 300']);
  });

  it('is found among as many variants of one title as a list may have', () => {
    const variants = Array.from({ length: 9_999 }, (_, offset) => `7,Sled,no. ${offset},1,3`);

    expect(messageOf(shop([...variants, '7,Sled,mix,9999,3'].join(' / ')), explicit)).toContain('line 10001: "Sled"');
  });
});

describe('variants whose stock adds up by chance', () => {
  it.each([
    ['common sizes', shop('7,Sled,Size=XL,9,3 / 7,Sled,Size=S,5,3 / 7,Sled,Size=M,4,3'), explicit],
    ['two equal stocks', shop('7,Sled,oak,9,3 / 7,Sled,ash,9,3 / 7,Sled,elm,0,3'), explicit],
    ['a parent of their own', shop('7,Sled,,18,3 / 7,Sled,oak,9,3 / 7,Sled,ash,5,3 / 7,Sled,elm,4,3'), explicit],
    ['the layout of Shopify', csv('handle,title,option1 value,qty,price / s,Sled,a,9,3 / s,,b,5,3 / s,,c,4,3'), ''],
  ])('are imported without a question if they have %s', (_what, list, options) => {
    expect(unitsOf(list, options)).toBe(18);
  });
});
