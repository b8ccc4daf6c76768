import { element } from './page-elements.js';

/** Creates the empty UI card that shows one process, on the live page or in the playback of a recording. */
export function memberCard(): HTMLElement {
  const log = element('div', 'log', element('span', 'log-written'), element('span', 'log-committed'));
  const entries = element('div', 'entries');
  for (const picture of [log, entries]) picture.setAttribute('aria-hidden', 'true');
  return element(
    'li',
    'member',
    element('div', 'member-head', element('h3', 'member-name'), element('span', 'badge')),
    element('p', 'member-facts facts'),
    log,
    entries,
    element('p', 'log-facts facts'),
    element('div', 'member-commands'),
  );
}
