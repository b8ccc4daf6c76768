import type { RecordedNode, Recording } from '@toystore/contracts/recording';
import { memberCard } from '../picture/member-card.js';
import { byId, copyOf, element, part, showText } from '../picture/page-elements.js';
import { nodesOf } from '../recording/index.js';
import { showNode } from './node-card.js';
import { RunChart } from './run-chart.js';
import { RunState } from './run-state.js';
import { type PlayedEvent, type Step, timeWords, wordsOf } from './timeline.js';

export interface Run {
  readonly heading: string;
  readonly recording: Recording;
}

/** One run at one step: what happens, the message trace, a card for each node. */
export class RunView {
  readonly element = copyOf(byId<HTMLTemplateElement>('run'));
  private readonly events: readonly (PlayedEvent | undefined)[];
  private readonly cards: ReadonlyMap<RecordedNode, HTMLElement>;
  private readonly chart: RunChart;

  /** @param side which of a step's events are this run's */
  constructor({ heading, recording: { nodes, events } }: Run, steps: readonly Step[], side: number) {
    const lanes = nodes.map(({ name }) => name);
    this.events = steps.map((step) => step.events[side]);
    this.chart = new RunChart(lanes, this.events, steps);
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
      nodes.filter(({ kind, name }) => kind === 'replica' || stateful.has(name)).map((node) => [node, memberCard()]),
    );
    part(this.element, '.members').append(...this.cards.values());
    part(this.element, '.lane-names').append(
      ...lanes.map((name) => Object.assign(element('li', '', name), { title: name })),
    );
    for (const selector of ['h2', 'figcaption']) showText(part(this.element, selector), heading);

    const broken = events.find((event) => event.kind === 'broken');
    const outcome = part(this.element, '.outcome');
    outcome.dataset['broken'] = String(broken !== undefined);
    const ending = events.find((event) => event.kind === 'end')?.text ?? 'How the run ended is not known.';
    showText(outcome, broken ? `Broken at ${timeWords(broken.atMs)}: ${broken.promise}` : ending);
  }

  show(at: number): void {
    const past = this.events.slice(0, at + 1).filter((event) => event !== undefined);
    const state = new RunState();
    for (const event of past) state.apply(event);
    const event = this.events[at];
    const acting = event?.kind === 'arrival' ? event.message.to : event && nodesOf(event)[0];
    for (const [node, card] of this.cards) {
      showNode(card, node, state.of(node.name));
      card.toggleAttribute('data-current', node.name === acting);
    }
    this.chart.draw(part<SVGSVGElement>(this.element, 'svg'), at);

    // A run that is over goes on showing how it ended.
    const last = past.at(-1);
    const told = last?.kind === 'end' ? (past.find(({ kind }) => kind === 'broken') ?? last) : event;
    const now = part(this.element, '.now');
    now.dataset['kind'] = told?.kind ?? 'none';
    showText(now, told ? wordsOf(told) : at === 0 ? 'Nothing has happened yet.' : 'Nothing at this step.');
  }

  /** Marks what a card says that the same node's card in the other run does not. */
  markDifferences(other: RunView): void {
    const factsOf = (card: HTMLElement | undefined): readonly Element[] => [
      ...(card?.querySelectorAll('.facts span') ?? []),
    ];
    const twins = new Map([...other.cards].map(([{ name }, card]) => [name, card]));
    for (const [{ name }, card] of this.cards) {
      const said = factsOf(twins.get(name)).map(({ textContent }) => textContent);
      for (const fact of factsOf(card)) fact.classList.toggle('differs', !said.includes(fact.textContent));
    }
  }
}
