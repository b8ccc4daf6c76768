import { describe, expect, it } from '@jest/globals';
import { MemoryStorage } from '../../testing/memory-storage.js';
import { JsonStorage } from './json-storage.js';
import { OpenPurchases } from './open-purchases.js';

function openIn(shared: MemoryStorage, { tab = new MemoryStorage(), path = '/' } = {}): OpenPurchases {
  return new OpenPurchases(new JsonStorage(() => tab as never), new JsonStorage(() => shared as never), path);
}

const fox = { name: 'fox', quantity: 2, key: 'k1', offer: { price: 5, currency: 'EUR' } };
const dayMs = 24 * 60 * 60 * 1000;

describe('OpenPurchases (the browser’s list of purchases without a known outcome)', () => {
  it('gives a purchase to every tab of its shop until its outcome is known', () => {
    const storage = new MemoryStorage();
    const other = openIn(storage);
    const open = { purchase: fox, sinceMs: Date.now() };

    openIn(storage).keep(open);

    expect([other.all(), openIn(storage, { path: '/other/' }).all()]).toEqual([[open], []]);
    other.settle(fox);
    expect(openIn(storage).all()).toEqual([]);
  });

  it('keeps another purchase of the same toy when one is settled', () => {
    const open = openIn(new MemoryStorage());
    open.keep({ purchase: fox, sinceMs: 1 });
    open.keep({ purchase: { ...fox, key: 'k2' }, sinceMs: 2 });

    open.settle({ ...fox, key: 'k2' });

    expect(open.all()).toEqual([{ purchase: fox, sinceMs: 1 }]);
  });

  it('keeps every purchase that can be sent again, and the latest 200 of the others', () => {
    const open = openIn(new MemoryStorage());
    const nowMs = Date.now();

    for (const sinceMs of [nowMs - 2 * dayMs, nowMs - dayMs / 2])
      for (let offset = 0; offset < 210; offset++)
        open.keep({ purchase: { ...fox, key: String(sinceMs + offset) }, sinceMs: sinceMs + offset });

    expect([open.all().length, open.all().at(-1)?.sinceMs]).toEqual([410, nowMs - 2 * dayMs + 10]);
  });

  it('takes over the valid purchases that release 0.10.0 stored for the tab, once', () => {
    const [storage, tab] = [new MemoryStorage(), new MemoryStorage()];
    const unpriced = { name: 'fox', quantity: 2, key: 'k1' };
    tab.setItem(
      'open-purchases',
      JSON.stringify([unpriced, { name: 'tux' }, { ...fox, key: 'k2', offer: null }, null, 7]),
    );

    const open = openIn(storage, { tab });

    expect(open.all()).toMatchObject([{ purchase: unpriced }]);
    open.settle(unpriced);
    expect(openIn(storage, { tab }).all()).toEqual([]);
  });
});
