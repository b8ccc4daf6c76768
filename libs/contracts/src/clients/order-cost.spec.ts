import { describe, expect, it } from '@jest/globals';

import { headerNames } from '../routes.js';
import type { OpenSale } from '../sales/sale.js';
import { MemoryTransport } from '../testing/memory-transport.js';

import { CatalogClient } from './catalog-client.js';
import { OrderClient } from './order-client.js';
import { StoreClient } from './store-client.js';

const content = { name: 'tux', quantity: 3 };
const order = { ...content, key: 'k', deadlineMs: 5_000 };
const keyed = { ...content, key: 'k', fingerprint: '0123456789abcdef' };
const sale: OpenSale = { ...keyed, outcome: 'sold', costCents: 7_797 };

const serving = (json: unknown): MemoryTransport => new MemoryTransport(() => ({ kind: 'answer', status: 200, json }));

describe('the cost of an order', () => {
  it('is read by StoreClient from the store', async () => {
    const transport = serving({ data: { order_number: 7, number: 7, ...content, cost: 77.97 } });
    const store = new StoreClient(transport);

    expect(await store.placeOrder(order)).toMatchObject({ cost: 77.97 });
    expect(await store.order(7)).toMatchObject({ order: { cost: 77.97 } });
    expect(JSON.parse(String(transport.calls[0]?.body))).toEqual(content);
  });

  it.each([
    [3 * 0.35, '1.05'],
    [0, '0.00'],
    [undefined, undefined],
  ])('is limited to the cent by StoreClient, outside the body (maxCost: %s)', async (maxCost, header) => {
    const transport = serving({ data: { order_number: 7 } });

    await new StoreClient(transport).placeOrder({ ...order, maxCost });

    expect(transport.calls[0]?.headers[headerNames.maxCost]).toBe(header);
    expect(JSON.parse(String(transport.calls[0]?.body))).toEqual(content);
  });

  it('is read by OrderClient from an order replica', async () => {
    const placing = serving({ order_number: 7, cost: 77.97 });
    const finding = serving({ number: 7, ...content, cost: 77.97 });

    expect(await new OrderClient(placing).placeOrder(order)).toMatchObject({ cost: 77.97 });
    expect(await new OrderClient(finding).getOrder(7)).toMatchObject({ order: { cost: 77.97 } });
  });

  it('is read by CatalogClient from the catalog', async () => {
    const selling = serving({ results: [sale] });
    const opening = serving({ till: 1, first: 1, open: [sale] });
    const batch = { term: 1, till: 1, first: 1, recordedThrough: 0, orders: [keyed] };

    expect(await new CatalogClient(selling).sell(batch)).toMatchObject({ results: [{ costCents: 7_797 }] });
    expect(await new CatalogClient(opening).openSession(1)).toMatchObject({ till: { open: [sale] } });
  });
});
