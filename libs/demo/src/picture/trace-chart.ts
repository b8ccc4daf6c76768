/**
 * A message on the chart. Its positions on the horizontal axis are times for a live store, and steps for a recording.
 */
export interface Arrow {
  readonly from: string;
  readonly to: string;
  readonly kind: string;
  readonly isAnswer: boolean;
  readonly text: string;
  readonly sentAt: number;
  /** The time of receipt, or undefined if the message was never received. */
  readonly receivedAt: number | undefined;
  readonly isCurrent?: boolean;
}

export interface TraceWindow {
  readonly lanes: readonly string[];
  readonly laneHeightPx: number;
  readonly fromAt: number;
  readonly toAt: number;
}

/** Maps processes and times to chart positions, in pixels. */
export interface Scales {
  readonly width: number;
  readonly height: number;
  readonly across: (at: number) => number;
  readonly laneOf: (name: string) => number;
}

/** Draws one lane per process, with time from left to right, and an arrow for each message. */
export function drawTrace(
  chart: SVGSVGElement,
  arrows: readonly Arrow[],
  { lanes, laneHeightPx, fromAt, toAt }: TraceWindow,
): Scales {
  const width = Math.max(1, chart.clientWidth);
  const height = laneHeightPx * lanes.length;
  chart.setAttribute('viewBox', `0 0 ${width} ${height}`);
  chart.style.height = `${height}px`;
  const scales: Scales = {
    width,
    height,
    across: (at) => (width * (at - fromAt)) / (toAt - fromAt),
    laneOf: (name) => laneHeightPx * (lanes.indexOf(name) + 0.5),
  };
  chart.replaceChildren(
    ...lanes.map(scales.laneOf).map((y) => shape('line', { class: 'lane', x1: 0, y1: y, x2: width, y2: y })),
    ...arrows
      .filter(({ from, to }) => lanes.includes(from) && lanes.includes(to))
      .map((arrow) => drawArrow(arrow, scales)),
  );
  return scales;
}

function drawArrow(
  { from, to, kind, isAnswer, text, sentAt, receivedAt, isCurrent }: Arrow,
  { across, laneOf }: Scales,
): SVGElement {
  const isLost = receivedAt === undefined;
  const [x1, y1] = [across(sentAt), laneOf(from)];
  const [x2, y2] = isLost ? [x1 + 6, y1 + (laneOf(to) - y1) * 0.42] : [across(receivedAt), laneOf(to)];
  const arrow = shape(
    'g',
    { 'data-said': isLost ? 'lost' : kind },
    shape('title', {}, `${from} to ${to}: ${text}${isLost ? ' (not delivered)' : ''}`),
    shape('line', { x1, y1, x2, y2 }),
    shape('circle', { cx: x2, cy: y2, r: isCurrent ? 4 : 2.6 }),
  );
  arrow.toggleAttribute('data-answer', isAnswer);
  arrow.toggleAttribute('data-current', isCurrent === true);
  return arrow;
}

export function shape(
  tag: string,
  attributes: Readonly<Record<string, string | number>>,
  ...children: readonly (Node | string)[]
): SVGElement {
  const made = document.createElementNS('http://www.w3.org/2000/svg', tag);
  for (const [name, value] of Object.entries(attributes)) made.setAttribute(name, String(value));
  made.append(...children);
  return made;
}
