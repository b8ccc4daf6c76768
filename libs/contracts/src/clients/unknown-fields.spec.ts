import { describe, expect, it } from '@jest/globals';

import { OrdersPage } from '../orders/order-view.js';
import { MemoryTransport } from '../testing/memory-transport.js';

import { CatalogClient } from './catalog-client.js';
import { OrderClient } from './order-client.js';
import { readResult } from './read-result.js';
import { StoreClient } from './store-client.js';

const responding = (json: unknown): MemoryTransport =>
  new MemoryTransport(() => ({ kind: 'answer', status: 200, json }));
const order = { number: 7, name: 'tux', quantity: 3 };
const later = { currency: 'EUR', taxes: [{ rate: 19 }] };

describe('a response with unknown fields from a later release', () => {
  it('is accepted by StoreClient, which drops the unknown fields at every level', async () => {
    const client = new StoreClient(responding({ data: { ...order, ...later }, ...later }));

    expect(await client.order(7)).toEqual({ kind: 'order', order });
  });

  it('is accepted by OrderClient, which drops the unknown fields of list items too', async () => {
    const page = { orders: [order], commitIndex: 1, appliedIndex: 1, more: false };
    const client = new OrderClient(responding({ ...page, orders: [{ ...order, ...later }] }));

    const result = await client.get('/orders?after=-1');

    expect(result.kind === 'response' && readResult(OrdersPage, result)).toEqual(page);
  });

  it('is accepted by CatalogClient, which drops the unknown fields', async () => {
    const stock = { name: 'tux', priceCents: 2_599, quantity: 2, epoch: 3, sequence: 4 };

    expect(await new CatalogClient(responding({ ...stock, ...later })).getProduct('tux')).toEqual({
      kind: 'stock',
      stock,
    });
  });

  it('is still rejected for an invalid known field, and the error names only that field', async () => {
    const client = new StoreClient(responding({ data: { ...order, ...later, quantity: '3' } }));

    await expect(client.order(7)).rejects.toThrow('/data/quantity must be a whole number');
    await expect(client.order(7)).rejects.not.toThrow('currency');
  });
});
