import { describe, expect, it, jest } from '@jest/globals';

import { inOneProcess, request } from '../../test/caches-in-memory.js';
import { createGate } from '../testing/gate.js';
import { ManualScheduler } from '../testing/manual-scheduler.js';

describe('an entry that is built from other keys', () => {
  const start = () => inOneProcess(new ManualScheduler()).reader;

  it('depends on the reads of an inner load whose error it has caught', async () => {
    const cache = start();
    const offer = () => cache.wrap('offers/tux', () => cache.wrap('prices/tux', () => Promise.reject(new Error())));
    await cache.wrap('pages/tux', () => offer().catch(() => 'no offer'));

    expect([cache.invalidate('prices/fox'), cache.invalidate('prices/tux')]).toEqual(['unchanged', 'dropped']);
    expect(cache.runtime.state.dependents.size).toBe(0);
  });

  it.each(['prices/tux', 'groups/sale'])('leaves the indexes in one step when %s invalidates many', async (key) => {
    const cache = start();
    const price = (name: string) => cache.wrap(`prices/${name}`, () => 1);
    const load = async () => (await price('tux')) + (await price('fox'));
    for (let number = 0; number < 50; number++) await cache.wrap(`pages/${number}`, load, { groups: ['sale'] });
    const indexed = [...cache.runtime.state.members.values(), ...cache.runtime.state.dependents.values()];
    const deletions = indexed.filter(({ size }) => size === 50).map((keys) => jest.spyOn(keys, 'delete'));

    await cache.mutate(key, () => undefined);

    expect(deletions.map(({ mock }) => mock.calls.length)).toEqual([0, 0, 0, 0, 0]);
    expect([cache.runtime.state.dependents.size, [...cache.runtime.state.members.keys()]]).toEqual([0, ['prices/']]);
  });

  it('still follows its key after the other dependents of that key have been invalidated', async () => {
    const cache = start();
    const price = (name: string) => cache.wrap(`prices/${name}`, () => 1);
    await cache.wrap('pages/both', async () => (await price('tux')) + (await price('fox')));
    await cache.wrap('pages/fox', () => price('fox'));

    await cache.mutate('prices/tux', () => undefined);
    await cache.mutate('prices/', () => undefined);

    expect(await cache.wrap('pages/fox', () => 2)).toBe(2);
  });

  it('belongs to the groups of an inner load whose error it has caught', async () => {
    const cache = start();
    const offer = () => cache.wrap('offers/tux', () => Promise.reject(new Error()), { groups: ['sale'] });
    await cache.wrap('pages/tux', () => offer().catch(() => 'no offer'));

    expect(cache.invalidate('groups/sale')).toBe('dropped');
  });

  it('does not pass an error to a caller that arrives after a write to an inner key', async () => {
    const cache = start();
    const [hasRead, mayEnd] = [createGate(), createGate()];
    let price = 0;
    const page = () =>
      cache.wrap('pages/tux', async () => {
        const found = await cache.wrap('prices/tux', () => price);
        await (hasRead.open(), mayEnd.passed);
        return found || Promise.reject(new Error('not for sale'));
      });
    const early = request(page).catch(String);
    await hasRead.passed;

    await cache.mutate('prices/tux', () => (price = 12));
    const late = page();
    mayEnd.open();

    expect([await early, await late]).toEqual(['Error: not for sale', 12]);
  });

  it('depends on a key that it has missed', async () => {
    const cache = start();
    await cache.wrap('pages/tux', () => cache.get('prices/tux') ?? 10);

    expect(cache.invalidate('prices/tux')).toBe('dropped');
  });

  it('is not stored after so many other writes that the write of its inner key is forgotten', async () => {
    const cache = start();

    await cache.wrap('pages/tux', () => {
      cache.get('prices/tux');
      for (let id = 0; id <= 20_000; id++) cache.invalidate(id === 0 ? 'prices/tux' : `toys/${id}`);
      // Only the history of inner keys is under test, so the page itself must not count as invalidated.
      cache.runtime.state.changes.everythingAt = 0;
      return 10;
    });

    expect(cache.get('pages/tux')).toBeUndefined();
  });

  it('is stored, and outlives the eviction of its 10,000 sources until one of them is written', async () => {
    const cache = start();

    await cache.wrap('pages/all', async () => {
      for (let id = 0; id < 10_000; id++) await cache.wrap(`prices/${id}`, () => id);
      return 'page';
    });

    expect([cache.get('pages/all'), cache.get('prices/1'), cache.invalidate('prices/1')]).toEqual([
      'page',
      undefined,
      'dropped',
    ]);
  });
});
