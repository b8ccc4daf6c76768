import { CsvError, parse } from 'csv-parse/sync';
import type { Row } from './product-rows.js';

class EnoughRows extends Error {}

/** Reads up to `rowsMax` rows that are not empty. After a row with misplaced quotes, it continues on the next line. */
export function readRows(text: string, delimiter: string, rowsMax: number): readonly Row[] {
  const rows: Row[] = [];
  const bytes = Buffer.from(text);
  let next = { offset: 0, line: 1 };
  while (next.offset < bytes.length && rows.length < rowsMax) {
    const start = next;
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

/** If no cell starts with a quote, the line's quotes are text, as in `Doll 12"`. */
function splitLine(line: string, delimiter: string): Omit<Row, 'line'> {
  const cells = line.split(delimiter).map((cell) => cell.trim());
  if (!cells.some((cell) => cell.startsWith('"'))) return { cells };
  return { cells: cells.map((cell) => cell.replaceAll('"', '')), defect: 'a quote is misplaced or not closed' };
}
