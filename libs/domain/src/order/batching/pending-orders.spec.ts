import { describe, expect, it } from '@jest/globals';
import type { RecordedSale } from '../ledger/order-command.js';
import { PendingOrders } from './pending-orders.js';

const order = (key: string) => ({ key, fingerprint: 'f', name: 'tux', quantity: 1 });
const sale = (key: string): RecordedSale => ({ ...order(key), outcome: 'sold' });
const keysOf = ({ items }: { readonly items: readonly { readonly key: string }[] }) => items.map(({ key }) => key);

function pending(...keys: string[]): PendingOrders {
  const orders = new PendingOrders();
  for (const key of keys) orders.add(order(key));
  return orders;
}

describe('PendingOrders (the leader’s queue of orders that are not yet in its log)', () => {
  it('repeats the same batch, with the same orders and sequence numbers, until the catalog has responded to it', () => {
    const orders = pending('a', 'b', 'c');

    const sent = orders.batch(2);
    orders.add(order('d'));
    const again = orders.batch(9);
    orders.responded([{ outcome: 'sold' }, { outcome: 'insufficient_stock' }]);

    expect([sent.first, keysOf(sent)]).toEqual([1, ['a', 'b']]);
    expect([again.first, keysOf(again)]).toEqual([1, ['a', 'b']]);
    expect([orders.batch(9).first, keysOf(orders.batch(9))]).toEqual([3, ['c', 'd']]);
    expect(orders.unrecorded(9)).toMatchObject({ first: 1, items: [{ outcome: 'sold' }, { key: 'b' }] });
  });

  it('lists an order that the catalog has sold as still to be logged, until the log contains it', () => {
    const orders = pending('a', 'b', 'c');
    orders.batch(9);
    orders.responded([{ outcome: 'sold' }, { outcome: 'sold' }, { outcome: 'sold' }]);

    orders.recordedThrough(2);
    orders.recordedThrough(1);

    expect(orders.unrecorded(9)).toMatchObject({ first: 3, items: [{ key: 'c' }] });
  });

  it('adopts the catalog’s list of sales on reconnecting: sales missing from the log are queued for logging, and unsold orders are sent again', () => {
    const orders = pending('a', 'b');
    orders.batch(2);
    orders.add(order('c'));

    orders.takeOver({ first: 5, items: [sale('recorded'), sale('x'), sale('b')] }, 5);

    expect(orders.unrecorded(9)).toEqual({ first: 6, items: [sale('x'), sale('b')] });
    expect(orders.find('x')).toMatchObject({ stage: 'sold' });
    expect(orders.find('recorded')).toBeUndefined();
    expect([orders.batch(9).first, keysOf(orders.batch(9))]).toEqual([8, ['a', 'c']]);
  });

  it('leaves an order out of the next batch when it is removed while waiting', () => {
    const orders = pending('a', 'b');
    const taken = orders.find('a');
    if (taken !== undefined) orders.remove(taken);

    expect([keysOf(orders.batch(9)), orders.find('a')]).toEqual([['b'], undefined]);
  });
});
