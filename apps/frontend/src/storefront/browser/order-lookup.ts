import type { OrderView } from '@toystore/contracts';
import { findOrder, type LookupResult } from './store-api.js';
import { describeOrder, type Notice, showNotice, timeFormat } from './messages.js';

interface LookupElements {
  readonly form: HTMLFormElement;
  readonly input: HTMLInputElement;
  readonly output: HTMLElement;
}

/** An order number, alone or as the page writes it: "6", "order 6", "#6". */
const numberPattern = /^(?:order)?\s*(?:number|no\.?)?[\s:#]*(\d{1,15})[.:]?$/i;

type CurrencyOf = (order: OrderView) => string | undefined;

/**
 * Sets up the "Find an order" form, which looks up any order by its number.
 *
 * @param currencyOf the currency in which an order was placed, if it is known. The store does not record it.
 */
export function startLookup({ form, input, output }: LookupElements, currencyOf: CurrencyOf): void {
  let latestRequest = 0;
  form.addEventListener('submit', (event) => {
    event.preventDefault();
    const number = numberPattern.exec(input.value.normalize('NFKC').trim())?.[1];
    const request = ++latestRequest;
    if (number === undefined) {
      showNotice(output, { tone: 'bad', text: 'Type an order number, for example 0.' });
      return;
    }
    showNotice(output, { tone: 'plain', text: 'Looking…' });
    void findOrder(String(Number(number))).then((found) => {
      if (request === latestRequest) showNotice(output, lookupNotice(number, found, currencyOf));
    });
  });
}

function lookupNotice(number: string, found: LookupResult, currencyOf: CurrencyOf): Notice {
  switch (found.kind) {
    case 'found':
      return { tone: 'good', text: describeFound(found.order, currencyOf(found.order)) };
    case 'absent':
      return { tone: 'bad', text: `There is no order ${number}.` };
    case 'unreachable':
      return { tone: 'warn', text: 'We cannot look up orders right now. Try again in a moment.' };
  }
}

function describeFound(order: OrderView, currency: string | undefined): string {
  const summary = `Order ${order.number}: ${describeOrder(order, order.cost, currency)}.`;
  return order.time === undefined ? summary : `${summary}\nPlaced on ${timeFormat.format(Date.parse(order.time))}.`;
}
