import { folded } from '../cells/folded.js';
import type { ToyColumns } from '../table/toy-columns.js';

type CellReader<Result> = (cell: string, columns: ToyColumns) => Result;

/**
 * Remembers the results of `read` for as long as the list's columns exist. Every variant inherits the cells of its
 * product, so reading them for each row would take the length of a cell times the number of variants.
 */
export function oncePerCell<Result extends object | string>(read: CellReader<Result>): CellReader<Result> {
  const resultsOfLists = new WeakMap<ToyColumns, Map<string, Result>>();
  return (cell, columns) => {
    const results = resultsOfLists.get(columns) ?? new Map<string, Result>();
    const known = results.get(cell);
    if (known !== undefined) return known;
    const result = read(cell, columns);
    resultsOfLists.set(columns, results.set(cell, result));
    return result;
  };
}

export const foldedOnce: CellReader<string> = oncePerCell(folded);
