import type { LabProcess } from '@toystore/contracts';
import { commandsFor } from '../control/lab-control.js';
import { arrange, part, showText, showTexts } from '../picture/page-elements.js';
import { memberCard } from '../picture/member-card.js';
import { offer, type OnCommand, processButtons } from './process-buttons.js';

const badges: Readonly<Record<LabProcess['state'], { readonly badge: string; readonly tone: string }>> = {
  running: { badge: 'running', tone: 'follows' },
  paused: { badge: 'paused', tone: 'dead' },
  dead: { badge: 'down', tone: 'dead' },
};

/** Shows one card per frontend, with the process state that the lab (the local process supervisor) reports. */
export class FrontendCards {
  private readonly cards = new Map<string, HTMLElement>();

  constructor(
    private readonly list: HTMLElement,
    private readonly onCommand: OnCommand,
  ) {}

  show(processes: readonly LabProcess[]): void {
    const frontends = processes.filter(({ kind }) => kind === 'frontend');
    arrange(
      this.list,
      frontends.map((frontend) => this.shown(frontend)),
    );
  }

  private shown({ name, state, url }: LabProcess): HTMLElement {
    const card = this.cards.get(name) ?? this.newCard(name);
    const { badge, tone } = badges[state];
    card.dataset['standing'] = tone;
    showText(part(card, '.badge'), badge);
    showTexts(part(card, '.member-facts'), [url === location.origin ? 'Serves this page.' : url]);
    offer(card, commandsFor[state]);
    return card;
  }

  private newCard(name: string): HTMLElement {
    const card = memberCard();
    card.dataset['member'] = name;
    showText(part(card, '.member-name'), name);
    for (const unused of ['.log', '.entries', '.log-facts']) part(card, unused).remove();
    part(card, '.member-commands').append(...processButtons(name, this.onCommand));
    this.cards.set(name, card);
    return card;
  }
}
