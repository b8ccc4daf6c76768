import { scaleLinear, type ScaleLinear } from 'd3-scale';
import { markup, type Markup } from '../page/markup.js';
import { round } from './line-chart.js';

/** An interval on a timeline, in seconds. */
export interface Span {
  readonly from: number;
  readonly to: number;
  /** The CSS class of the page's stylesheet that determines the span's colour. */
  readonly kind: string;
  readonly title: string;
}

/** One row of a timeline. The rows are stacked vertically and share the time axis. */
export type TimelineRow =
  | {
      readonly kind: 'bars';
      /** The row's label, including the unit. */
      readonly label: string;
      readonly tone: 'bar' | 'peak';
      readonly bars: readonly { readonly from: number; readonly to: number; readonly value: number }[];
    }
  | {
      readonly kind: 'lanes';
      readonly label: string;
      readonly lanes: readonly { readonly name: string; readonly spans: readonly Span[] }[];
    };

export interface Timeline {
  readonly title: string;
  readonly note?: string | undefined;
  readonly seconds: number;
  readonly rows: readonly TimelineRow[];
  /** Points in time that are marked across all rows. */
  readonly marks?: readonly { readonly at: number; readonly label: string }[];
  /** The phases of the timeline, which are labelled above the rows. */
  readonly parts?: readonly { readonly from: number; readonly to: number; readonly label: string }[];
}

const widths = [
  { className: 'wide', width: 860, left: 92, nameLengthMax: 14 },
  { className: 'narrow', width: 380, left: 74, nameLengthMax: 11 },
] as const;
const right = 8;
const barsHeight = 84;
const laneHeight = 18;
const labelHeight = 28;
const secondsPerTickMin = 70;

/**
 * Renders a timeline. It contains one SVG for wide windows and one for narrow ones, so that the text is readable in
 * both.
 */
export function timeline(shown: Timeline): Markup {
  return markup`<figure><figcaption>${shown.title}${shown.note === undefined ? undefined : markup`<small>${shown.note}</small>`}</figcaption>
${widths.map((frame) => render(shown, frame))}</figure>
`;
}

function render({ title, seconds, rows, marks = [], parts = [] }: Timeline, frame: (typeof widths)[number]): Markup {
  const { className, width, left } = frame;
  const x = scaleLinear()
    .domain([0, Math.max(seconds, 1)])
    .clamp(true)
    .range([left, width - right]);
  const head = (parts.length > 0 ? 16 : 0) + (marks.length > 0 ? 16 : 0);
  let top = head;
  const rendered = rows.map((row) => {
    const at = top + labelHeight;
    const height = row.kind === 'bars' ? barsHeight : row.lanes.length * laneHeight;
    top = at + height;
    const label = markup`<text class="name" x="${left}" y="${at - 8}">${row.label}</text>`;
    return markup`${label}${row.kind === 'bars' ? bars(row, { ...frame, x, at }) : lanes(row, { ...frame, x, at })}\n`;
  });
  const markTop = parts.length > 0 ? 28 : 12;
  return markup`<svg class="${className}" viewBox="0 0 ${width} ${top + 26}" role="img" aria-label="${title}">
${parts.map(
  ({ from, to, label }) =>
    markup`<line class="grid" x1="${round(x(from))}" x2="${round(x(from))}" y1="0" y2="${top}"/><text x="${round((x(from) + x(to)) / 2)}" y="12" text-anchor="middle">${label}</text>`,
)}
${marks
  .filter(({ at }) => at <= seconds)
  .map(
    ({ at, label }) =>
      markup`<line class="mark" x1="${round(x(at))}" x2="${round(x(at))}" y1="${markTop + 4}" y2="${top}"/><text class="mark" x="${round(x(at))}" y="${markTop}" text-anchor="middle">${label}</text>`,
  )}
${rendered}
${x.ticks((width - left) / secondsPerTickMin).map((tick) => markup`<text x="${round(x(tick))}" y="${top + 18}" text-anchor="middle">${tick} s</text>`)}
</svg>
`;
}

/** Where to draw a row: `x` maps time to a horizontal position, `at` is the row's top, and the rest are SVG sizes. */
type Place = { readonly x: ScaleLinear<number, number>; readonly at: number } & (typeof widths)[number];

function bars({ bars, tone }: Extract<TimelineRow, { readonly kind: 'bars' }>, { x, at, left, width }: Place): Markup {
  const y = scaleLinear()
    .domain([0, Math.max(1, ...bars.map(({ value }) => value))])
    .nice(3)
    .range([at + barsHeight, at]);
  return markup`${y
    .ticks(3)
    .map(
      (tick) =>
        markup`<line class="grid" x1="${left}" x2="${width - right}" y1="${round(y(tick))}" y2="${round(y(tick))}"/><text x="${left - 6}" y="${round(y(tick) + 4)}" text-anchor="end">${tick.toLocaleString('en')}</text>`,
    )}<path class="${tone}" d="${bars
    .filter(({ value }) => value > 0)
    .map(
      ({ from, to, value }) =>
        `M${round(x(from))} ${round(y(0))}V${round(y(value))}h${round(Math.max(0.6, x(to) - x(from) - 0.4))}V${round(y(0))}z`,
    )
    .join('')}"/>`;
}

function lanes(
  { lanes }: Extract<TimelineRow, { readonly kind: 'lanes' }>,
  { x, at, left, nameLengthMax }: Place,
): Markup {
  return markup`${lanes.map(({ name, spans }, lane) => {
    const top = at + lane * laneHeight;
    return markup`<text class="name" x="${left - 6}" y="${top + 13}" text-anchor="end">${shortened(name, nameLengthMax)}<title>${name}</title></text>${spans.map(
      ({ from, to, kind, title }) =>
        markup`<rect class="${kind}" x="${round(x(from))}" y="${top + 3}" width="${round(Math.max(1, x(to) - x(from)))}" height="${laneHeight - 6}"><title>${title}</title></rect>`,
    )}`;
  })}`;
}

/** Truncates a name by grapheme clusters, so that no visible character is split. */
function shortened(name: string, lengthMax: number): string {
  const characters = [...new Intl.Segmenter('en').segment(name)].map(({ segment }) => segment);
  return characters.length <= lengthMax ? name : `${characters.slice(0, lengthMax - 1).join('')}…`;
}

export function legend(entries: readonly { readonly kind: string; readonly label: string }[]): Markup {
  return markup`<ul class="legend">${entries.map(
    ({ kind, label }) =>
      markup`<li><svg viewBox="0 0 28 14" aria-hidden="true"><rect class="${kind}" x="1" y="1" width="26" height="12"/></svg>${label}</li>`,
  )}</ul>`;
}
