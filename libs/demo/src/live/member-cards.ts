import type { LabProcess, MemberView, MessageTrace } from '@toystore/contracts';
import { isOpen } from './cluster-story.js';
import { commandsFor } from '../control/lab-control.js';
import { showLog } from '../picture/log-row.js';
import { arrange, element, part, showText, showTexts } from '../picture/page-elements.js';
import { memberCard } from '../picture/member-card.js';
import { offer, type OnCommand, processButtons } from './process-buttons.js';
import { logFacts, memberFacts, badgeOf } from './words.js';

interface Card {
  readonly element: HTMLElement;
  /** The member's last reported log state, which is shown dimmed while the member is down. */
  last: MemberView | undefined;
}

/** Shows one card per member, with its role, its term and its log length relative to the longest log. */
export class MemberCards {
  private readonly cards = new Map<string, Card>();

  /** @param onCommand undefined if the page has no access to the process supervisor. The cards then have no buttons. */
  constructor(
    private readonly list: HTMLElement,
    private readonly onCommand: OnCommand | undefined,
  ) {}

  show(members: readonly MemberView[]): void {
    const shown = members.map((member) => ({ member, card: this.cardOf(member.id) }));
    for (const { member, card } of shown) if (isOpen(member)) card.last = member;
    const longest = Math.max(1, ...shown.map(({ card }) => card.last?.lastLogIndex ?? 0));
    for (const { member, card } of shown) showMember(card, member, { members, longest });
    const ids = new Set(members.map(({ id }) => id));
    for (const id of [...this.cards.keys()]) if (!ids.has(id)) this.cards.delete(id);
    arrange(
      this.list,
      shown.map(({ card }) => card.element),
    );
  }

  showLogs(logs: readonly MessageTrace[]): void {
    for (const log of logs) {
      const card = this.cards.get(log.replica);
      if (card) showLog(part(card.element, '.entries'), log);
    }
  }

  /** Shows each process's buttons. Only the supervisor knows if an unresponsive one is paused, partitioned or dead. */
  offerCommands(processes: readonly LabProcess[]): void {
    for (const { name, state } of processes) {
      const card = this.cards.get(name);
      if (card) offer(card.element, commandsFor[state]);
    }
  }

  private cardOf(id: string): Card {
    const known = this.cards.get(id);
    if (known) return known;
    const card: Card = { element: memberCard(), last: undefined };
    card.element.dataset['member'] = id;
    showText(part(card.element, '.member-name'), id);
    labelPicture(part(card.element, '.log'), 'Log length');
    labelPicture(part(card.element, '.entries'), 'Last entries');
    if (this.onCommand) part(card.element, '.member-commands').append(...processButtons(id, this.onCommand));
    offer(card.element, []);
    this.cards.set(id, card);
    return card;
  }
}

/** Labels a graphic of a member's log. Both are hidden from screen readers, which get the same numbers as text. */
function labelPicture(picture: HTMLElement, label: string): void {
  const row = element('div', 'log-picture');
  row.setAttribute('aria-hidden', 'true');
  picture.replaceWith(row);
  row.append(label, picture);
}

function showMember(
  { element: card, last }: Card,
  member: MemberView,
  { members, longest }: { readonly members: readonly MemberView[]; readonly longest: number },
): void {
  const { badge, tone } = badgeOf(member);
  card.dataset['standing'] = tone;
  showText(part(card, '.badge'), badge);
  showTexts(part(card, '.member-facts'), memberFacts(member, members));
  showTexts(part(card, '.log-facts'), last === undefined ? [] : logFacts(last));
  const share = (index: number | null | undefined): string => `${Math.round((100 * (index ?? 0)) / longest)}%`;
  // The widths are set through the DOM, because the content security policy blocks style attributes in markup.
  part(card, '.log-written').style.width = share(last?.lastLogIndex);
  part(card, '.log-committed').style.width = share(last?.commitIndex);
}
