import type { RowRemark, ToyListReading } from './toy-list.js';

const columnsShownMax = 80;
const rowsShownMax = 20;

/** Formats the report of a toy list import (columns used, rows skipped, currency) as a bounded number of lines. */
export function toyListReadingLines(reading: ToyListReading): readonly string[] {
  const { columnsUsed, columnsIgnored, skipped, skippedCount, adjusted, adjustedCount } = reading;
  const currency = reading.currency ?? reading.currencySign;
  const lines = [
    `Columns used: ${columnList(columnsUsed.map((column) => `${JSON.stringify(column.name)} as ${column.as}`))}.`,
    `Columns ignored: ${columnList(columnsIgnored.map(({ name }) => JSON.stringify(name)))}.`,
    ...rowLines('Rows skipped', skipped, skippedCount),
    ...(adjustedCount > 0 ? rowLines('Values adjusted', adjusted, adjustedCount) : []),
    ...(currency === undefined ? [] : [`Currency of the prices: ${currency}.`]),
    ...(reading.storeCurrency === undefined
      ? []
      : [
          `Warning: the store shows these amounts as ${reading.storeCurrency}, without converting them. ` +
            `To change that, start the store once with CURRENCY=CODE.`,
        ]),
    ...(reading.warnings ?? []).map(({ message }) => `Warning: ${message}`),
  ];
  // Replace control characters from the imported file, because a terminal would interpret them.
  return lines.map((line) => line.replace(/\p{Cc}/gu, '\ufffd'));
}

function columnList(columns: readonly string[]): string {
  const rest = columns.length - columnsShownMax;
  return [...columns.slice(0, columnsShownMax), ...(rest > 0 ? [`and ${rest} more`] : [])].join(', ') || 'none';
}

/**
 * Lists up to `rowsShownMax` skipped or adjusted CSV rows. One row per reason is picked first, so that a frequent
 * reason (a row with only an image) does not hide a rare one (a draft product).
 */
function rowLines(title: string, rows: readonly RowRemark[], count: number): readonly string[] {
  if (count === 0) return [`${title}: none.`];
  const examples = new Map(rows.toReversed().map((row) => [row.reason.replace(/\d+/g, ''), row]));
  const shown = [...new Set([...examples.values(), ...rows])].slice(0, rowsShownMax).sort((a, b) => a.line - b.line);
  return [
    `${title}: ${count}`,
    ...shown.map(({ line, name, reason }) => `  line ${line}, ${JSON.stringify(name)}: ${reason}`),
    ...(count > shown.length ? [`  … and ${count - shown.length} more`] : []),
  ];
}
