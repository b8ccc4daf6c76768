import { part, showText, showTexts } from '../picture/page-elements.js';
import type { NodeState } from './run-state.js';

const messagesShownMax = 6;

/**
 * Fills a card with a client's requests and responses, numbered because their order can be what violates a guarantee.
 */
export function showClient(card: HTMLElement, name: string, { messages }: NodeState): void {
  const responseCount = messages.filter(({ to }) => to === name).length;
  const openCount = messages.length - 2 * responseCount;
  card.dataset['member'] = name;
  card.dataset['standing'] = 'client';
  showText(part(card, '.member-name'), name);
  showText(part(card, '.badge'), openCount > 0 ? `${openCount} without response` : 'not waiting');
  const lines = messages.map(
    ({ from, to, text }, offset) => `${offset + 1}. ${from === name ? `to ${to}` : `from ${from}`}: ${text}`,
  );
  showTexts(part(card, '.member-facts'), lines.slice(-messagesShownMax));
}
