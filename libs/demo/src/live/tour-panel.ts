import type { TourResult, TourStep } from '@toystore/contracts';
import { sendCommand, type LabAccess } from '../control/lab-control.js';
import { byId, part, showText } from '../picture/page-elements.js';
import { whenPressed } from './process-buttons.js';

/** The time limit of a step of the guided tour, which may have to wait for elections and restarts. */
const stepLimitMs = 240_000;

const closedKey = 'lab-tour-closed';

/** The guided tour. The lab runs each step, and the panel shows a hint before it and an explanation after it. */
export class TourPanel {
  private readonly details = byId<HTMLDetailsElement>('tour');
  private readonly list = byId('tour-steps');

  /** Opens the panel unless the visitor has closed it before. The focus stays where it is, so no key starts a step by accident. */
  constructor(private readonly access: LabAccess) {
    if (!wasClosed()) this.details.open = true;
    this.details.addEventListener('toggle', () => {
      if (!this.details.open) rememberClosed();
    });
  }

  async show(): Promise<void> {
    const response = await sendCommand<{ readonly steps: readonly TourStep[] }>(this.access, { kind: 'tour' });
    if (response.kind !== 'done') return;
    const template = byId<HTMLTemplateElement>('tour-step');
    this.list.replaceChildren(
      ...response.body.steps.map(({ id, title, look, why }) => {
        const row = part(template.content.cloneNode(true) as DocumentFragment, 'li');
        const button = part<HTMLButtonElement>(row, 'button');
        showText(button, title);
        showText(part(row, '.tour-look'), look);
        showText(part(row, '.tour-why'), why);
        whenPressed(button, () => this.take(id, row));
        return row;
      }),
    );
    offerNext(this.list.firstElementChild);
  }

  open(): void {
    this.details.open = true;
    const next = this.list.querySelector('[data-step="next"]') ?? this.list.firstElementChild;
    next?.querySelector('button')?.focus();
  }

  private async take(step: string, row: HTMLElement): Promise<void> {
    const found = part(row, '.tour-found');
    row.dataset['step'] = 'begun';
    showText(found, 'Running …');
    const response = await sendCommand<TourResult>(this.access, { kind: 'tour', step }, stepLimitMs);
    const hasPassed = response.kind === 'done' && response.body.ok;
    row.dataset['step'] = response.kind !== 'done' ? 'unfinished' : hasPassed ? 'kept' : 'broken';
    showText(
      found,
      response.kind === 'done'
        ? response.body.found
        : `This step could not finish. ${response.kind === 'refused' ? response.why : 'The lab does not respond.'}`,
    );
    if (!hasPassed) return;
    offerNext(row.nextElementSibling);
    // A step can take minutes, and a visitor who has moved on keeps their place.
    if (row.contains(document.activeElement)) row.nextElementSibling?.querySelector('button')?.focus();
  }
}

/** Highlights a tour step that has not run yet as the next one, which reveals its hint about what to watch. */
function offerNext(row: Element | null): void {
  if (row instanceof HTMLElement && row.dataset['step'] === undefined) row.dataset['step'] = 'next';
}

function wasClosed(): boolean {
  try {
    return localStorage.getItem(closedKey) !== null;
  } catch {
    // The browser blocks storage, so every visit counts as the first.
    return false;
  }
}

function rememberClosed(): void {
  try {
    localStorage.setItem(closedKey, 'yes');
  } catch {
    // The browser blocks storage, so the tour opens again on the next visit.
  }
}
