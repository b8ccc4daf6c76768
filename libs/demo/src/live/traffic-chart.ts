import type { TrafficMark, TrafficView } from '@toystore/contracts';
import { element, part } from '../picture/page-elements.js';
import { shape } from '../picture/trace-chart.js';
import {
  areaPath,
  ceiling,
  latencyHeight,
  linePath,
  placeLabels,
  plotHeight,
  plotWidth,
  smoothed,
} from './traffic-plot.js';
import { describeOutage } from './traffic-words.js';

const labelRows = 3;
/** The padding of a label and the width of one letter, in pixels. */
const labelPaddingPx = 14;
const letterPx = 6.8;
const boldLetterPx = 8.4;

/** Charts the last 30 seconds: orders and reads per second, order latency, and the injected faults. */
export class TrafficChart {
  private readonly marks: HTMLElement;
  private readonly gaps: SVGElement;

  /** @param copy an element that repeats the order rate, for layouts in which the chart is out of view */
  constructor(
    private readonly chart: HTMLElement,
    private readonly copy: HTMLElement,
  ) {
    this.marks = part(chart, '.marks');
    this.gaps = part<SVGElement>(chart, '.gaps');
  }

  show({ orders, reads, p50Ms, p99Ms, marks, tickMs }: TrafficView): void {
    const perSecond = (counts: readonly number[]): readonly number[] =>
      smoothed(counts).map((count) => (count * 1_000) / tickMs);
    const [ordersPerSecond, readsPerSecond] = [perSecond(orders), perSecond(reads)];
    const most = ceiling(Math.max(10, ...ordersPerSecond, ...readsPerSecond));
    const height = (rate: number): number => plotHeight * (1 - rate / most);
    this.draw('.orders-area', areaPath(ordersPerSecond.map(height)));
    this.draw('.orders', linePath(ordersPerSecond.map(height)));
    this.draw('.reads', linePath(readsPerSecond.map(height)));
    this.draw('.p50', linePath(p50Ms.map((ms) => (ms === null ? null : latencyHeight(ms)))));
    this.draw('.p99', linePath(p99Ms.map((ms) => (ms === null ? null : latencyHeight(ms)))));
    part(this.chart, '.most').textContent = `${most}/s`;
    const spanMs = plotWidth * tickMs;
    const seen = marks.filter(({ agoMs }) => agoMs < spanMs);
    this.showGaps(seen, tickMs);
    this.showMarks(seen, spanMs);
    this.copy.replaceChildren(part(this.chart, 'svg').cloneNode(true), element('span', 'scale most', 'orders/s'));
  }

  private draw(line: string, path: string): void {
    part<SVGPathElement>(this.chart, line).setAttribute('d', path);
  }

  /** Draws the periods without an acknowledged order over the lines, because smoothing would hide a 100 ms outage. */
  private showGaps(marks: readonly TrafficMark[], tickMs: number): void {
    this.gaps.replaceChildren(
      ...marks.flatMap(({ agoMs, silentMs }) => {
        if (silentMs === null || silentMs < tickMs / 2) return [];
        const width = Math.max(1, Math.min(silentMs, agoMs) / tickMs);
        return [shape('rect', { x: plotWidth - agoMs / tickMs, width, height: plotHeight })];
      }),
    );
  }

  private showMarks(marks: readonly TrafficMark[], spanMs: number): void {
    const widthPx = Math.max(1, this.marks.clientWidth);
    const texts = marks.map((mark) => ({ what: mark.text, silent: describeOutage(mark) }));
    const places = placeLabels(
      marks.map(({ agoMs }, offset) => {
        const { what = '', silent = '' } = texts[offset] ?? {};
        return {
          at: 1 - agoMs / spanMs,
          width: (labelPaddingPx + letterPx * what.length + boldLetterPx * silent.length) / widthPx,
        };
      }),
      labelRows,
    );
    this.marks.replaceChildren(
      ...marks.flatMap(({ kind, agoMs }, offset) => {
        const line = document.createElement('i');
        line.dataset['mark'] = kind;
        line.style.left = `${100 * (1 - agoMs / spanMs)}%`;
        const place = places[offset];
        if (place === undefined) return [line];
        const { what = '', silent = '' } = texts[offset] ?? {};
        const label = element('span', '', what);
        label.dataset['mark'] = kind;
        label.style.left = `${100 * place.left}%`;
        label.style.top = `${place.row * 1.35}rem`;
        if (silent !== '') label.append(' ', element('strong', '', silent));
        return [line, label];
      }),
    );
  }
}
