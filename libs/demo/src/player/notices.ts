import { byId, element } from '../picture/page-elements.js';

/** Shows a progress or error notice. An empty list clears it. */
export function showNotice(tone: 'plain' | 'warn' | 'bad', messages: readonly string[]): void {
  byId('notices').dataset['tone'] = tone;
  byId('notices').replaceChildren(...messages.map((message) => element('p', '', message)));
}

export const serverGone =
  'The command that served this page has ended. Run it again, and open the address that it prints.';
