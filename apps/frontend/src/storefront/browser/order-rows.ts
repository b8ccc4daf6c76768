import { withText } from './elements.js';
import { describeOrder, timeFormat } from './messages.js';
import { maySendAgain, type OpenPurchase } from './open-purchases.js';
import { type Purchase, totalOf } from './purchase.js';
import type { Receipt } from './receipts.js';

interface Row {
  readonly item: HTMLLIElement;
  /** The browser's clock, which sorts the rows. */
  readonly atMs: number;
}

/** The rows of "Your orders". A row that has not changed stays in the page, so that its button keeps the focus. */
export class OrderRows {
  /** The items by their markup. */
  private shown: Map<string, HTMLLIElement> = new Map();

  constructor(private readonly list: HTMLElement) {}

  show(rows: readonly Row[]): void {
    const before = this.shown;
    const items = [...rows].sort((a, b) => b.atMs - a.atMs).map(({ item }) => item);
    this.shown = new Map(items.map((item) => [item.outerHTML, before.get(item.outerHTML) ?? item]));
    for (const [markup, item] of before) if (!this.shown.has(markup)) item.remove();
    let next = this.list.firstElementChild;
    for (const item of this.shown.values()) {
      if (item === next) next = item.nextElementSibling;
      else this.list.insertBefore(item, next);
    }
  }
}

export function receiptRow(
  { purchase, cost, orderNumber, isLost, placedAtMs }: Receipt,
  time: string | undefined,
): Row {
  const mark = isLost === true ? [withText('strong', 'Lost: the store no longer has this order.')] : [];
  const item = itemOf(purchase, cost, [...mark, ...timeOf(Date.parse(time ?? ''))]);
  const number = item.appendChild(withText('span', `order ${orderNumber}`));
  number.className = 'number';
  return { item, atMs: placedAtMs };
}

export function unconfirmedRow(open: OpenPurchase, confirmAgain: (open: OpenPurchase) => void): Row {
  const { purchase, sinceMs } = open;
  const button = withText('button', 'Place it if it is missing');
  button.className = 'button quiet small';
  button.ariaHasPopup = 'dialog';
  button.addEventListener('click', () => confirmAgain(open));
  const item = itemOf(purchase, purchase.offer && totalOf(purchase.offer, purchase.quantity), [
    withText('strong', 'Not confirmed: it may have been placed.'),
    ...timeOf(sinceMs),
    maySendAgain(open) ? button : 'Ask the shop whether it has this order.',
  ]);
  return { item, atMs: sinceMs };
}

export function failureRow({ purchase, reason, atMs }: { purchase: Purchase; reason: string; atMs: number }): Row {
  return { item: itemOf(purchase, undefined, [withText('strong', reason)]), atMs };
}

function itemOf(purchase: Purchase, cost: number | undefined, details: readonly (Node | string)[]): HTMLLIElement {
  const item = document.createElement('li');
  item.dataset['key'] = purchase.key;
  const text = item.appendChild(document.createElement('div'));
  text.appendChild(withText('span', describeOrder(purchase, cost))).className = 'description';
  for (const detail of details) text.append(' ', detail);
  return item;
}

function timeOf(ms: number): HTMLTimeElement[] {
  const date = new Date(ms);
  // The browser's storage may be corrupt, and formatting an invalid date throws.
  if (Number.isNaN(date.getTime())) return [];
  const time = withText('time', timeFormat.format(date));
  time.dateTime = date.toISOString().replace('.000', '');
  return [time];
}
