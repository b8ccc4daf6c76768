import { type Arrow, drawTrace, type Scales, shape } from '../picture/trace-chart.js';
import { markedMessages } from './marked-messages.js';
import { type PlayedEvent, type Step, formatEvent } from './timeline.js';

const stepWidthPx = 17;
/** The chart's right margin in playback steps, which leaves room for the arrows of messages in flight. */
const stepsAhead = 4;
const arrowsMax = 200;

/** A range of steps during which a node is the leader or is not running. */
interface Span {
  readonly node: string;
  readonly kind: 'leads' | 'down';
  readonly fromAt: number;
  toAt: number;
}

/** The message trace of one run. Its axis counts steps, because events are spread very unevenly over time. */
export class RunChart {
  private readonly arrows: readonly Arrow[];
  private readonly spans: readonly Span[];

  /** @param events the simulation event to draw at each playback step, if there is one */
  constructor(
    private readonly lanes: readonly string[],
    private readonly events: readonly (PlayedEvent | undefined)[],
    steps: readonly Step[],
  ) {
    this.arrows = arrowsOf(events, steps);
    this.spans = spansOf(events);
  }

  draw(chart: SVGSVGElement, at: number): void {
    const { lanes } = this;
    const count = Math.max(2 * stepsAhead, Math.round(chart.clientWidth / stepWidthPx));
    const fromAt = Math.max(0, at + stepsAhead - count);
    const arrows = this.arrows
      .filter(({ sentAt, receivedAt }) => sentAt <= at && (receivedAt ?? sentAt) >= fromAt)
      .slice(-arrowsMax)
      .map((arrow) => ({ ...arrow, isCurrent: arrow.sentAt === at || arrow.receivedAt === at }));
    const laneHeightPx = Math.max(22, Math.min(50, Math.round(180 / lanes.length)));
    const scales = drawTrace(chart, arrows, { lanes, laneHeightPx, fromAt, toAt: fromAt + count });
    const { across, laneOf, height } = scales;
    chart.prepend(
      shape('rect', { class: 'cursor', x: across(at - 0.5), width: stepWidthPx, height, rx: 4 }),
      ...this.spans
        .filter((span) => span.fromAt <= at && span.toAt >= fromAt)
        .map((span) => {
          const [x1, x2, y] = [
            across(Math.max(span.fromAt, fromAt)),
            across(Math.min(span.toAt, at)),
            laneOf(span.node),
          ];
          return shape('line', { class: `span ${span.kind}`, x1, x2, y1: y, y2: y });
        }),
    );
    chart.append(
      ...this.events
        .slice(fromAt, at + 1)
        .flatMap((event, offset) => (event ? marksOf(event, across(fromAt + offset), scales) : [])),
      ...markedMessages(this.events, at, scales),
    );
  }
}

function arrowsOf(events: readonly (PlayedEvent | undefined)[], steps: readonly Step[]): readonly Arrow[] {
  const arrivals = new Map(events.flatMap((event, at) => (event?.kind === 'arrival' ? [[event.message, at]] : [])));
  return events.flatMap((event, sentAt) => {
    if (event?.kind !== 'message') return [];
    const { from, to, topic: kind, isAnswer, text, heardMs } = event;
    const receivedAt =
      heardMs === null ? undefined : (arrivals.get(event) ?? Math.max(sentAt + 1, firstStepFrom(steps, heardMs)) - 0.3);
    return [{ from, to, kind, isAnswer, text, sentAt, receivedAt }];
  });
}

function firstStepFrom(steps: readonly Step[], ms: number): number {
  let [low, high] = [0, steps.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if ((steps[middle] as Step).atMs < ms) low = middle + 1;
    else high = middle;
  }
  return low;
}

function spansOf(events: readonly (PlayedEvent | undefined)[]): readonly Span[] {
  const spans: Span[] = [];
  const open = { leads: new Map<string, Span>(), down: new Map<string, Span>() };
  events.forEach((event, at) => {
    if (event?.kind !== 'role' && event?.kind !== 'process') return;
    const { node } = event;
    const end = (kind: Span['kind']): void => {
      const span = open[kind].get(node);
      if (span) span.toAt = Math.min(span.toAt, at);
    };
    const kind = event.kind === 'role' ? 'leads' : 'down';
    end(kind);
    if (event.kind === 'process' && event.state === 'dead') end('leads');
    if (event.kind === 'role' ? event.role !== 'leader' : event.state === 'running') return;
    const span: Span = { node, kind, fromAt: at, toAt: Infinity };
    spans.push(span);
    open[kind].set(node, span);
  });
  return spans;
}

const signs = {
  vote: '✓',
  entries: '□',
  commit: '■',
  value: '◆',
  note: '•',
  dead: '✕',
  paused: '‖',
  running: '↻',
  cut: '✂',
  mend: '↔',
};

function marksOf(event: PlayedEvent, x: number, { laneOf, height }: Scales): readonly SVGElement[] {
  const mark = (node: string, sign: string): SVGElement =>
    shape('text', { class: 'sign', x, y: laneOf(node) }, shape('title', {}, formatEvent(event)), sign);
  switch (event.kind) {
    case 'broken':
      return [shape('line', { class: 'break', x1: x, x2: x, y1: 0, y2: height })];
    case 'cut':
    case 'mend':
      return [event.from, event.to].map((node) => mark(node, signs[event.kind]));
    case 'role':
      return [mark(event.node, event.role === 'leader' ? '★' : '•')];
    case 'process':
      return [mark(event.node, signs[event.state])];
    case 'message':
    case 'arrival':
    case 'end':
      return [];
    default:
      return event.node === undefined ? [] : [mark(event.node, signs[event.kind])];
  }
}
