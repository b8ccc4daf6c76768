import { type Scales, shape } from '../picture/trace-chart.js';
import type { PlayedEvent } from './timeline.js';

const marksMax = 3;
const labelLengthMax = 32;
/** The estimated width of one character in a label's font. */
const characterWidthPx = 7.2;
const labelHeightPx = 18;

/**
 * Highlights the messages up to step `at` that have a label (`mark`), such as `stale read: 7`. A message that has
 * scrolled out of the chart keeps its label at the left edge, so that a violation and its evidence are both visible.
 */
export function markedMessages(
  events: readonly (PlayedEvent | undefined)[],
  at: number,
  { across, laneOf, width, height }: Scales,
): readonly SVGElement[] {
  const marked = events
    .slice(0, at + 1)
    .flatMap((event, step) => (event?.kind === 'message' && event.mark !== undefined ? [{ ...event, step }] : []));
  const rows: number[] = [];
  return marked.slice(-marksMax).map(({ from, to, mark = '', step }) => {
    const [x, y] = [across(step), laneOf(from)];
    const text = `${x < 0 ? '◂ ' : ''}${mark.slice(0, labelLengthMax)}`;
    const labelWidth = text.length * characterWidthPx + 10;
    const left = Math.max(0, Math.min(x - labelWidth - 8, width - labelWidth));
    const coversSender = x >= 0 && x < left + labelWidth;
    const free = (coversSender ? [1, -1, 2, -2] : [0, 1, -1, 2, -2])
      .map((shift) => y + shift * (labelHeightPx + 2))
      .filter((row) => row >= labelHeightPx / 2 && row <= height - labelHeightPx / 2)
      .find((row) => rows.every((taken) => Math.abs(taken - row) >= labelHeightPx));
    const row = free ?? y;
    rows.push(row);
    const box = { x: left, y: row - labelHeightPx / 2, width: labelWidth, height: labelHeightPx, rx: 4 };
    return shape(
      'g',
      { class: 'marked' },
      ...(x < 0
        ? []
        : [
            shape('line', { x1: x, y1: y, x2: across(step + 0.7), y2: laneOf(to) }),
            shape('circle', { cx: x, cy: y, r: 5 }),
          ]),
      shape('rect', box),
      shape('text', { x: left + labelWidth / 2, y: row }, text),
    );
  });
}
