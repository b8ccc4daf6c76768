import type { Pending } from './checkout.js';
import { describeOrder, type Notice, timeFormat } from './messages.js';
import { maySendAgain, type OpenPurchase } from './open-purchases.js';
import { type Outcome, type Purchase, type Rejected, totalOf } from './purchase.js';

/** These claim nothing about the present stock or price, because a retry receives the rejection of an earlier attempt. */
const rejections: Readonly<Record<Rejected['reason'], string>> = {
  insufficient_stock: 'There was not enough in stock.',
  unknown_product: 'The store no longer had this toy.',
  price_too_high: 'The price had changed when the order arrived.',
  other_currency: 'The store’s currency has changed.',
  no_price: 'The order has no recorded price.',
};

const unconfirmed = 'Your order is not confirmed. It may or may not have been placed.';

/** It omits the note, which the dialog shows above it, so that it fits on a phone's screen. */
export function outcomeNotice({ name, quantity, offer }: Purchase, outcome: Outcome): Notice {
  switch (outcome.kind) {
    case 'placed': {
      const order = describeOrder({ name, quantity }, outcome.cost, offer?.currency);
      const isCheaper = offer !== undefined && (outcome.cost ?? Infinity) < totalOf(offer, quantity);
      return {
        tone: 'good',
        text: `Order ${outcome.orderNumber} is placed: ${order}.${isCheaper ? ' The price had fallen.' : ''}`,
      };
    }
    case 'rejected':
      return { tone: 'bad', text: `${rejections[outcome.reason]} Nothing was ordered.` };
    case 'invalid':
      return { tone: 'bad', text: `The store rejected the order, so nothing was ordered. ${outcome.detail}` };
    case 'not_sent':
      return { tone: 'warn', text: 'The store could not be reached. Nothing was ordered.' };
    case 'unconfirmed':
      return {
        tone: 'warn',
        text: maySendAgain(outcome)
          ? `${unconfirmed} It stays under “Your orders”. Trying again is safe, because it is placed at most once.`
          : `${unconfirmed} After 24 hours it cannot be sent again, so ask the shop whether it has the order.`,
      };
  }
}

export function retryNotice({ kind }: Pending): Notice {
  return {
    tone: 'warn',
    text: `${kind === 'unconfirmed' ? unconfirmed : 'The store cannot be reached.'} Trying again…`,
  };
}

/** What a shopper must know before confirming `purchase`, given the browser's unconfirmed orders. */
export function reminderFor(purchase: Purchase, known: Pending, open: readonly OpenPurchase[]): Notice | undefined {
  if (known.kind === 'unconfirmed')
    return { tone: 'plain', text: 'You have sent this order before. If the store has it, it is not placed again.' };
  const [latest, ...earlier] = open.filter((other) => other.purchase.name === purchase.name);
  if (latest === undefined) return undefined;
  const order = `${latest.purchase.quantity} × ${purchase.name} on ${timeFormat.format(latest.sinceMs)}`;
  const more = earlier.length === 0 ? '' : ` The same applies to ${earlier.length} more.`;
  return {
    tone: 'warn',
    text: `Your earlier order of ${order} is not confirmed, and may have been placed.${more} See “Your orders”. This would be an additional order.`,
  };
}
