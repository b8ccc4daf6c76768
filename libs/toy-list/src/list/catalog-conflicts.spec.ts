import { describe, expect, it } from '@jest/globals';
import { optionsInSetting } from '../table/list-options.js';
import { problemLines } from './problem-lines.js';
import { parseToys } from './toys-csv.js';

/** Returns the toys as "name quantity cents", or the error. Every existing toy costs 12. */
function read(rows: string, names: readonly string[] = [], options = '', removedNames: readonly string[] = []): string {
  const [existing, removed] = [names, removedNames].map((each) => new Map(each.map((name) => [name, 1200])));
  const file = parseToys(rows.replaceAll(' / ', '\n'), { options: optionsInSetting(options), existing, removed });
  return file.kind === 'valid'
    ? file.toys.map((toy) => `${toy.name} ${toy.quantity} ${toy.priceCents}`).join('; ')
    : problemLines(file, '').join('\n');
}

describe('--column option', () => {
  const skus = 'SKU,Name,Stock,Price / A1,Bear,5,20 / A2,Kite,4,12 / A4,Bear,1,45';
  const colours = (header: string) => `SKU,Name,${header},Stock,Price / A1,Kite,red,4,12 / A2,Kite,blue,5,12`;

  it.each([
    [skus, 'Kite', ''],
    [skus, 'Kite', '--skip-invalid --ignore-others'],
    [colours('Option1 Value'), 'Kite (red)', ''],
    [colours('Colour'), 'Kite (red)', '--column option=Colour'],
  ])('is rejected if %s would add %s again %s', (rows, name, options) => {
    const message = read(rows, [name], `${options} --column option=SKU`);

    expect(message).toContain(`alongside "${name}"`);
    expect(message).toContain('"Kite (green)"');
  });

  it.each([
    ['a new toy is renamed', 'Kite (green),green,2,14', 'Kite (green) 2 1400'],
    ['the cell of an existing toy is emptied', 'Kite,,2,14', 'Kite 2 1400'],
  ])('stays in the command, and doubles no toy after %s', (_, edited, toy) => {
    const withRow = (row: string): string =>
      read(`Name,Colour,Stock,Price / ${row} / Drum,red,3,9`, ['Kite', 'Drum (red)'], '--column option=Colour');

    const message = withRow('Kite,green,2,14');

    expect(message).toMatch(/exactly the --column options .* adding none and dropping none[^]*new toy.*empty the/);
    expect(message).not.toContain('without');
    expect(withRow(edited)).toBe(`${toy}; Drum (red) 3 900`);
  });

  it('keeps the names of toys that the catalog has without their Wix choices', () => {
    const rows =
      'handle,fieldType,name,price,inventory,sku,productOptionChoices1 / b,PRODUCT,Kite,,,,red / b,VARIANT,,9,5,K1,red';

    expect(read(rows, ['Kite (K1)'], '--column option=sku')).toBe('Kite (K1) 5 900');
  });

  it('is offered only if it renames no toy', () => {
    expect([[], ['Kite']].map((names) => read(skus, names).includes('option=SKU'))).toEqual([true, false]);
  });

  it.each([
    ['a partial list', 'Kite,green,2,9', ['Kite (red)'], 'Kite (green) 2 900'],
    ['several variants', 'Kite,red,1,9 / Kite,blue,2,9', ['Kite'], 'Kite (red) 1 900; Kite (blue) 2 900'],
    ['a literal name', 'Kite (large),,2,9', ['Kite'], 'Kite (large) 2 900'],
    ['a repeated import', 'Kite,green,2,9', ['Kite', 'Kite (green)'], 'Kite (green) 2 900'],
  ])('accepts %s', (_, rows, names, toys) => {
    expect(read(`name,colour,quantity,price / ${rows}`, names, '--column option=colour')).toBe(toys);
  });
});

