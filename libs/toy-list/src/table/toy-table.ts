import { toyListColumnsMax } from '@toystore/contracts';
import {
  candidateColumns,
  candidatesMax,
  columnChoice,
  describeUnused,
  mayHaveStock,
  stockForAll,
} from './column-candidates.js';
import { readRows } from './csv-rows.js';
import { ListHeader } from './list-header.js';
import type { ListOptions } from './list-options.js';
import type { Row } from './product-rows.js';
import { requiredColumns, type RequiredRole, requiredRoles } from './toy-columns.js';
import { quoted, skipInvalid, ToyListError, type ToyProblem } from '../toys-problem.js';

const separators = [',', ';', '\t', '|'] as const;
/** The optional first line, such as `sep=;`, with which Excel declares the separator. */
const separatorLine = /^"?sep=(.)"?[,;\t]*(?:\n|$)/i;
/** The maximum number of rows above the header, such as a title or the date of the export. */
const rowsAboveMax = 20;
/** The number of rows whose values show which columns could replace a missing one. */
const rowsSampledMax = 1_000;

export interface ToyTable {
  readonly header: ListHeader;
  /** The rows below the header that are not empty. */
  readonly rows: readonly Row[];
  /** The rows above the header that are not empty. */
  readonly above: readonly Row[];
}

interface Candidate {
  readonly delimiter: string;
  readonly offset: number;
  readonly header: ListHeader;
  readonly line: number;
  readonly missing: readonly RequiredRole[];
}

/**
 * Finds the table in a text. Its header is the first row with columns for the name, the quantity and the price, whether
 * they are known headers or named in the options.
 *
 * @param rowsMax a longer table is rejected without being read to its end
 * @throws ToyListError
 */
export function findToyTable(text: string, rowsMax: number, options: ListOptions): ToyTable {
  const named = separatorLine.exec(text);
  const delimiters = named?.[1] === undefined ? separators : [named[1]];
  const body = named === null ? text : `\n${text.slice(named[0].length)}`;
  const { delimiter, offset, header, line } = findHeader(body, delimiters, options);
  const all = readRows(body, delimiter, offset + 1 + rowsMax + 1);
  rejectRepeatedColumn(header, line, options);
  const rows = all.slice(offset + 1).map((row) => withinWidth(header.cells.length, row));
  if (rows.length === 0) throw new ToyListError({ where: '0 products', wanted: 'a list with at least one product' });
  if (rows.length > rowsMax)
    throw new ToyListError({ where: `more than ${rowsMax} rows`, wanted: `a list of at most ${rowsMax} rows` });
  rejectDefects(rows, options);
  return { header, rows, above: all.slice(0, offset) };
}

function findHeader(text: string, delimiters: readonly string[], options: ListOptions): Candidate {
  const candidates: Candidate[] = [];
  for (const delimiter of delimiters) {
    const rows = readRows(text, delimiter, rowsAboveMax + 1);
    for (const [offset, { line, cells, defect }] of rows.entries()) {
      if (defect !== undefined || cells.length > toyListColumnsMax) continue;
      const header = new ListHeader(cells);
      const missing = requiredRoles.filter(
        (role) =>
          requiredColumns(header, role, options).length === 0 &&
          !(role === 'quantity' && options.defaultQuantity !== undefined),
      );
      const candidate = { delimiter, offset, header, line, missing };
      if (missing.length === 0 && filledCells(candidate) > 1) return candidate;
      candidates.push(candidate);
    }
  }
  throw noHeader(text, candidates, options);
}

function filledCells({ header }: Candidate): number {
  return header.cells.filter((cell) => cell !== '').length;
}

