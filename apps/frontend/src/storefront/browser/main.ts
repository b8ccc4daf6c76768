import { Checkout } from './checkout.js';
import { ConfirmationDialog } from './confirmation-dialog.js';
import { part } from './elements.js';
import { JsonStorage } from './json-storage.js';
import { OpenPurchases } from './open-purchases.js';
import { OrderList } from './order-list.js';
import { startLookup } from './order-lookup.js';
import { Receipts } from './receipts.js';
import { Shelf } from './shelf.js';

function byId<T extends HTMLElement = HTMLElement>(id: string): T {
  return part(document, `#${id}`);
}

const open = new OpenPurchases(new JsonStorage(() => sessionStorage));
const orders: OrderList = new OrderList(
  { list: byId('orders'), hint: byId('no-orders'), count: byId('order-count') },
  {
    receipts: new Receipts(new JsonStorage(() => localStorage), location.pathname),
    open,
    storeTag: document.documentElement.dataset['storeTag'] ?? '',
    confirmAgain: ({ purchase, sinceMs }) => dialog.open({ purchase, known: { kind: 'unconfirmed', sinceMs } }),
  },
);
const dialog: ConfirmationDialog = new ConfirmationDialog(byId('confirmation'), {
  checkout: new Checkout(open, (purchase, placed) => void orders.add(purchase, placed)),
  orders,
  onSettled: () => void shelf.refresh(),
});
const shelf: Shelf = new Shelf(
  {
    list: byId('toys'),
    search: byId('search'),
    count: byId('toy-count'),
    noMatches: byId('no-matches'),
    noMatchesText: byId('no-matches-text'),
    clearSearch: byId('clear-search'),
    more: byId('more-toys'),
    freshness: byId('freshness'),
    freshnessText: byId('freshness-text'),
  },
  {
    template: byId('toy-card'),
    formTemplate: byId('toy-form'),
    confirm: (purchase, onPlaced) => dialog.open({ purchase, known: { kind: 'not_sent' }, onPlaced }),
  },
  () => void orders.check(),
);

const ordersToggle = byId('orders-toggle');
ordersToggle.addEventListener('click', () =>
  ordersToggle.setAttribute('aria-expanded', String(ordersToggle.getAttribute('aria-expanded') !== 'true')),
);
addEventListener('beforeunload', (event) => {
  if (!open.areSaved) event.preventDefault();
});
startLookup({ form: byId('lookup'), input: byId('order-number'), output: byId('lookup-answer') }, (order) =>
  orders.currencyOf(order),
);
shelf.start();
orders.start();
