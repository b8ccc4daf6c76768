import type { Chart, Measurement } from './measurement.js';

const [width, labelWidth, barsWidth, rowHeight, top] = [860, 390, 320, 26, 44];

/**
 * Draws one column of a measurement as an SVG bar chart. A cell such as `0.91 (0.64–1.02)` becomes a bar for the median
 * and a line for the range. Rows whose cell is empty are left out.
 */
export function barChart({ columns, rows }: Measurement, { title, column, labelColumns }: Chart): string {
  const bars = rows.flatMap((row) => {
    const cell = String(row[columns.indexOf(column)] ?? '');
    const [median, min = median, max = median] = (cell.match(/\d+(\.\d+)?/g) ?? []).map(Number);
    const label = row.slice(0, labelColumns).join(': ');
    return median === undefined ? [] : [{ label, cell, median, min: min as number, max: max as number }];
  });
  const longest = Math.max(...bars.map(({ max }) => max));
  const xOf = (value: number): number => labelWidth + Math.round((barsWidth * value) / longest);
  const shapes = bars.map(({ label, cell, median, min, max }, offset) => {
    const y = top + offset * rowHeight;
    return (
      `<text x="${labelWidth - 8}" y="${y + 14}" text-anchor="end">${escaped(label)}</text>` +
      `<rect x="${labelWidth}" y="${y}" width="${xOf(median) - labelWidth}" height="18" fill="#7aa6d6"/>` +
      `<path d="M${xOf(min)} ${y + 9}H${xOf(max)}" stroke="#000"/>` +
      `<text x="${xOf(max) + 8}" y="${y + 14}">${escaped(cell)}</text>`
    );
  });
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${width} ${top + bars.length * rowHeight + 8}" font-family="sans-serif" font-size="14">`,
    '<rect width="100%" height="100%" fill="#fff"/>',
    `<text x="12" y="24" font-weight="bold">${escaped(title)}</text>`,
    ...shapes,
    '</svg>\n',
  ].join('\n');
}

function escaped(text: string): string {
  return text.replaceAll('&', '&amp;').replaceAll('<', '&lt;');
}
