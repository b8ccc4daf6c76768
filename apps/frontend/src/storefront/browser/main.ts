import { Checkout } from './checkout.js';
import { JsonStorage } from './json-storage.js';
import { OpenPurchases } from './open-purchases.js';
import { OrderList } from './order-list.js';
import { startLookup } from './order-lookup.js';
import { Receipts } from './receipts.js';
import { Shelf } from './shelf.js';
import { UnconfirmedList } from './unconfirmed-list.js';

function byId<T extends HTMLElement = HTMLElement>(id: string): T {
  const found = document.getElementById(id);
  if (!found) throw new Error(`The page has no element "${id}".`);
  return found as T;
}

/** During a rolling upgrade, the markup may come from the previous release, which lacks some elements. */
function byIdOrDetached<Tag extends keyof HTMLElementTagNameMap>(id: string, tag: Tag): HTMLElementTagNameMap[Tag] {
  return document.querySelector<HTMLElementTagNameMap[Tag]>(`#${id}`) ?? document.createElement(tag);
}

const orders = new OrderList(
  { list: byId('orders'), hint: byId('no-orders'), count: byIdOrDetached('order-count', 'span') },
  new Receipts(new JsonStorage(() => localStorage), location.pathname),
  document.documentElement.dataset['storeTag'] ?? '',
);
const unconfirmed = new UnconfirmedList(byIdOrDetached('unconfirmed', 'div'), (name) =>
  checkout.take(name, { kind: 'check_again' }),
);
const open = new OpenPurchases(new JsonStorage(() => sessionStorage));
const checkout: Checkout = new Checkout(open, (name, state) => {
  shelf.showPurchase(name);
  unconfirmed.show(name, state, { hasCard: shelf.shows(name) });
  if (state.kind === 'placed') void orders.add(state);
  if (state.kind === 'placed' || state.kind === 'refused') void shelf.refresh();
});
const shelf = new Shelf(
  {
    list: byId('toys'),
    search: byIdOrDetached('search', 'input'),
    count: byId('toy-count'),
    noMatches: byIdOrDetached('no-matches', 'div'),
    noMatchesText: byIdOrDetached('no-matches-text', 'p'),
    clearSearch: byIdOrDetached('clear-search', 'button'),
    more: byId<HTMLButtonElement>('more-toys'),
    freshness: byId('freshness'),
    freshnessText: byId('freshness-text'),
  },
  {
    template: byId<HTMLTemplateElement>('toy-card'),
    formTemplate: byId<HTMLTemplateElement>('toy-form'),
    checkout,
  },
  () => void orders.check(),
);

const ordersToggle = byIdOrDetached('orders-toggle', 'button');
ordersToggle.addEventListener('click', () =>
  ordersToggle.setAttribute('aria-expanded', String(ordersToggle.getAttribute('aria-expanded') !== 'true')),
);
addEventListener('beforeunload', (event) => {
  if (!open.areSaved) event.preventDefault();
});
startLookup({
  form: byId<HTMLFormElement>('lookup'),
  input: byId<HTMLInputElement>('order-number'),
  output: byId('lookup-answer'),
});
shelf.start();
orders.start();
checkout.restore();
