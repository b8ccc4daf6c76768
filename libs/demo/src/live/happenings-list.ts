import { element } from '../picture/page-elements.js';
import type { ClusterEvent } from './cluster-story.js';

const shownMax = 60;

/** Lists the events since the page was opened, latest first. */
export class HappeningsList {
  /** @param latest an element that repeats the latest event, for layouts in which the list is out of view */
  constructor(
    private readonly list: HTMLElement,
    private readonly latest: HTMLElement,
  ) {}

  add(happenings: readonly ClusterEvent[], at: Date): void {
    for (const { tone, text } of happenings) {
      const time = element('time', '', at.toLocaleTimeString('en-GB'));
      time.dateTime = at.toISOString();
      const item = element('li', '', time, element('span', '', text));
      item.dataset['happening'] = tone;
      this.list.prepend(item);
      this.latest.replaceChildren(item.cloneNode(true));
    }
    while (this.list.childElementCount > shownMax) this.list.lastElementChild?.remove();
  }
}
