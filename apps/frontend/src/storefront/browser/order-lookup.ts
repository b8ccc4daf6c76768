import type { OrderView } from '@toystore/contracts';
import { findOrder, type LookupResult } from './store-api.js';
import { describeOrder } from './messages.js';

interface LookupElements {
  readonly form: HTMLFormElement;
  readonly input: HTMLInputElement;
  readonly output: HTMLElement;
}

/** Sets up the "Find an order" form, which looks up any order by its number. */
export function startLookup({ form, input, output }: LookupElements): void {
  let latestRequest = 0;
  form.addEventListener('submit', (event) => {
    event.preventDefault();
    const number = input.value.trim();
    const request = ++latestRequest;
    if (!/^\d{1,16}$/.test(number)) {
      show(output, { tone: 'bad', text: 'Type an order number, for example 0.' });
      return;
    }
    show(output, { tone: 'plain', text: 'Looking…' });
    void findOrder(String(Number(number))).then((found) => {
      if (request === latestRequest) show(output, lookupNotice(number, found));
    });
  });
}

function lookupNotice(number: string, found: LookupResult): { readonly tone: string; readonly text: string } {
  switch (found.kind) {
    case 'found':
      return { tone: 'good', text: describeFound(found.order) };
    case 'absent':
      return { tone: 'bad', text: `There is no order ${number}.` };
    case 'unreachable':
      return { tone: 'warn', text: 'The store has no leader right now. Try again in a moment.' };
  }
}

function describeFound(order: OrderView): string {
  const summary = `Order ${order.number}: ${describeOrder(order, order.cost)}.`;
  if (order.time === undefined) return summary;
  // The list of orders has the same format. It is not imported, because during a rolling upgrade the other file may come
  // from the previous release, and a missing export would stop the whole page.
  const time = new Date(order.time).toLocaleString('en-US', { dateStyle: 'medium', timeStyle: 'short' });
  return `${summary}\nPlaced on ${time}.`;
}

function show(output: HTMLElement, notice: { readonly tone: string; readonly text: string }): void {
  output.dataset['tone'] = notice.tone;
  output.textContent = notice.text;
}
