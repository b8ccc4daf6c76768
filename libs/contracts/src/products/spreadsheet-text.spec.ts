import { describe, expect, it } from '@jest/globals';

import { fromSpreadsheetText, toSpreadsheetName, toSpreadsheetText } from './spreadsheet-text.js';

describe('text in a spreadsheet cell', () => {
  it.each([
    ['=1+1', "'=1+1"],
    ['+1', "'+1"],
    ['-x', "'-x"],
    ['@x', "'@x"],
    ['＝1+1', "'＝1+1"],
    ["'=1+1", "''=1+1"],
    ['tux', 'tux'],
    ["'tux'", "'tux'"],
    ['yo-yo', 'yo-yo'],
    ['a=b', 'a=b'],
  ])(
    'is escaped with an apostrophe only if it looks like a formula, and is read back unchanged (%j is written as %j)',
    (text, cell) => {
      expect(toSpreadsheetText(text)).toBe(cell);
      expect(fromSpreadsheetText(cell)).toBe(text);
    },
  );

  it('reads an unescaped cell that looks like a formula as plain text', () => {
    expect(fromSpreadsheetText('=1+1')).toBe('=1+1');
  });
});

describe('toSpreadsheetName', () => {
  it.each(['007', '1-2', '3/4', '1e5', '50%', '$5', '(5)', '10:30', '5 pm', 'May 4', '4. März', 'MARCH1', 'true'])(
    'prefixes %j with a tab, so that a spreadsheet does not convert it to a number, date or boolean',
    (name) => {
      expect(toSpreadsheetName(name)).toBe(`\t${name}`);
    },
  );

  it.each(['tux', 'marbles', 'R2-D2', 'Lego 42100', "'67 Mustang"])(
    'returns the ordinary name %j unchanged',
    (name) => {
      expect(toSpreadsheetName(name)).toBe(name);
    },
  );

  it('escapes a formula-like name such as -5 with only a leading apostrophe, although the name also looks like a number', () => {
    expect(toSpreadsheetName('-5')).toBe("'-5");
  });
});
