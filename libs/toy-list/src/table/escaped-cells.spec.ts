import { describe, expect, it } from '@jest/globals';
import { parseToys } from '../list/toys-csv.js';
import { messageOf, toysOf } from '../testing/read-list.js';

describe('the apostrophe with which an exporter escapes a cell', () => {
  it.each([
    ['a status', "Name,Stock,Price,Published\nTop,3,2,1\nDrum,1,5,'-1", ''],
    ['a flag', "Name,Stock,Price,Visible\nTop,3,2,'TRUE\nDrum,1,5,'0", ''],
    ['a filtered column', "Name,Stock,Price,Tila\nTop,3,2,1\nDrum,1,5,'-1", '--skip Tila=-1'],
    ['a filter and its column', "Name,Stock,Price,Tila\nTop,3,2,1\nDrum,1,5,'-1", `--skip "Tila='-1"`],
    ['a count and a price', "Name,Stock,Price\nTop,'3,'2.00", ''],
    ['a surcharge', "Name,Stock,Price,Extra\nTop,3,2.50,'-0.50", '--column surcharge=Extra'],
    ['a discount', "Name,Stock,Price,Less\nTop,3,4,'-50%", '--column discount=Less'],
    [
      'the status of a parent',
      "ID,Type,Name,Published,Stock,Price,Parent\n1,simple,Top,1,3,2,\n'2,variable,Drum,'-1,,,\n3,variation,Drum - big,1,1,5,id:2",
      '',
    ],
  ])('is understood in %s', (_, list, options) => {
    expect(toysOf(list, options)).toEqual(['Top 3 200']);
  });

  it('does not hide a draft in a status column whose header is unknown', () => {
    const list = "Name,Stock,Price,Julkaistu\nTop,3,2,1\nDrum,1,5,'-1";

    expect(messageOf(list)).toContain('--skip "Julkaistu=-1"');
  });

  it.each([
    ["'57 Roadster", "'57 Roadster"],
    ["'57", "'57"],
    ["'Tis a top", "'Tis a top"],
    ["'+Plus", '+Plus'],
    ["''+Plus", "'+Plus"],
  ])('is removed from the name or option %s only before a formula', (cell, text) => {
    const list = `Title,Option1 Value,Stock,Price\n${cell},,3,2\nTop,${cell},3,2`;

    expect(toysOf(list)).toEqual([`${text} 3 200`, `Top (${text}) 3 200`]);
  });

  it('links variants to a parent whose name starts with an apostrophe', () => {
    const list = "Name,Parent,Stock,Price\n'57 Roadster,,3,2\nRed car,'57 Roadster,3,";

    expect(toysOf(list)).toEqual(['Red car 3 200']);
  });

  it('stays in the name of a toy that the catalog has with it, so that the toy is not added twice', () => {
    const list = "Title,Option1 Value,Stock,Price\nTop,'+3,3,2\nTop,'+6,4,2";

    expect(parseToys(list, { existing: new Map([["Top ('+3)", 200]]) })).toMatchObject({
      toys: [{ name: "Top ('+3)" }, { name: 'Top (+6)' }],
    });
  });

  it('stays only before the options that the file escapes', () => {
    const list = "Title,Option1 Value,Option2 Value,Stock,Price\nTop,'+3,-,3,2";

    expect(parseToys(list, { existing: new Map([["Top ('+3, -)", 200]]) })).toMatchObject({
      toys: [{ name: "Top ('+3, -)" }],
    });
  });
});

it('distinguishes a name with its own apostrophe from one without in --only and --skip', () => {
  const list = "Name,Stock,Price\n'57 Car,3,2\n57 Car,4,2";

  expect(toysOf(list, `--only "Name='57 Car"`)).toEqual(["'57 Car 3 200"]);
  expect(toysOf(list, `--skip "Name='57 Car"`)).toEqual(['57 Car 4 200']);
});

it('does not read a lone apostrophe, which may be a ditto mark, as an empty cell', () => {
  expect(() => toysOf("Name,Archived,Stock,Price\nTop,no,3,2\nOwl,yes,1,1\nCar,',1,1")).toThrow('unknown meaning');
});
