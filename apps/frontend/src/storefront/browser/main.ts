import { Checkout } from './checkout.js';
import { JsonStorage } from './json-storage.js';
import { OpenPurchases } from './open-purchases.js';
import { OrderList } from './order-list.js';
import { startLookup } from './order-lookup.js';
import { isReceiptFor, Receipts } from './receipts.js';
import { Shelf } from './shelf.js';
import { UnconfirmedList } from './unconfirmed-list.js';

function byId<T extends HTMLElement = HTMLElement>(id: string): T {
  const found = document.getElementById(id);
  if (!found) throw new Error(`The page has no element "${id}".`);
  return found as T;
}

const receipts = new Receipts(new JsonStorage(() => localStorage), location.pathname);
const storeTag = document.documentElement.dataset['storeTag'] ?? '';
const orders = new OrderList(
  { list: byId('orders'), hint: byId('no-orders'), count: byId('order-count') },
  receipts,
  storeTag,
);
const unconfirmed = new UnconfirmedList(
  byId('unconfirmed'),
  (name) => checkout.take(name, { kind: 'check_again' }),
  (name) => checkout.take(name, { kind: 'dismissed' }),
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
    search: byId<HTMLInputElement>('search'),
    count: byId('toy-count'),
    noMatches: byId('no-matches'),
    noMatchesText: byId('no-matches-text'),
    clearSearch: byId<HTMLButtonElement>('clear-search'),
    more: byId<HTMLButtonElement>('more-toys'),
    freshness: byId('freshness'),
    freshnessText: byId('freshness-text'),
  },
  {
    template: byId<HTMLTemplateElement>('toy-card'),
    formTemplate: byId<HTMLTemplateElement>('toy-form'),
    checkout,
  },
  () => {
    checkout.restore();
    void orders.check();
  },
);

const ordersToggle = byId('orders-toggle');
ordersToggle.addEventListener('click', () =>
  ordersToggle.setAttribute('aria-expanded', String(ordersToggle.getAttribute('aria-expanded') !== 'true')),
);
addEventListener('beforeunload', (event) => {
  if (!open.areSaved) event.preventDefault();
});
startLookup(
  {
    form: byId<HTMLFormElement>('lookup'),
    input: byId<HTMLInputElement>('order-number'),
    output: byId('lookup-answer'),
  },
  (order) => {
    const own = receipts
      .of(storeTag)
      .find((receipt) => receipt.orderNumber === order.number && isReceiptFor(receipt, order));
    return own?.purchase.offer?.currency ?? shelf.currency;
  },
);
shelf.start();
orders.start();
checkout.restore();
