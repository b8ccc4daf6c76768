import type { RecordedNode, Recording } from '../recording/index.js';
import { memberCard } from '../picture/member-card.js';
import { byId, copyOf, element, part, showText } from '../picture/page-elements.js';
import { nodesOf } from '../recording/index.js';
import { showClient } from './client-card.js';
import { columnsMax, latestIndexes } from './log-grid.js';
import { showLogs } from './log-table.js';
import { showNode } from './node-card.js';
import { RunChart } from './run-chart.js';
import { RunState } from './run-state.js';
import { SequenceChart } from './sequence-chart.js';
import { type PlayedEvent, type Step, formatTime, formatEvent } from './timeline.js';

export interface Run {
  readonly heading: string;
  readonly recording: Recording;
}

/** Shows one step of a recorded simulation: the current event, the messages, the logs and each node's state. */
export class RunView {
  readonly element = copyOf(byId<HTMLTemplateElement>('run'));
  private readonly events: readonly (PlayedEvent | undefined)[];
  private readonly cards: ReadonlyMap<RecordedNode, HTMLElement>;
  private readonly chart: RunChart | SequenceChart;
  private readonly nodes: readonly RecordedNode[];
  private readonly replicas: readonly string[];
  /** Every log index in the displayed simulations. If there are only a few, the log table always shows them all. */
  private readonly indexes: readonly number[];

  /** @param side which of the side-by-side runs this is, as an index into each step's `events` */
  constructor({ heading, recording: { nodes, events } }: Run, steps: readonly Step[], side: number) {
    const lanes = nodes.map(({ name }) => name);
    this.events = steps.map((step) => step.events[side]);
    const isPaired = steps[0]?.events.length === 2;
    this.nodes = nodes;
    this.replicas = nodes.filter(({ kind }) => kind === 'replica').map(({ name }) => name);
    this.indexes = indexesOf(steps, this.replicas);
    part(this.element, '.logs').hidden = this.indexes.length === 0;
    const stateful = new Set(
      steps.flatMap((step) =>
        step.events.flatMap((event) =>
          event === undefined || event.kind === 'arrival' || event.kind === 'message' || event.kind === 'note'
            ? []
            : nodesOf(event),
        ),
      ),
    );
    this.cards = new Map(
      nodes
        .filter(({ kind, name }) => kind === 'replica' || (kind === 'client' && isPaired) || stateful.has(name))
        .map((node) => [node, memberCard()]),
    );
    part(this.element, '.members').append(...this.cards.values());
    part(this.element, '.lane-names').append(
      ...lanes.map((name) => Object.assign(element('li', '', name), { title: name })),
    );
    this.chart = isPaired
      ? new SequenceChart(part(this.element, '.trace-lanes'), lanes, steps, side)
      : new RunChart(lanes, this.events, steps);
    for (const selector of ['h2', 'figcaption']) showText(part(this.element, selector), heading);

    const broken = events.find((event) => event.kind === 'broken');
    const outcome = part(this.element, '.outcome');
    outcome.dataset['broken'] = String(broken !== undefined);
    const ending = events.find((event) => event.kind === 'end')?.text ?? 'How the run ended is not known.';
    showText(outcome, broken ? `Broken at ${formatTime(broken.atMs)}: ${broken.promise}` : ending);
  }

  show(at: number): void {
    const past = this.events.slice(0, at + 1).filter((event) => event !== undefined);
    const state = new RunState(this.nodes);
    for (const event of past) state.apply(event);
    const event = this.events[at];
    const acting = event?.kind === 'arrival' ? event.message.to : event && nodesOf(event)[0];
    for (const [node, card] of this.cards) {
      if (node.kind === 'client' && this.chart instanceof SequenceChart)
        showClient(card, node.name, state.of(node.name));
      else showNode(card, node, state.of(node.name));
      card.toggleAttribute('data-current', node.name === acting);
    }
    const indexes = this.indexes.length <= columnsMax ? this.indexes : latestIndexes(state, this.replicas);
    showLogs(part(this.element, '.logs table'), state, this.replicas, indexes);
    if (this.chart instanceof SequenceChart) this.chart.draw(at);
    else this.chart.draw(part<SVGSVGElement>(this.element, 'svg'), at);

    // After a run has ended, keep showing the guarantee that it violated or, if there is none, its last event.
    const last = past.at(-1);
    const shownEvent = last?.kind === 'end' ? (past.find(({ kind }) => kind === 'broken') ?? last) : event;
    const now = part(this.element, '.now');
    now.dataset['kind'] = shownEvent?.kind ?? 'none';
    showText(
      now,
      shownEvent ? formatEvent(shownEvent) : at === 0 ? 'Nothing has happened yet.' : 'Nothing at this step.',
    );
  }

  /** Highlights each node's displayed values that differ from those in `other`, the simulation shown for comparison. */
  markDifferences(other: RunView): void {
    const factsOf = (card: HTMLElement | undefined): readonly Element[] => [
      ...(card?.querySelectorAll('.badge, .facts span') ?? []),
    ];
    const otherCards = new Map([...other.cards].map(([{ name }, card]) => [name, card]));
    for (const [{ name }, card] of this.cards) {
      const otherFacts = factsOf(otherCards.get(name)).map(({ textContent }) => textContent);
      for (const fact of factsOf(card)) fact.classList.toggle('differs', !otherFacts.includes(fact.textContent));
    }
  }
}

function indexesOf(steps: readonly Step[], replicas: readonly string[]): readonly number[] {
  const indexes = steps.flatMap(({ events }) =>
    events.flatMap((event) =>
      event?.kind === 'entries' && replicas.includes(event.node)
        ? event.terms.map((_term, offset) => event.index + offset)
        : [],
    ),
  );
  return [...new Set(indexes)].sort((one, other) => one - other);
}
