import { beforeEach, describe, expect, it } from '@jest/globals';

import { cacheGroup, isCacheKey, variantOf, wholeCollection, type CacheKey } from './cache-key.js';
import { beginSession, forecast, takeGrant, applyLeaseResponse } from './cache-session.js';
import { createCache, type CacheLimits, type CoherentCacheState } from './cache-state.js';
import { fill, forget, invalidate, serve, type RetentionOptions } from './coherent-cache.js';
import type { FillTicket } from './fill-ticket.js';

const limits: CacheLimits = {
  capacity: 3,
  negativeCapacity: 2,
  privateCapacity: 2,
  maxTtlMs: 1_000,
  negativeTtlMs: 100,
  floorsMax: 4,
  fillsInFlightMax: 9,
  leaseMarginMs: 0,
};
const at = (sequence: number) => ({ epoch: 1, sequence });
const tux: CacheKey = 'products/tux';
const fox: CacheKey = 'products/fox';
const owl: CacheKey = 'products/owl';
const [plush, birds] = [cacheGroup('plush'), cacheGroup('birds')];

let cache: CoherentCacheState<string>;

const load = (key: CacheKey): FillTicket => {
  const decision = serve(cache, key, 0);
  if (decision.kind !== 'load') throw new Error(`expected a load, got ${decision.kind}`);
  return decision.ticket;
};
const complete = (
  ticket: FillTicket,
  sequence: number,
  groups: readonly CacheKey[] = [],
  keep: RetentionOptions = {},
) => fill(cache, ticket, { kind: 'value', value: ticket.key, version: at(sequence), groups, keep }, 0);
const put = (key: CacheKey, sequence: number, groups: readonly CacheKey[] = [], keep: RetentionOptions = {}) =>
  complete(load(key), sequence, groups, keep);
const isHit = (key: CacheKey) => forecast(cache, key, 0).wouldServe === 'hit';

beforeEach(() => {
  cache = createCache<string>(limits);
  beginSession(cache, 's.1');
  takeGrant(cache, 's.1', { epoch: 1, number: 1 });
  const renewal = { sentAt: 0, leaseMs: 100_000, sequence: 0, invalidations: [] };
  applyLeaseResponse(cache, { session: 's.1', epoch: 1, ...renewal });
});

describe('a cache group (a tag for invalidating several entries together)', () => {
  it("removes its members' values and not-found entries synchronously when invalidated, and keeps other entries", () => {
    put(tux, 1, [plush]);
    put(fox, 1, [plush, birds]);
    put(owl, 1, [birds]);
    fill(cache, load('products/yeti'), { kind: 'absence', version: at(1), groups: [plush] }, 0);

    expect(invalidate(cache, plush, at(2))).toEqual({ applied: 'dropped', flightsOvertaken: 0 });

    expect([tux, fox, owl].map(isHit)).toEqual([false, false, true]);
    expect(cache.absences.size).toBe(0);
  });

  it("keeps a load's result out of the cache if the group was invalidated during the load, even if only the result names the group", () => {
    const ticket = load(tux);
    invalidate(cache, plush, at(2));

    expect(complete(ticket, 1, [plush])).toMatchObject({ kind: 'repeat' });
    expect(cache.values.size).toBe(0);
  });

  it('prevents later requests from sharing an earlier load once the group is invalidated', () => {
    load(tux);
    expect(invalidate(cache, plush, at(2)).flightsOvertaken).toBe(1);

    expect(serve(cache, tux, 0)).toMatchObject({ kind: 'load', lateJoinPrevented: true });
  });

  it("keeps entries that are at least as new as the group's invalidation, even if that arrives late or twice", () => {
    invalidate(cache, plush, at(5));
    put(tux, 5, [plush]);

    expect([invalidate(cache, plush, at(5)).applied, invalidate(cache, plush, at(3)).applied]).toEqual([
      'unchanged',
      'unchanged',
    ]);
    expect(isHit(tux)).toBe(true);
  });

  it("keeps data that predates the group's invalidation out of the cache, even after the bounded list of recent invalidations has overflowed", () => {
    invalidate(cache, plush, at(7));
    for (const name of ['a', 'b', 'c', 'd']) invalidate(cache, `products/${name}`, at(8));

    expect(cache.floors.byKey.size).toBe(4);
    expect(complete(load(tux), 6, [plush])).toMatchObject({ kind: 'repeat' });
  });

  it('can be invalidated without a data version, which removes its entries and keeps the results of all loads in flight out of the cache', () => {
    put(tux, 1, [plush]);
    const ticket = load(fox);

    expect(forget(cache, plush)).toBe(true);

    expect(isHit(tux)).toBe(false);
    expect(complete(ticket, 9, [])).toMatchObject({ verdict: 'void' });
  });

  it('must have a non-empty name, and cannot be used as the key of an entry', () => {
    expect(isCacheKey('groups/')).toBe(false);
    expect(() => serve(cache, plush, 0)).toThrow(/names a collection or a group/);
  });
});

describe('a variant of a cache key (such as one per user or language)', () => {
  const [ann, bob] = [variantOf(tux, 'ann'), variantOf(tux, 'bob')];

  it('is cached separately from the base key and from other variants', () => {
    put(ann, 1);

    expect([isHit(ann), isHit(bob), isHit(tux)]).toEqual([true, false, false]);
  });

  it.each([
    { about: 'its base key', key: tux },
    { about: 'its collection', key: wholeCollection('products') },
    { about: 'the variant itself', key: ann },
  ])('is removed by the invalidation of $about', ({ key }) => {
    put(ann, 1);
    const ticket = load(bob);

    expect(invalidate(cache, key, at(2)).applied).toBe('dropped');

    expect(isHit(ann)).toBe(false);
    expect(complete(ticket, 1)).toMatchObject(key === ann ? { verdict: 'stored' } : { kind: 'repeat' });
  });

  it('is not stored if its data predates an invalidation of the base key, even if no variant was cached at that time', () => {
    invalidate(cache, tux, at(5));

    expect(put(ann, 4)).toMatchObject({ kind: 'repeat' });
  });

  it('counts against a separate capacity if it is private to one user, so that it evicts no shared entry', () => {
    for (const key of [tux, fox, owl]) put(key, 1);
    for (const user of ['ann', 'bob', 'cid']) put(variantOf(tux, user), 1, [], { scope: 'private' });

    expect([tux, fox, owl].map(isHit)).toEqual([true, true, true]);
    expect([...cache.privates.entries()].map(([key]) => key)).toEqual([bob, variantOf(tux, 'cid')]);
  });
});