describe('a status that excludes a row', () => {
  const list = (rows: string): string => `name,quantity,price,status,shelf / Car,4,12,active,a / ${rows}`;
  const stoppedBy = (rows: string, names: readonly string[], options = ''): readonly string[] =>
    read(rows, names, options).match(/(?<=the store sells ").*(?=": .*toys remove)/g) ?? [];

  it.each([
    ['only --skip excludes it', 'Ball,4,12,active,b', '--skip shelf=b'],
    ['only --only excludes it', 'Ball,4,12,active,b', '--only shelf=a'],
    ['--only omits its unknown status', 'Ball,4,12,seasonal,b', '--only status=active'],
    [
      '--only accepts its status, and another column excludes it',
      'Ball,4,12,archived,b',
      '--only status=a* --only shelf=a',
    ],
    ['the store does not sell its toy', 'Kite,4,12,archived,b', ''],
    ['another row sells its toy', 'Car,9,10,archived,b', ''],
  ])('does not stop the import if %s', (_, row, options) => {
    expect(read(list(row), ['Ball', 'Car'], options)).toBe('Car 4 1200');
  });

  it.each([
    '',
    '--skip-invalid',
    '--ignore-others',
    '--skip status=archived',
    '--only shelf=a',
    '--only status=active',
  ])(
    'stops the import with the options "%s", names each existing toy once, and passes after their removal',
    (options) => {
      const rows = list('Ball,4,12,archived,b / Ball,,,archived,b / Kite,1,2,draft,b / Top,ask,,Hidden,b');

      expect(stoppedBy(rows, ['Ball', 'Car', 'Top'], options)).toEqual(['Ball', 'Top']);
      expect(read(rows, ['Car'], options)).toBe('Car 4 1200');
    },
  );

  const variants = 'Handle,Title,Option1 Value,Qty,Price,Status';
  const woo = 'ID,Type,Name,Published,Stock,Regular price,Parent,Attribute 1 value(s)';

  it.each([
    ['every row', 'name,quantity,price,status / Kite,1,2,archived', ['Kite']],
    ['a flag', 'name,quantity,price,Archived / Car,1,2, / Kite,1,2,yes', ['Kite']],
    ['a row next to an unknown status', list('Kite,1,2,archived,b / Top,1,2,seasonal,b'), ['Kite']],
    ['variants', `${variants} / k,Kite,red,1,2,archived / k,,blue,1,2, / k,,,,,`, ['Kite (red)', 'Kite (blue)']],
    ['one variant', `${variants} / k,Kite,red,1,2,active / k,,blue,1,2,draft`, ['Kite (blue)']],
    ['a parent', `${woo} / 1,variable,Kite,0,,,, / 2,variation,Kite,1,1,2,id:1,red`, ['Kite (red)', 'Kite']],
    ['an option in the title', `${variants} / c,Kid's Cape,M,1,2,active / c,,S,1,2,draft`, ["Kid's Cape (S)"]],
  ])('stops the import if it applies to %s', (_, rows, toys) => {
    expect(stoppedBy(rows, ['Kite', 'Kite (red)', 'Kite (blue)', "Kid's Cape (S)"])).toEqual(toys);
  });

  it('stops the import for a toy whose name an earlier import has shortened', () => {
    const row = (status: string): string => list(`${'Spinning top '.repeat(6)}A,1,12,${status},b`);
    const name = /; (.*) 1 1200/.exec(read(row('active'), [], '--long-names shorten'))?.[1] ?? '';

    expect(stoppedBy(row('archived'), [name])).toEqual([name]);
  });
});

