import { afterEach, describe, expect, it, jest } from '@jest/globals';
import { readRows } from './csv-rows.js';

afterEach(() => {
  jest.restoreAllMocks();
});

describe('readRows', () => {
  it.each([',\n', ',,,,,\n', ' , \n,,\n', '"",""\n'])('creates no error object for empty rows such as %j', (empty) => {
    const captureStackTrace = jest.spyOn(Error, 'captureStackTrace');

    const rows = readRows(`${empty}a,b,c\n${empty.repeat(100)}d,e,f\n`, ',', 10);

    const lineCount = empty.split('\n').length - 1;
    expect(rows.map(({ line }) => line)).toEqual([1 + lineCount, 2 + 101 * lineCount]);
    expect(captureStackTrace).not.toHaveBeenCalled();
  });

  it('keeps such lines inside a quoted cell, and a cell that is only a quote', () => {
    expect(readRows('"a\n,\n,\nb",c\n,\n"""",\n', ',', 10)).toEqual([
      { line: 1, cells: ['a\n,\n,\nb', 'c'] },
      { line: 6, cells: ['"', ''] },
    ]);
  });
});
