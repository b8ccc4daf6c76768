import { CsvError, parse } from 'csv-parse/sync';
import { toyListColumnsMax } from '@toystore/contracts';
import { formerPriceHeader, identifierHeader, suggests } from './column-words.js';
import { folded } from '../cells/folded.js';
import { ListHeader } from './list-header.js';
import type { ListOptions } from './list-options.js';
import { readPriceCell } from '../cells/price-cell.js';
import type { Row } from './product-rows.js';
import { flagOf } from './status-words.js';
import { requiredColumns, type RequiredRole, requiredRoles } from './toy-columns.js';
import { type Choice, quoted, samples, ToyListError, type ToyProblem } from '../toys-problem.js';

const separators = [',', ';', '\t'] as const;
/** The optional first line, such as `sep=;`, with which Excel declares the separator. */
const separatorLine = /^"?sep=(.)"?[,;\t]*(?:\n|$)/i;
/** The maximum number of rows above the header, such as a title or the date of the export. */
const rowsAboveMax = 20;
/** The maximum number of candidates that an error lists when the name, quantity or price column is not found. */
const candidatesMax = 8;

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
  readonly below: readonly Row[];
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
  const { rows: all, error } = readRows(body, delimiter, offset + 1 + rowsMax + 1);
  if (error !== undefined) throw new ToyListError({ where: error.message, wanted: 'well-formed CSV' });
  rejectRepeatedColumn(header, line, options);
  const rows = all.slice(offset + 1);
  if (rows.length === 0) throw new ToyListError({ where: '0 products', wanted: 'a list with at least one product' });
  if (rows.length > rowsMax)
    throw new ToyListError({ where: `more than ${rowsMax} rows`, wanted: `a list of at most ${rowsMax} rows` });
  for (const row of rows) rejectWiderThan(header.cells.length, row);
  return { header, rows, above: all.slice(0, offset) };
}

function findHeader(text: string, delimiters: readonly string[], options: ListOptions): Candidate {
  const candidates: Candidate[] = [];
  for (const delimiter of delimiters) {
    const { rows } = readRows(text, delimiter, rowsAboveMax + 1);
    for (const [offset, { line, cells }] of rows.entries()) {
      if (cells.length > toyListColumnsMax) continue;
      const header = new ListHeader(cells);
      const missing = requiredRoles.filter(
        (role) =>
          requiredColumns(header, role, options).length === 0 &&
          !(role === 'quantity' && options.defaultQuantity !== undefined),
      );
      const candidate = { delimiter, offset, header, line, missing, below: rows.slice(offset + 1) };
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
      });
  }
}

function rejectWiderThan(width: number, { line, cells }: Row): void {
  // An unquoted comma inside a number would shift all following cells.
  if (cells.slice(width).some((cell) => cell !== ''))
    throw new ToyListError({
      where: `line ${line}: ${cells.length} cells under ${width} columns`,
      wanted: `a row of ${width} cells; a number or name with a separator in it needs quotes`,
    });
}

/** Reads the rows that are not empty, up to the first one that is not well-formed. */
function readRows(text: string, delimiter: string, rowsMax: number): { rows: readonly Row[]; error?: CsvError } {
  const rows: Row[] = [];
  try {
    parse(text, {
      delimiter,
      record_delimiter: '\n',
      relax_column_count: true,
      skip_empty_lines: true,
      trim: true,
      on_record: (raw: string[], { lines }) => {
        const breaks = raw.reduce((sum, cell) => sum + (cell.includes('\n') ? cell.split('\n').length - 1 : 0), 0);
        const cells = raw.map((cell) => cell.trim());
        if (cells.some((cell) => cell !== '')) rows.push({ line: lines - breaks, cells });
        if (rows.length >= rowsMax) throw new EnoughRows();
        return null;
      },
    });
  } catch (error) {
    if (error instanceof CsvError) return { rows, error };
    if (!(error instanceof EnoughRows)) throw error;
  }
  return { rows };
}

class EnoughRows extends Error {}

function noHeader(text: string, candidates: readonly Candidate[], options: ListOptions): ToyListError {
  const isNumber = (cell: string): boolean => /^[\d.,]+$/.test(cell);
  const [best] = candidates
    .filter((each) => filledCells(each) > 1 && (each.missing.length < 2 || !each.header.cells.some(isNumber)))
    .sort((a, b) => a.missing.length - b.missing.length || filledCells(b) - filledCells(a));
  const [first, ...more] = best?.missing.map((role) => missingColumn(best, role, options)) ?? [];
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

/**
 * Builds the error for a missing name, quantity or price column. The error lists the columns whose values would fit,
 * and suggests one only if there is no other candidate.
 */
function missingColumn({ header, line, below }: Candidate, role: RequiredRole, options: ListOptions): ToyProblem {
  const taken = requiredRoles.flatMap((each) => requiredColumns(header, each, options));
  const fits = (cell: string): boolean =>
    role === 'name'
      ? /\p{L}{2}/u.test(cell) && readPriceCell(cell)?.currency === undefined && flagOf(folded(cell)) === undefined
      : /^\D{0,4}\d[\d\s.,']*\D{0,4}$/.test(cell);
  const hint = role === 'name' ? /name|title|nom|naam|nazwa|名|item|artic|artik|produ|descr|design/ : suggests[role];
  const isOther = (word: string): boolean =>
    [suggests.setting, formerPriceHeader, identifierHeader].some((pattern) => pattern.test(word)) ||
    (!hint.test(word) && suggests.descriptive.test(word));
  const fitting = header.words
    .map((word, offset) => {
      const values = [...new Set(below.map(({ cells }) => cells[offset] ?? ''))].filter((cell) => cell !== '');
      return { offset, word, values };
    })
    .filter(({ offset, values }) => !taken.includes(offset) && values.some((cell) => fits(cell.slice(0, 80))));
  const plausible = fitting.filter(({ word }) => !isOther(word));
  const hinted = plausible.filter(({ word }) => hint.test(word));
  const [sole, competitor] = hinted.length > 0 || role !== 'name' ? hinted : plausible;
  const choices: Choice[] = [];
  if (sole !== undefined && competitor === undefined)
    choices.push({ options: header.option('column', sole.offset, { role }), effect: samples(sole.values) });
  if (role === 'quantity' && plausible.length === 0)
    choices.push({ options: '--default-quantity 10', effect: 'give every toy a stock of 10' });
  const listed = [...new Set([...hinted, ...plausible, ...fitting])]
    .slice(0, choices.length > 0 ? 0 : candidatesMax)
    .map(({ offset, values }) => `${header.quoted(offset)} (${samples(values)})`);
  const given = options.columns.find((each) => each.role === role);
  return {
    where: `line ${line}: no column ${given === undefined ? `with the ${role}` : quoted(given.column)} among ${quoted(header.cells.join(', '))}`,
    wanted: `named with --column "${role}=COLUMN"${listed.length > 0 ? `; the candidates are ${listed.join(', ')}` : ''}`,
    choices,
  };
}
