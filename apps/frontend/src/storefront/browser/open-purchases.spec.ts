import { describe, expect, it } from '@jest/globals';
import { JsonStorage } from './json-storage.js';
import { OpenPurchases } from './open-purchases.js';

class MemoryStorage {
  private readonly items = new Map<string, string>();

  getItem(key: string): string | null {
    return this.items.get(key) ?? null;
  }

  setItem(key: string, value: string): void {
    this.items.set(key, value);
  }
}

const openIn = (storage: MemoryStorage): OpenPurchases => new OpenPurchases(new JsonStorage(() => storage as never));
const fox = { name: 'fox', quantity: 2, key: 'k1' };

describe('OpenPurchases (the browser’s list of purchases without a known outcome)', () => {
  it('restores a purchase after a page reload until its outcome is known', () => {
    const storage = new MemoryStorage();
    openIn(storage).keep(fox);

    const reloaded = openIn(storage);
    expect(reloaded.all()).toEqual([fox]);

    reloaded.settle('fox');
    expect(openIn(storage).all()).toEqual([]);
  });

  it('ignores stored values that are not valid purchases', () => {
    const storage = new MemoryStorage();
    storage.setItem('open-purchases', JSON.stringify([fox, { name: 'tux' }, null, 7]));

    const open = openIn(storage);

    expect(open.all()).toEqual([fox]);
  });
});