describe('a column Cost that is implied as the price', () => {
  const notes = ['Item,Qty,Cost / Kite,20,4.50', 'Name,Cost,Quantity / Kite,4.50,20'];
  const originals = ['Name,Quantity,Cost / Kite,20,4.50', 'NAME;quantity; Cost; / Kite;20;4,50;'];

  it.each([...notes, ...originals])('changes a price only after confirmation in %s', (rows) => {
    expect(read(rows, ['Kite'])).toMatch(/12.00 to 4.50.*--column price=Cost[^]*toys set NAME --add N/);
    expect(read(rows, ['Kite'], '--column price=Cost')).toBe('Kite 20 450');
    expect(read(rows.replace(/4[.,]50/, '12'), ['Kite'])).toBe('Kite 20 1200');
  });

  it.each(notes)('prices a new toy only after confirmation in %s', (rows) => {
    for (const existing of [[], ['Bear']]) {
      expect(read(rows, existing)).toMatch(/"Kite" to 4.50.*--column price=Cost/);
      expect(read(rows, existing, '--column price=Cost')).toBe('Kite 20 450');
    }
  });

  it.each(originals)('prices a new toy in the original format %s', (rows) => {
    expect([read(rows, []), read(rows, ['Bear'])]).toEqual(['Kite 20 450', 'Kite 20 450']);
  });
});

describe('an option that the title repeats', () => {
  const capes = "Kid's Cape,S,,3,10 / Kid's Cape,M,,4,12";
  const puzzles = '24 or 48,24,,3,8 / 24 or 48,48,,4,11';

  it.each([
    ['distinguishes variants', capes, [], "Kid's Cape (S) 3 1000; Kid's Cape (M) 4 1200"],
    ['is omitted if the catalog has that name', capes, ["Kid's Cape"], "Kid's Cape 3 1000; Kid's Cape (M) 4 1200"],
    ['stays if two rows would have that name', puzzles, ['24 or 48'], '24 or 48 (24) 3 800; 24 or 48 (48) 4 1100'],
    ['stays in a partial list', "Kid's Cape,S,,3,10", ["Kid's Cape (S)"], "Kid's Cape (S) 3 1000"],
    ['is omitted from a lone row', 'Brown Bear,Brown,,3,10', [], 'Brown Bear 3 1000'],
    [
      'is omitted if all variants share it',
      'Red Car,Red,S,3,1 / Red Car,Red,L,4,2',
      [],
      'Red Car (S) 3 100; Red Car (L) 4 200',
    ],
    [
      'is treated separately from a second one',
      "Kid's Red Cape,Red,S,3,1",
      ["Kid's Red Cape (S)"],
      "Kid's Red Cape (S) 3 100",
    ],
  ])('%s', (_, rows, names, toys) => {
    expect(read(`Title,Option1 Value,Option2 Value,Qty,Price / ${rows}`, names)).toBe(toys);
  });
});

describe('a list that 0.6.0 accepted, with an option that its title repeats', () => {
  const sizes = (title: string, ...values: string[]) =>
    ['Name,Size,Stock,Price', ...values.map((value, at) => `${title},${value},${at + 1},12`)].join(' / ');

  it.each([
    ["Kid's Cape", ['S', 'S', 'M'], ["Kid's Cape", "Kid's Cape (M)"], "Kid's Cape 1 1200; Kid's Cape (M) 3 1200"],
    ['24 or 48', ['24', '48'], ['24 or 48'], '24 or 48 1 1200'],
    ['24 or 48', ['24', '48'], [], '24 or 48 (24) 1 1200; 24 or 48 (48) 2 1200'],
  ])('adds no toy again with --skip-invalid: %s in %j, if the catalog has %j', (title, values, names, toys) => {
    expect(read(sizes(title, ...values), names, '--column option=Size --skip-invalid')).toBe(toys);
  });

  it('omits the option if the name would be too long', () => {
    const title = 'Extra Large Stacking Rainbow of Beech Wood for Toddlers';

    expect(read(sizes(title, 'Extra Large', 'S'), [], '--column option=Size')).toBe(
      `${title} 1 1200; ${title} (S) 2 1200`,
    );
  });
});