function rejectRepeatedColumn(header: ListHeader, line: number, options: ListOptions): void {
  const ignored = options.ignore.flatMap((column) => header.find(column));
  for (const role of requiredRoles.filter((each) => options.columns.every((column) => column.role !== each))) {
    const word = header.words[requiredColumns(header, role, options)[0] ?? -1];
    const same = header.words.flatMap((each, offset) => (each === word && !ignored.includes(offset) ? [offset] : []));
    if (same.length > 1)
      throw new ToyListError({
        where: `line ${line}: the column ${role} is there twice`,
        wanted: `chosen with --column "${role}=COLUMN", where COLUMN is ${same
          .slice(0, candidatesMax)
          .map((offset) => `#${offset + 1}`)
          .join(' or ')}`,
        choices: same.slice(0, candidatesMax).map((offset) => ({
          options: header.option('column', offset, { role }),
          effect: `read the ${role} from column ${offset + 1}`,
        })),
      });
  }
}

function withinWidth(width: number, row: Row): Row {
  // An unquoted comma inside a number would shift all following cells.
  const isWider = row.cells.slice(width).some((cell) => cell !== '');
  return isWider ? { defect: `${row.cells.length} cells under ${width} columns`, ...row } : row;
}

function rejectDefects(rows: readonly Row[], options: ListOptions): void {
  const hasOthers = rows.some(({ defect }) => defect === undefined);
  const [first, ...more] = rows.filter(({ defect }) => defect !== undefined);
  if (first === undefined || (options.skipInvalid && hasOthers)) return;
  throw new ToyListError({
    where: `line ${first.line}: ${first.defect}${more.length > 0 ? ` (the first of ${more.length + 1} malformed rows)` : ''}`,
    wanted: 'well-formed CSV; a cell with a separator in it needs quotes, and a quote in such a cell is doubled',
    choices: hasOthers ? [skipInvalid] : [],
  });
}

function noHeader(text: string, candidates: readonly Candidate[], options: ListOptions): ToyListError {
  const isNumber = (cell: string): boolean => /^[\d.,]+$/.test(cell);
  const [best] = candidates
    .filter((each) => filledCells(each) > 1 && (each.missing.length < 2 || !each.header.cells.some(isNumber)))
    .sort((a, b) => a.missing.length - b.missing.length || filledCells(b) - filledCells(a));
  const [first, ...more] = best === undefined ? [] : missingColumns(text, best, options);
  if (first !== undefined) return new ToyListError(first, ...more);
  const lines = text.split('\n', rowsAboveMax);
  const offset = Math.max(
    0,
    lines.findIndex((line) => line.trim() !== ''),
  );
  return new ToyListError({
    where: `line ${offset + 1}: header ${quoted(lines[offset] ?? '')}`,
    wanted: `name,quantity,price, in any order and among at most ${toyListColumnsMax} columns, in one of the first ${rowsAboveMax} rows`,
  });
}

/** Returns a problem for each missing name, quantity or price column, which offers the columns whose headers suggest it. */
function missingColumns(text: string, best: Candidate, options: ListOptions): readonly ToyProblem[] {
  const { header, line, missing, delimiter, offset } = best;
  const rows = readRows(text, delimiter, rowsSampledMax).slice(offset + 1);
  const unused = describeUnused(
    header,
    rows,
    requiredRoles.flatMap((role) => requiredColumns(header, role, options)),
  );
  return missing.map((role) => {
    const candidates = candidateColumns(header, rows, role, options);
    const among = `among ${quoted(header.cells.join(', '))}`;
    const given = options.columns.find((each) => each.role === role);
    const choices = candidates.map((each) => columnChoice(header, role, each));
    if (given !== undefined)
      return {
        where: `line ${line}: no column ${quoted(given.column)} ${among}`,
        wanted: `replaced with ${choices.map((each) => each.options).join(' or ') || 'one of them'}`,
      };
    const offersDefault = role === 'quantity' && (choices.length > 0 || !mayHaveStock(header, rows, options));
    const otherwise =
      role === 'quantity' && !offersDefault ? ', or replaced with --default-quantity N if no column has it' : '';
    return {
      where: `line ${line}: no column with the ${role} ${among}`,
      wanted: `named with --column "${role}=COLUMN"${otherwise}`,
      choices: offersDefault ? [...choices, stockForAll] : choices,
      advice: choices.length > 0 ? undefined : unused,
    };
  });
}
