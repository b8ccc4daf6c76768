import { CsvError, parse } from 'csv-parse/sync';
import type { Row } from './product-rows.js';

const [tab, newline, space, quote] = [0x09, 0x0a, 0x20, 0x22];

class EnoughRows extends Error {}

/** Reads up to `rowsMax` rows that are not empty. After a row with misplaced quotes, it continues on the next line. */
export function readRows(text: string, delimiter: string, rowsMax: number): readonly Row[] {
  const rows: Row[] = [];
  const bytes = Buffer.from(text);
  let next = { offset: 0, line: 1 };
  while (next.offset < bytes.length && rows.length < rowsMax) {
    const start = next;
    blankEmptyRows(bytes, start.offset, delimiter);
    try {
      parse(bytes.subarray(start.offset), {
        delimiter,
        record_delimiter: '\n',
        relax_column_count: true,
        skip_empty_lines: true,
        trim: true,
        on_record: (raw: string[], read) => {
          const breaks = raw.reduce((sum, cell) => sum + (cell.includes('\n') ? cell.split('\n').length - 1 : 0), 0);
          const cells = raw.map((cell) => cell.trim());
          next = { offset: start.offset + read.bytes, line: start.line + read.lines };
          if (cells.some((cell) => cell !== '')) rows.push({ line: next.line - 1 - breaks, cells });
          if (rows.length >= rowsMax) throw new EnoughRows();
          blankEmptyRows(bytes, next.offset, delimiter);
          return null;
        },
      });
      break;
    } catch (error) {
      if (error instanceof EnoughRows) break;
      if (!(error instanceof CsvError)) throw error;
      let line = '';
      while (line.trim() === '' && next.offset < bytes.length) {
        const end = bytes.indexOf('\n', next.offset) + 1 || bytes.length;
        line = bytes.toString('utf8', next.offset, end);
        next = { offset: end, line: next.line + 1 };
      }
      rows.push({ line: next.line - 1, ...splitLine(line, delimiter) });
    }
  }
  return rows;
}

/**
 * Overwrites the rows of empty cells that start at `offset` with spaces, so that the parser skips them. It would create
 * an error object for each one that is shorter or longer than the first row. Only the parser knows where a row starts,
 * because a quoted cell may contain such lines.
 */
function blankEmptyRows(bytes: Buffer, offset: number, delimiter: string): void {
  const separator = delimiter.charCodeAt(0);
  for (let rowStart = offset, at = offset; at < bytes.length; at++) {
    const byte = bytes[at];
    if (byte === newline) {
      bytes.fill(space, rowStart, at);
      rowStart = at + 1;
    } else if (byte === quote && bytes[at + 1] === quote && (bytes[at + 2] === separator || bytes[at + 2] === newline))
      at++;
    else if (byte !== separator && byte !== space && byte !== tab) return;
  }
}

/** If no cell starts with a quote, the line's quotes are text, as in `Doll 12"`. */
function splitLine(line: string, delimiter: string): Omit<Row, 'line'> {
  const cells = line.split(delimiter).map((cell) => cell.trim());
  if (!cells.some((cell) => cell.startsWith('"'))) return { cells };
  return { cells: cells.map((cell) => cell.replaceAll('"', '')), defect: 'a quote is misplaced or not closed' };
}