describe.each(['', 'red'])('--long-names shorten, for similar names with the option %j', (option) => {
  const long = 'Hand-painted stacking rainbow of solid beech wood for toddlers from two years';
  const [a, b, c] = [`${long} A`, `${long} B`, `${long} C`];
  const list = (titles: readonly string[], names: readonly string[]): string =>
    read(
      ['Title,Option1 Value,Qty,Price', ...titles.map((title) => `${title},${option},1,12`)].join(' / '),
      names,
      '--long-names shorten',
    );
  const namesOf = (titles: readonly string[], names: readonly string[] = []): readonly string[] =>
    list(titles, names).replaceAll(' 1 1200', '').split('; ');
  const [untagged = ''] = namesOf([a]);
  const [tagA = '', tagB = '', tagC = ''] = namesOf([a, b, c]);

  it('tags only the names of a first import that would become equal', () => {
    expect([untagged, tagA, tagB].map((name) => / #[\da-f]{8}$/.test(name))).toEqual([false, true, true]);
  });

  it.each([
    ['a repeated lone row', [a], [untagged], [untagged]],
    ['repeated similar rows', [b, a], [tagA, tagB], [tagB, tagA]],
    ['a lone row among unrelated toys', [a], ['Kite #0123abcd'], [untagged]],
    ['a partial list', [a], [tagA, tagB], [tagA]],
    ['a row that the catalog has under both names', [a], [untagged, tagA], [tagA]],
    ['rows that the catalog has under both names', [a, b], [untagged, tagA, tagB], [tagA, tagB]],
    ['a lone new row that resembles tagged toys', [c], [tagA, tagB], [tagC]],
    ['a new row next to a tagged toy', [a, c], [tagA], [tagA, tagC]],
  ])('names %s', (_, titles, names, expected) => {
    expect(namesOf(titles, names)).toEqual(expected);
  });

  it('tags a new row if another row has the very name of the existing toy, as in an edited export', () => {
    const rows = ['Title,Option1 Value,Qty,Price', `${untagged},,1,12`, `${b},${option},1,12`];

    expect(read(rows.join(' / '), [untagged], '--long-names shorten')).toBe(`${untagged} 1 1200; ${tagB} 1 1200`);
  });

  it.each([
    ['no row', [untagged]],
    ['one row', [untagged, tagB]],
  ])('rejects two rows for an untagged toy if %s has a tagged toy', (_, names) => {
    expect(list([a, b], names)).toMatch(/line 2: .*existing toy[^]*Edit the start.*toys remove/);
    expect(list([a, b], names)).toContain(JSON.stringify(untagged));
  });

  const afterRemoval = (titles: readonly string[], names: readonly string[], removed: string, more = ''): string => {
    const rows = ['Title,Option1 Value,Qty,Price', ...titles.map((title) => `${title},${option},1,12`)];
    return read(rows.join(' / '), names, `--long-names shorten ${more}`, [removed]).replaceAll(' 1 1200', '');
  };

  it('keeps the name of a removed toy, unless an existing toy has the row’s other name', () => {
    expect(afterRemoval([a], [], tagA)).toBe(tagA);
    expect(afterRemoval([a], [untagged], tagA)).toBe(untagged);
  });

  it('rejects two rows for a removed untagged toy, until --bring-back adds both', () => {
    expect(afterRemoval([a, b], [], untagged)).toMatch(/line 2: .*removed toy[^]*--bring-back/);
    expect(afterRemoval([a, b], [], untagged, '--bring-back')).toBe(`${tagA}; ${tagB}`);
    expect(afterRemoval([a, b], [tagA, tagB], untagged)).toBe(`${tagA}; ${tagB}`);
  });

  it('adds a third row for a removed untagged toy only once the first two have their tags', () => {
    expect(afterRemoval([a, b, c], [tagA, tagB], untagged)).toBe(`${tagA}; ${tagB}; ${tagC}`);
    expect(afterRemoval([a, b, c], [tagB], untagged)).toMatch(/line 2: .*removed toy/);
  });

  it('accepts those rows after the new name is edited, or without the old toy', () => {
    expect(namesOf([a, `Big ${b}`], [untagged])).toEqual([untagged, expect.stringMatching(/^Big /)]);
    expect(namesOf([a, b], ['Kite'])).toEqual([tagA, tagB]);
  });
});
