import { element } from '../picture/page-elements.js';
import { differs, isLandmark, type Step, formatTime, formatEvent } from './timeline.js';

/** How many playback steps the list shows before and after the current step. */
const reach = 60;

/** Lists the playback steps around the current one. If two runs are compared, a shared event is listed once. */
export function showSteps(list: HTMLElement, steps: readonly Step[], at: number): void {
  const first = Math.max(0, at - reach);
  const rows = steps.slice(first, at + reach).map((step, offset) => {
    const cells = (differs(step) ? step.events : step.events.slice(0, 1)).map((event) => {
      const cell = element('span', '', event ? formatEvent(event) : first + offset === 0 ? 'The run begins.' : '–');
      cell.dataset['kind'] = event?.kind ?? 'none';
      return cell;
    });
    const row = element('li', isLandmark(step) ? 'landmark' : '', element('time', '', formatTime(step.atMs)), ...cells);
    row.dataset['step'] = String(first + offset);
    return row;
  });
  list.replaceChildren(...rows);
  const current = rows[at - first] as HTMLElement;
  current.setAttribute('aria-current', 'step');
  // `scrollIntoView` is avoided because it would also scroll the page.
  list.scrollTop = current.offsetTop + current.offsetHeight / 2 - list.clientHeight * 0.65;
}
