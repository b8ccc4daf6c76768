import type { Delivery } from './trace-memory.js';

const laneHeightPx = 62;
/** Who has not heard it by then never will, or hangs. */
const lostAfterMs = 400;
const svg = 'http://www.w3.org/2000/svg';

export interface TraceWindow {
  readonly fromMs: number;
  readonly toMs: number;
  /** Until when it is known what was heard. */
  readonly knownMs: number;
}

/** One line a replica, time from left to right, and an arrow for each message: from when it was sent to when it was heard. */
export function drawTrace(
  chart: SVGSVGElement,
  replicas: readonly string[],
  said: readonly Delivery[],
  { fromMs, toMs, knownMs }: TraceWindow,
): void {
  const width = Math.max(1, chart.clientWidth);
  const height = laneHeightPx * replicas.length;
  chart.setAttribute('viewBox', `0 0 ${width} ${height}`);
  chart.style.height = `${height}px`;
  const across = (atMs: number): number => (width * (atMs - fromMs)) / (toMs - fromMs);
  const laneOf = (id: string): number => laneHeightPx * (replicas.indexOf(id) + 0.5);
  const lanes = replicas.map((id) => line('lane', { x: 0, y: laneOf(id) }, { x: width, y: laneOf(id) }));
  const arrows = said.flatMap(({ from, to, kind, isAnswer, text, sentMs, heardMs }) => {
    const beganMs = sentMs ?? heardMs;
    if (beganMs === undefined || !replicas.includes(from) || !replicas.includes(to)) return [];
    const isLost = heardMs === undefined && knownMs - beganMs > lostAfterMs;
    if (heardMs === undefined && !isLost) return [];
    const start = { x: across(beganMs), y: laneOf(from) };
    const way = laneOf(to) - start.y;
    const end = isLost ? { x: start.x + 6, y: start.y + way / 3 } : { x: across(heardMs ?? beganMs), y: laneOf(to) };
    const arrow = document.createElementNS(svg, 'g');
    arrow.dataset['said'] = isLost ? 'lost' : kind;
    if (isAnswer) arrow.dataset['answer'] = '';
    const title = document.createElementNS(svg, 'title');
    title.textContent = `${from} to ${to}: ${text}${isLost ? ' (not heard)' : ''}`;
    const head = document.createElementNS(svg, 'circle');
    head.setAttribute('cx', String(end.x));
    head.setAttribute('cy', String(end.y));
    head.setAttribute('r', '2.6');
    arrow.append(title, line('', start, end), head);
    return [arrow];
  });
  chart.replaceChildren(...lanes, ...arrows);
}

interface Point {
  readonly x: number;
  readonly y: number;
}

function line(className: string, from: Point, to: Point): SVGLineElement {
  const drawn = document.createElementNS(svg, 'line');
  if (className !== '') drawn.setAttribute('class', className);
  const ends = { x1: from.x, y1: from.y, x2: to.x, y2: to.y };
  for (const [name, value] of Object.entries(ends)) drawn.setAttribute(name, value.toFixed(1));
  return drawn;
}
