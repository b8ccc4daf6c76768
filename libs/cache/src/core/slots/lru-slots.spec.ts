import { describe, expect, it, jest } from '@jest/globals';

import { LruSlots } from './lru-slots.js';

const filled = (capacity: number, keys: string) => {
  const slots = new LruSlots<string, number>(capacity);
  for (const [index, key] of [...keys].entries()) slots.set(key, index + 1);
  return slots;
};
const keysOf = (slots: LruSlots<string, number>) => [...slots.entries()].map(([key]) => key).join('');

describe("LruSlots, the cache's LRU map of entries,", () => {
  it('evicts the least recently used entry and returns it', () => {
    const slots = filled(7, 'abcdefg');
    slots.touch('a');

    expect(slots.set('h', 8)).toEqual({ key: 'b', value: 2 });
    expect(keysOf(slots)).toBe('cdefgah');
  });

  it('evicts nothing when it replaces an existing key', () => {
    const slots = filled(3, 'abc');

    expect(slots.set('a', 9)).toBeUndefined();
    expect(keysOf(slots)).toBe('bca');
  });

  it('does not change the eviction order on peek', () => {
    const slots = filled(3, 'abc');

    expect(slots.peek('a')).toBe(1);
    expect(keysOf(slots)).toBe('abc');
  });

  it('continues an iteration past entries that are deleted during it', () => {
    const slots = filled(5, 'abcde');
    let visited = '';

    for (const [key] of slots.entries()) {
      visited += key;
      for (const deleted of key === 'a' ? 'abc' : '') slots.delete(deleted);
    }

    expect([visited, keysOf(slots)]).toEqual(['ade', 'de']);
  });

  it('continues an iteration after the current entry is touched, as a second-chance policy does', () => {
    const slots = filled(3, 'abc');
    const spared = new Set('ab');
    let visited = '';

    for (const [key] of slots.entries()) {
      visited += key;
      if (spared.delete(key)) slots.touch(key);
    }

    expect(visited).toBe('abcab');
  });

  it('evicts without iterating over a map, which would pass the places of all evicted keys', () => {
    const slots = filled(3, 'abc');
    const next = jest.spyOn(Object.getPrototypeOf(new Map().keys()) as Iterator<unknown>, 'next');

    slots.set('d', 4);

    const steps = next.mock.calls.length;
    next.mockRestore();
    expect(steps).toBe(0);
  });

  it('stores nothing with a capacity of 0', () => {
    expect(filled(0, 'abc').size).toBe(0);
  });
});
