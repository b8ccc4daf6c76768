import { element } from '../picture/page-elements.js';
import { differs, isMove, type Message, type PlayedEvent, type Step, formatEvent } from './timeline.js';

const rowsShownMax = 150;

/** What a row draws: an arrow between two lanes, a remark on one lane, or a band across all of them. */
type Row =
  | { readonly kind: 'arrow'; readonly message: Message; readonly text: string; readonly delivery: Delivery }
  | { readonly kind: 'remark'; readonly node: string; readonly text: string }
  | { readonly kind: 'move' | 'broken'; readonly text: string };

type Delivery = 'received' | 'lost' | 'delayed';

/** Draws one of two compared runs as a sequence diagram. Time runs downwards, so every arrow has room for its label. */
export class SequenceChart {
  private readonly list = element('ol', 'sequence');
  private readonly lanes: readonly string[];
  private readonly rows: readonly { readonly at: number; readonly row: Row; readonly isDifferent: boolean }[];

  /** @param side which of the side-by-side runs this is, as an index into each step's `events` */
  constructor(within: HTMLElement, names: readonly string[], steps: readonly Step[], side: number) {
    const arrivals = steps.flatMap(({ events }) => events.filter((event) => event?.kind === 'arrival'));
    const delayed = new Set(arrivals.map(({ message }) => message));
    // Collect the nodes of both compared runs, so that the two diagrams have the same lanes.
    const used = new Set(steps.flatMap(({ events }) => events.flatMap((event) => lanesOf(rowOf(event, delayed)))));
    this.lanes = names.filter((name) => used.has(name));
    this.rows = steps.flatMap((step, at) => {
      const row = rowOf(step.events[side], delayed);
      return row === undefined ? [] : [{ at, row, isDifferent: differs(step) }];
    });
    this.list.tabIndex = 0;
    this.list.setAttribute('aria-label', 'Messages up to this step');
    this.list.style.setProperty('--lanes', String(this.lanes.length));
    const heads = this.lanes.map((name) => Object.assign(element('li', '', name), { title: name }));
    within.replaceChildren(element('ul', 'sequence-lanes', ...heads), this.list);
  }

  draw(now: number): void {
    const past = this.rows.filter(({ at }) => at <= now).slice(-rowsShownMax);
    this.list.replaceChildren(
      ...past.map(({ at, row, isDifferent }) => {
        const item = this.itemOf(row);
        item.toggleAttribute('data-differs', isDifferent);
        item.toggleAttribute('data-current', at === now);
        return item;
      }),
    );
    this.list.scrollTop = this.list.scrollHeight;
  }

  private itemOf(row: Row): HTMLElement {
    const item = element('li', `row-${row.kind}`, element('span', 'label', row.text));
    const places = lanesOf(row).map((name) => (100 * (this.lanes.indexOf(name) + 0.5)) / this.lanes.length);
    const [from, to = from] = places;
    if (from === undefined || to === undefined) return item;
    item.style.setProperty('--left', `${Math.min(from, to)}%`);
    item.style.setProperty('--right', `${Math.max(from, to)}%`);
    if (row.kind !== 'arrow') return item;
    item.title = formatEvent(row.message);
    item.dataset['said'] = row.delivery === 'lost' ? 'lost' : row.message.topic;
    item.dataset['fate'] = row.delivery;
    item.append(element('span', `shaft ${from < to ? 'rightwards' : 'leftwards'}`));
    return item;
  }
}

function lanesOf(row: Row | undefined): readonly string[] {
  if (row?.kind === 'arrow') return [row.message.from, row.message.to];
  return row?.kind === 'remark' ? [row.node] : [];
}

/** Returns the diagram row for an event, or undefined if only the node cards and the log table show that event. */
function rowOf(event: PlayedEvent | undefined, delayed: ReadonlySet<Message>): Row | undefined {
  switch (event?.kind) {
    case 'message': {
      const delivery = event.heardMs === null ? 'lost' : delayed.has(event) ? 'delayed' : 'received';
      return {
        kind: 'arrow',
        message: event,
        delivery,
        text: labelOf(event) + (delivery === 'delayed' ? ' (delayed)' : ''),
      };
    }
    case 'arrival':
      return {
        kind: 'arrow',
        message: event.message,
        delivery: 'received',
        text: `${labelOf(event.message)} (arrives late)`,
      };
    case 'broken':
      return { kind: 'broken', text: `Broken: ${event.promise}` };
    case 'note': {
      const { node, text } = event;
      return node === undefined || isMove(event) ? { kind: 'move', text } : { kind: 'remark', node, text };
    }
    case 'role':
      return event.role === 'leader'
        ? { kind: 'remark', node: event.node, text: `★ ${formatEvent(event)}` }
        : undefined;
    case 'commit':
    case 'process':
    case 'value':
      return { kind: 'remark', node: event.node, text: formatEvent(event) };
    default:
      return undefined;
  }
}

function labelOf({ label, text }: Message): string {
  return label ?? text;
}
