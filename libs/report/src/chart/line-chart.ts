import { scaleLinear } from 'd3-scale';
import { line } from 'd3-shape';
import { markup, type Markup } from '../page/markup.js';
import { type Figure, tooFewSamples } from './figure.js';

/** Selects the colour of a line, and the dash pattern that distinguishes it in print. */
export type Tone = 'low' | 'middle' | 'high';

export interface ChartLine {
  readonly name: string;
  readonly tone: Tone;
  /**
   * The points from left to right. A point whose `y` is not a number is omitted, and the chart lists those that had too
   * few samples.
   */
  readonly points: readonly (readonly [x: number, y: Figure])[];
}

export interface LineChart {
  readonly title: string;
  readonly note?: string | undefined;
  readonly xLabel: string;
  readonly xTicks: readonly number[];
  /** The unit of the y values, which is shown after each value. */
  readonly unit: string;
  /** The highest value on the y axis. Pass the same value to charts that should be comparable. */
  readonly yMax: number;
  readonly lines: readonly ChartLine[];
}

/** Sizes in SVG units. One unit is about one pixel, both on a phone and in one column of a wide window. */
const size = { width: 400, height: 230, left: 44, right: 34, top: 20, bottom: 38 } as const;
const nameHeight = 13;

export function lineChart({ title, note, xLabel, xTicks, unit, yMax, lines }: LineChart): Markup {
  const caption = markup`<figcaption>${title}${note === undefined ? undefined : markup`<small>${note}</small>`}</figcaption>`;
  const values = lines.flatMap(({ points }) => points.map(([, value]) => value));
  if (values.includes(tooFewSamples) && !values.some((value) => typeof value === 'number'))
    return markup`<figure>${caption}<small class="soft">Not drawn: ${tooFewSamples}.</small></figure>\n`;
  const x = scaleLinear()
    .domain([Math.min(...xTicks), Math.max(...xTicks)])
    .range([size.left + 8, size.width - size.right - 8]);
  const y = scaleLinear()
    .domain([0, yMax > 0 ? yMax : 1])
    .nice(4)
    .range([size.height - size.bottom, size.top]);
  const path = line<readonly [number, Figure]>()
    .defined(([, value]) => typeof value === 'number')
    .x(([at]) => x(at))
    .y(([, value]) => y(Number(value)));
  const rendered = lines.map(
    ({ name, tone, points }) =>
      markup`<path class="${tone}" d="${path(points) ?? ''}"/>${points.map(([at, value]) =>
        typeof value !== 'number'
          ? undefined
          : markup`<circle class="${tone}" cx="${round(x(at))}" cy="${round(y(value))}" r="3"><title>${name} at ${at}: ${figure(value)} ${unit}</title></circle>`,
      )}`,
  );
  return markup`<figure>${caption}
<svg viewBox="0 0 ${size.width} ${size.height}" role="img" aria-label="${title}: ${lines.map(({ name }) => name).join(', ')}, in ${unit}">
<text x="${size.left - 8}" y="10" text-anchor="end">${unit}</text>
${y
  .ticks(4)
  .map(
    (tick) =>
      markup`<line class="grid" x1="${size.left}" x2="${size.width - size.right}" y1="${round(y(tick))}" y2="${round(y(tick))}"/><text x="${size.left - 8}" y="${round(y(tick) + 4)}" text-anchor="end">${tick.toLocaleString('en')}</text>`,
  )}
${xTicks.map((tick) => markup`<text x="${round(x(tick))}" y="${size.height - 22}" text-anchor="middle">${tick}</text>`)}
<text x="${(size.left + size.width - size.right) / 2}" y="${size.height - 4}" text-anchor="middle">${xLabel}</text>
${rendered}
${lineLabels(lines, y).map(({ name, tone, at }) => markup`<text class="${tone}" x="${size.width - size.right + 2}" y="${round(at)}">${name}</text>`)}
</svg>${omissions(lines)}</figure>
`;
}

/** Lists the points that are left out because they have too few samples. */
function omissions(lines: readonly ChartLine[]): Markup | undefined {
  const omitted = lines.flatMap(({ name, points }) => {
    const places = points.filter(([, value]) => value === tooFewSamples).map(([at]) => at);
    return places.length === 0 ? [] : [`${name} at ${places.join(', ')}`];
  });
  if (omitted.length === 0) return undefined;
  return markup`<small class="soft">Not drawn, ${tooFewSamples}: ${omitted.join('; ')}.</small>`;
}

/** Places each label at the end of its line. Where labels would overlap, the higher one moves up. */
function lineLabels(
  lines: readonly ChartLine[],
  y: (value: number) => number,
): readonly { readonly name: string; readonly tone: Tone; readonly at: number }[] {
  let free = size.height - size.bottom + 4;
  return lines
    .flatMap(({ name, tone, points }) => {
      const value = points.findLast(([, value]) => typeof value === 'number')?.[1];
      return typeof value === 'number' ? [{ name, tone, value }] : [];
    })
    .sort((left, right) => left.value - right.value)
    .map(({ name, tone, value }) => {
      const at = Math.min(y(value) + 4, free);
      free = at - nameHeight;
      return { name, tone, at };
    });
}

export function figure(value: number): string {
  return value.toLocaleString('en', { maximumFractionDigits: value < 10 ? 1 : 0 });
}

export function round(value: number): string {
  return String(Math.round(value * 10) / 10);
}
