import { describe, expect, it } from '@jest/globals';

import { internalOrderView } from '../orders/order-view.js';
import { internalPlacedView } from '../orders/place-order.js';
import { headerNames } from '../routes.js';
import { internalSaleViews, type OpenSale } from '../sales/sale.js';
import { MemoryTransport } from '../testing/memory-transport.js';

import { CatalogClient } from './catalog-client.js';
import { OrderClient } from './order-client.js';
import { StoreClient } from './store-client.js';

const content = { name: 'tux', quantity: 3 };
const order = { ...content, key: 'k', deadlineMs: 5_000 };
const keyed = { ...content, key: 'k', fingerprint: '0123456789abcdef' };
const sale: OpenSale = { ...keyed, outcome: 'sold', costCents: 7_797 };

/** A fake service whose response depends on the data format version that the caller sends in `Log-Version`. */
const serving = (respond: (logVersion: string | undefined) => unknown): MemoryTransport =>
  new MemoryTransport(({ headers }) => ({
    kind: 'answer',
    status: 200,
    json: respond(headers[headerNames.logVersion] as string | undefined),
  }));

describe('the cost of an order', () => {
  it('is requested by StoreClient only when the caller passes the option include=cost', async () => {
    const transport = serving(() => ({ data: { order_number: 7, number: 7, ...content, cost: 77.97 } }));
    const store = new StoreClient(transport);

    expect(await store.placeOrder({ ...order, include: 'cost' })).toMatchObject({ cost: 77.97 });
    expect(await store.order(7, { include: 'cost' })).toMatchObject({ order: { cost: 77.97 } });
    await store.placeOrder(order);
    await store.order(7);

    const paths = transport.calls.map(({ path }) => path);
    expect(paths).toEqual(['/orders?include=cost', '/orders/7?include=cost', '/orders', '/orders/7']);
    expect(JSON.parse(String(transport.calls[0]?.body))).toEqual(content);
  });

  it('is always requested by OrderClient from an order replica', async () => {
    const placing = serving((version) => internalPlacedView({ orderNumber: 7, cost: 77.97 }, version));
    const finding = serving((version) => internalOrderView({ number: 7, ...content, cost: 77.97 }, version));

    expect(await new OrderClient(placing).placeOrder(order)).toMatchObject({ cost: 77.97 });
    expect(await new OrderClient(finding).getOrder(7)).toMatchObject({ order: { cost: 77.97 } });
  });

  it('is always requested by CatalogClient from the catalog', async () => {
    const selling = serving((version) => ({ results: internalSaleViews([sale], version) }));
    const opening = serving((version) => ({ till: 1, first: 1, open: internalSaleViews([sale], version) }));
    const batch = { term: 1, till: 1, first: 1, recordedThrough: 0, orders: [keyed] };

    expect(await new CatalogClient(selling).sell(batch)).toMatchObject({ results: [{ costCents: 7_797 }] });
    expect(await new CatalogClient(opening).openSession(1)).toMatchObject({ till: { open: [sale] } });
  });

  it.each([undefined, '3'])(
    'is omitted from the catalog’s response to an order service leader that is too old to store costs (Log-Version header: %s)',
    (header) => {
      expect(internalSaleViews([sale], header)).toStrictEqual([{ ...keyed, outcome: 'sold' }]);
    },
  );
});
