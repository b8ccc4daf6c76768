/** Matches a cell that spreadsheets evaluate as a formula, even in a CSV file, inside quotes or after white space. */
const formula = /^'*\s*[=+\-@\uff1d\uff0b\uff0d\uff20]/;

/**
 * Escapes a string for a CSV file that people open in a spreadsheet. A leading apostrophe prevents a value such as
 * `=1+1` from being evaluated. Quoting and separators are left to the CSV writer. `fromSpreadsheetText` restores any
 * string exactly.
 */
export function toSpreadsheetText(text: string): string {
  return formula.test(text) ? `'${text}` : text;
}

/** Reverses `toSpreadsheetText`. A cell that was not escaped is returned unchanged. */
export function fromSpreadsheetText(cell: string): string {
  return cell.startsWith("'") && formula.test(cell) ? cell.slice(1) : cell;
}

/** Spreadsheets also split a row at these characters, depending on the locale and on the import settings. */
const otherSeparators = /[;\t\r]/;

/**
 * Options of `csv-stringify` for a file that people open in a spreadsheet. Use `start` for the text that begins the
 * file, and `rows` for text that is appended. Without a byte-order mark, Excel decodes UTF-8 as a legacy code page.
 */
export const spreadsheetCsvOptions = {
  start: { bom: true, quoted_match: otherSeparators },
  rows: { quoted_match: otherSeparators },
} as const;

const truthValue = /^(?:true|false|wahr|falsch|vrai|faux|verdadero|verdadeiro|vero|falso|waar|onwaar)$/i;
/** Matches the beginning of a month name in English, German, French, Spanish, Italian, Portuguese or Dutch. */
const month =
  /^(?:j[aä]n|ene|gen|f[eé][bv]|m[aä]r|mr[tz]|a[bpv]r|ma[giy]|mei|ju[iln]|giu|lug|aug|ago|aoû|se[pt]|o[cktu]t|nov|d[eéi][cz])/i;
/** Matches the words other than month names that can occur in a number, an amount, a date or a time, such as `pm`. */
const numberWord = /^(?:[et]|[ap]m?|de|r|kr|ft|zł|kč|chf|eur|usd|[年月日時时分秒년월일])$/i;

function looksLikeValue(name: string): boolean {
  if (!/\p{Nd}/u.test(name)) return truthValue.test(name);
  return (name.match(/\p{L}+/gu) ?? []).every((word) => month.test(word) || numberWord.test(word));
}

/**
 * A product name as a cell of a toy list, which is edited in a spreadsheet and imported again. In addition to
 * `toSpreadsheetText`, this puts a tab before a name that a spreadsheet would convert, such as `007`, `1-2` or `May 4`.
 *
 * The marker is a tab because an import trims the cells of a toy list, and no name starts with white space. An
 * apostrophe could be part of a name.
 */
export function toSpreadsheetName(name: string): string {
  const cell = toSpreadsheetText(name);
  return cell === name && looksLikeValue(name) ? `\t${name}` : cell;
}
