import { describe, expect, it } from '@jest/globals';
import { JsonStorage } from './json-storage.js';
import { OpenPurchases } from './open-purchases.js';

/** As in a browser, the items are the object's own properties. */
class MemoryStorage {
  getItem(key: string): string | null {
    return (Reflect.get(this, key) as string | undefined) ?? null;
  }

  setItem(key: string, value: string): void {
    Reflect.set(this, key, value);
  }

  removeItem(key: string): void {
    Reflect.deleteProperty(this, key);
  }
}

function openIn(shared: MemoryStorage, { tab = new MemoryStorage(), path = '/' } = {}): OpenPurchases {
  return new OpenPurchases(new JsonStorage(() => tab as never), new JsonStorage(() => shared as never), path);
}

const fox = { name: 'fox', quantity: 2, key: 'k1', offer: { price: 5, currency: 'EUR' } };

describe('OpenPurchases (the browser’s list of purchases without a known outcome)', () => {
  it('gives a purchase to every tab of its shop until its outcome is known', () => {
    const storage = new MemoryStorage();
    const other = openIn(storage);

    openIn(storage).keep(fox);

    expect([other.all(), openIn(storage, { path: '/other/' }).all()]).toEqual([[fox], []]);
    other.settle('fox', { key: 'k1' });
    expect(openIn(storage).all()).toEqual([]);
  });

  it('keeps another purchase of the same toy when one is settled', () => {
    const open = openIn(new MemoryStorage());
    open.keep(fox);
    open.keep({ ...fox, key: 'k2' });

    open.settle('fox', { key: 'k2' });

    expect(open.all()).toEqual([fox]);
  });

  it.each([
    [false, []],
    [true, [fox]],
  ])('forgets a purchase that this tab has not placed, unless another has sent it (%s)', (isShared, expected) => {
    const storage = new MemoryStorage();
    const open = openIn(storage);
    open.keep(fox);
    if (isShared) openIn(storage).keep(fox);
    open.keep(fox);

    open.settle('fox', { key: 'k1', unlessShared: true });

    expect(open.all()).toEqual(expected);
  });

  it('takes over the valid purchases that release 0.10.0 stored for the tab, once', () => {
    const [storage, tab] = [new MemoryStorage(), new MemoryStorage()];
    const unpriced = { name: 'fox', quantity: 2, key: 'k1' };
    tab.setItem(
      'open-purchases',
      JSON.stringify([unpriced, { name: 'tux' }, { ...fox, key: 'k2', offer: null }, null, 7]),
    );

    const open = openIn(storage, { tab });

    expect(open.all()).toEqual([unpriced]);
    open.settle('fox', { key: 'k1' });
    expect(openIn(storage, { tab }).all()).toEqual([]);
  });
});
