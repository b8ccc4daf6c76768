import type { OrderView } from '@toystore/contracts';
import { findOrder, type LookupResult } from './store-api.js';
import { describeOrder } from './messages.js';

interface LookupElements {
  readonly form: HTMLFormElement;
  readonly input: HTMLInputElement;
  readonly output: HTMLElement;
}

/** An order number, alone or as the page writes it: "6", "order 6", "#6". */
const numberPattern = /^(?:order)?\s*(?:number|no\.?)?[\s:#]*(\d{1,15})[.:]?$/i;

type CurrencyOf = (order: OrderView) => string | undefined;

/** Sets up the "Find an order" form, which looks up any order by its number. A cost is shown only with its currency. */
export function startLookup({ form, input, output }: LookupElements, currencyOf?: CurrencyOf): void {
  let latestRequest = 0;
  form.addEventListener('submit', (event) => {
    event.preventDefault();
    const number = numberPattern.exec(input.value.normalize('NFKC').trim())?.[1];
    const request = ++latestRequest;
    if (number === undefined) {
      show(output, { tone: 'bad', text: 'Type an order number, for example 0.' });
      return;
    }
    show(output, { tone: 'plain', text: 'Looking…' });
    void findOrder(String(Number(number))).then((found) => {
      if (request === latestRequest) show(output, lookupNotice(number, found, currencyOf));
    });
  });
}

function lookupNotice(
  number: string,
  found: LookupResult,
  currencyOf?: CurrencyOf,
): { readonly tone: string; readonly text: string } {
  switch (found.kind) {
    case 'found':
      return { tone: 'good', text: describeFound(found.order, currencyOf?.(found.order)) };
    case 'absent':
      return { tone: 'bad', text: `There is no order ${number}.` };
    case 'unreachable':
      return { tone: 'warn', text: 'We cannot look up orders right now. Try again in a moment.' };
  }
}

function describeFound(order: OrderView, currency: string | undefined): string {
  const summary = `Order ${order.number}: ${describeOrder(order, currency === undefined ? undefined : order.cost, currency)}.`;
  if (order.time === undefined) return summary;
  // The list of orders has the same format. It is not imported, because during a rolling upgrade the other file may come
  // from release 0.10.0, and a missing export would stop the whole page.
  const time = new Date(order.time).toLocaleString('en-US', { dateStyle: 'medium', timeStyle: 'short' });
  return `${summary}\nPlaced on ${time}.`;
}

function show(output: HTMLElement, notice: { readonly tone: string; readonly text: string }): void {
  output.dataset['tone'] = notice.tone;
  output.textContent = notice.text;
}
