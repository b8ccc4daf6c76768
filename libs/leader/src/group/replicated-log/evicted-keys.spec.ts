import { describe, expect, it } from '@jest/globals';
import { HeldParts } from '../snapshots/held-parts.js';
import { EvictedKeys } from './evicted-keys.js';

const ttlMs = 100_000;
const count = 70_000;

/** Returns two full blocks and a part of a third. The key `n` has the time `n`, and took effect if `n` is even. */
function filled(): EvictedKeys {
  const keys = new EvictedKeys(ttlMs);
  for (let n = 0; n < count; n++) keys.add(String(n), n, { hasTakenEffect: n % 2 === 0 });
  return keys;
}

const lookUp = (keys: EvictedKeys, ...numbers: number[]): (boolean | undefined)[] =>
  numbers.map((n) => keys.find(String(n))?.hasTakenEffect);

describe('EvictedKeys', () => {
  it('finds each key until its TTL has passed, to the millisecond', () => {
    const keys = filled();

    keys.expire(ttlMs + 39_999);

    expect(keys.size).toBe(30_000);
    expect(lookUp(keys, 0, 39_999, 40_000, 69_999, count)).toEqual([undefined, undefined, true, false, undefined]);
    expect(Array.from({ length: count }, (_, n) => keys.find(String(n))).filter(Boolean)).toHaveLength(30_000);
  });

  it('finds a key that has expired and was added again, and starts afresh when all have expired', () => {
    const keys = new EvictedKeys(ttlMs);
    for (const [time, key] of ['1', '2', '1'].entries()) keys.add(key, time, { hasTakenEffect: time === 2 });

    keys.expire(ttlMs);
    expect(lookUp(keys, 1)).toEqual([true]);
    keys.expire(2 * ttlMs);
    keys.add('3', 2 * ttlMs, { hasTakenEffect: true });

    expect([keys.size, ...lookUp(keys, 1, 2, 3)]).toEqual([1, undefined, undefined, true]);
  });

  it.each([
    ['with parts', true, 2],
    ['without parts', false, 0],
  ])('continues after a snapshot %s', (_, keepsParts, partCount) => {
    const collected = new HeldParts().collect();
    const stored = filled().stored(keepsParts ? collected : undefined);
    const keys = new EvictedKeys(ttlMs);

    keys.replaceBy(JSON.parse(JSON.stringify(stored)) as typeof stored, collected);
    keys.add(String(count), count, { hasTakenEffect: true });
    keys.expire(ttlMs);

    expect([collected.parts.size, keys.size]).toEqual([partCount, count]);
    expect(lookUp(keys, 0, 1, 40_000, 69_999, count)).toEqual([undefined, false, true, false, true]);
  });
});
