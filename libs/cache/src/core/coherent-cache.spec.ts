import { beforeEach, describe, expect, it } from '@jest/globals';

import { wholeCollection, type CacheKey } from './cache-key.js';
import { beginSession, endSession, forecast, takeGrant, applyLeaseResponse } from './cache-session.js';
import { createCache, type CacheLimits, type CoherentCacheState } from './cache-state.js';
import { settleTicket, fill, forget, invalidate, offer, serve, settleLane, type LoadResult } from './coherent-cache.js';
import type { FillTicket } from './fill-ticket.js';

const limits: CacheLimits = {
  capacity: 7,
  negativeCapacity: 2,
  privateCapacity: 2,
  maxTtlMs: 1_000,
  negativeTtlMs: 100,
  floorsMax: 4,
  fillsInFlightMax: 5,
  leaseMarginMs: 10,
};
const at = (sequence: number, epoch = 1) => ({ epoch, sequence });
const value = (text: string, sequence: number, epoch = 1): LoadResult<string> => ({
  kind: 'value',
  value: text,
  version: at(sequence, epoch),
});
const tux: CacheKey = 'products/tux';

describe('the core state machine of CoherentCache', () => {
  let cache: CoherentCacheState<string>;
  let now: number;

  const lease = (
    session = 's.1',
    options: { epoch?: number; leaseMs?: number; sentAt?: number; sequence?: number } = {},
  ) => {
    const { epoch = 1, leaseMs = 100_000, sentAt = now, sequence = 0 } = options;
    takeGrant(cache, session, { epoch, number: 1 });
    return applyLeaseResponse(cache, { session, epoch, sequence, sentAt, leaseMs, invalidations: [] });
  };
  const load = (key: CacheKey = tux): FillTicket => {
    const decision = serve(cache, key, now);
    if (decision.kind !== 'load') throw new Error(`expected a load, got ${decision.kind}`);
    return decision.ticket;
  };
  const put = (key: CacheKey, sequence: number) => fill(cache, load(key), value(key, sequence), now);

  beforeEach(() => {
    now = 1_000;
    cache = createCache<string>(limits);
    beginSession(cache, 's.1');
    lease();
  });

  describe('serving a request', () => {
    it('starts one load for an uncached key, and lets concurrent requests share that load', () => {
      const ticket = load();

      expect(serve(cache, tux, now)).toEqual({ kind: 'join', ticket, because: 'uri-miss' });
      expect(fill(cache, ticket, value('a', 1), now)).toMatchObject({ kind: 'answer', verdict: 'stored' });
      expect(serve(cache, tux, now)).toMatchObject({ kind: 'hit', entry: { value: 'a' } });
    });

    it('reloads an expired entry', () => {
      put(tux, 1);
      now += limits.maxTtlMs;

      expect(serve(cache, tux, now)).toMatchObject({ kind: 'load', because: 'stale' });
    });

    it('rejects a load beyond the concurrency limit, and accepts loads again once a running load has ended', () => {
      const tickets = Array.from({ length: 5 }, (_, index) => load(`products/${index}`));
      expect(serve(cache, tux, now).kind).toBe('refuse');

      settleTicket(cache, tickets[0] as FillTicket);

      expect(serve(cache, tux, now).kind).toBe('load');
    });

    it('does not evict cached entries to make room for loads that have not finished yet', () => {
      for (const name of 'abcdefg') put(`products/${name}`, 1);
      const before = [...cache.values.entries()].map(([key]) => key);
      for (let index = 0; index < 5; index += 1) load(`products/cold${index}`);

      expect([...cache.values.entries()].map(([key]) => key)).toEqual(before);
    });
  });

  describe('an invalidation', () => {
    it('prevents a load that read its value before the invalidation from storing that value afterwards', () => {
      const ticket = load();
      expect(invalidate(cache, tux, at(2))).toEqual({ applied: 'raised', flightsOvertaken: 1 });

      const decision = fill(cache, ticket, value('old', 1), now);

      expect(decision).toMatchObject({ kind: 'repeat', role: 'runs', ticket: { attempt: 2 } });
      expect(cache.values.size).toBe(0);
    });

    it('prevents later requests from sharing a load that began before the invalidation', () => {
      const before = load();
      invalidate(cache, tux, at(2));

      const decision = serve(cache, tux, now);

      expect(decision).toMatchObject({ kind: 'load', lateJoinPrevented: true });
      expect(decision.kind === 'load' && decision.ticket).not.toBe(before);
    });

    it('prevents the result of an older load from being stored in place of the result of a newer load', () => {
      const old = load();
      invalidate(cache, tux, at(2));
      const young = load();

      expect(fill(cache, old, value('old', 1), now)).toEqual({
        kind: 'repeat',
        ticket: young,
        role: 'joins',
        regressed: false,
      });
      expect(cache.flights.get(tux)).toBe(young);
      expect(fill(cache, young, value('new', 2), now)).toMatchObject({ verdict: 'stored', entry: { value: 'new' } });
    });

    it('still lets a load in flight store its result if that result already includes the write', () => {
      const ticket = load();
      invalidate(cache, tux, at(2));

      expect(fill(cache, ticket, value('new', 2), now)).toMatchObject({ kind: 'answer', verdict: 'stored' });
    });

    it('does not remove a cached entry whose version is newer than its own, as happens when invalidations arrive out of order', () => {
      put(tux, 9);
      invalidate(cache, tux, at(9));

      expect(invalidate(cache, tux, at(8))).toEqual({ applied: 'unchanged', flightsOvertaken: 0 });
      expect(serve(cache, tux, now).kind).toBe('hit');
    });

    it('has no effect if it comes from an earlier epoch (an earlier run of the data owner)', () => {
      put(tux, 9);
      const ticket = load('products/fox');

      expect(invalidate(cache, 'products/fox', at(1_000, 0))).toEqual({ applied: 'unchanged', flightsOvertaken: 0 });
      expect(invalidate(cache, tux, at(1_000, 0)).applied).toBe('unchanged');
      expect(serve(cache, tux, now).kind).toBe('hit');
      expect(fill(cache, ticket, value('fox', 1), now)).toMatchObject({ verdict: 'stored' });
    });

    it("of a whole collection discards that collection's values, not-found entries and running loads, and leaves other collections cached", () => {
      put(tux, 1);
      put('toys/tux', 1);
      fill(cache, load('products/owl'), { kind: 'absence', version: at(1) }, now);
      const ticket = load('products/fox');

      expect(invalidate(cache, wholeCollection('products'), at(5))).toEqual({
        applied: 'dropped',
        flightsOvertaken: 1,
      });

      expect([...cache.values.entries()].map(([key]) => key)).toEqual(['toys/tux']);
      expect([cache.absences.size, ticket.fate]).toEqual([0, 'detached']);
      expect(fill(cache, load('products/owl'), value('owl', 4), now).kind).toBe('repeat');
    });

    it('makes an outdated load run again at most three times, after which its result is served but not cached', () => {
      let ticket = load();
      for (let sequence = 2; sequence <= 4; sequence += 1) {
        invalidate(cache, tux, at(sequence));
        const decision = fill(cache, ticket, value('old', sequence - 1), now);
        if (decision.kind !== 'repeat') throw new Error('expected a repetition');
        ticket = decision.ticket;
      }
      invalidate(cache, tux, at(5));

      expect(fill(cache, ticket, value('old', 4), now)).toMatchObject({
        kind: 'answer',
        verdict: 'floor',
        isInvalidated: true,
      });
      expect(cache.fillsInFlight).toBe(0);
    });

    it('that carries no version removes the cached entry', () => {
      put(tux, 1);
      expect(serve(cache, tux, now).kind).toBe('hit');

      forget(cache, tux);

      expect(cache.values.size).toBe(0);
    });

    it('that carries no version prevents every running load of its key from storing its result', () => {
      const detached = load();
      invalidate(cache, tux, at(2));
      const young = load();

      forget(cache, tux);

      expect(fill(cache, young, value('young', 9), now)).toMatchObject({ kind: 'answer', verdict: 'void' });
      expect(fill(cache, detached, value('old', 9), now)).toMatchObject({ kind: 'answer', verdict: 'void' });
    });
  });

  describe('storing the result of a load', () => {
    it('does not overwrite a newer value with an older one', () => {
      const ticket = load();
      offer(cache, tux, value('new', 5), now);

      expect(fill(cache, ticket, value('old', 4), now)).toMatchObject({ verdict: 'older-than-held' });
      expect(serve(cache, tux, now)).toMatchObject({ kind: 'hit', entry: { value: 'new' } });
    });

    it('does not cache a failed load', () => {
      settleTicket(cache, load());

      expect(serve(cache, tux, now)).toMatchObject({ kind: 'load', because: 'uri-miss' });
    });

    it('stores not-found results with their own capacity and TTL, so that they evict no values', () => {
      for (const name of 'abcdefg') put(`products/${name}`, 1);
      for (let index = 0; index < 50; index += 1)
        fill(cache, load(`products/none${index}`), { kind: 'absence', version: at(1) }, now);

      expect([cache.values.size, cache.absences.size]).toEqual([7, 2]);
      now += limits.negativeTtlMs;
      expect(serve(cache, 'products/none49', now)).toMatchObject({ kind: 'load', because: 'stale' });
    });

    it('stores either a value or a not-found result under a key, never both', () => {
      fill(cache, load(), { kind: 'absence', version: at(1) }, now);
      invalidate(cache, tux, at(2));
      put(tux, 2);
      expect([cache.values.size, cache.absences.size]).toEqual([1, 0]);

      invalidate(cache, tux, at(3));
      fill(cache, load(), { kind: 'absence', version: at(3) }, now);

      expect([cache.values.size, cache.absences.size]).toEqual([0, 1]);
    });
  });

  describe("with leases (the data owner's time-limited permission to serve cached entries)", () => {
    it('treats a lease as expired leaseMs after it sent the heartbeat request, minus the safety margin', () => {
      beginSession(cache, 's.2');
      lease('s.2', { leaseMs: 100, sentAt: 950 });
      put(tux, 1);
      const end = 950 + 100 - limits.leaseMarginMs;

      expect(serve(cache, tux, end - 1).kind).toBe('hit');
      expect(serve(cache, tux, end)).toMatchObject({ kind: 'pass', because: 'stale' });
    });

    it('stores no load result after it has lost its lease, and does not let new requests share a load that is already running', () => {
      const running = load();
      endSession(cache);

      const decision = serve(cache, tux, now);
      if (decision.kind !== 'pass') throw new Error('expected to pass');

      expect(decision.role).toBe('runs');
      expect(fill(cache, decision.ticket, value('private', 9), now)).toMatchObject({
        kind: 'answer',
        verdict: 'private',
      });
      expect(fill(cache, running, value('from before', 9), now)).toMatchObject({ kind: 'answer', verdict: 'void' });
      expect(cache.values.size).toBe(0);
    });

    it('lets a request share only a load that has not started yet, as long as the cache has no lease', () => {
      endSession(cache);
      const decisions = [1, 2, 3].map(() => serve(cache, tux, now));
      const [first, second, third] = decisions.map((decision) => (decision.kind === 'pass' ? decision : undefined));
      expect(decisions.map((decision) => decision.kind === 'pass' && decision.role)).toEqual([
        'runs',
        'queued',
        'joins',
      ]);
      expect(third?.ticket).toBe(second?.ticket);

      fill(cache, first?.ticket as FillTicket, value('x', 1), now);

      expect(settleLane(cache, first?.ticket as FillTicket)).toBe(second?.ticket);
      expect(serve(cache, tux, now)).toMatchObject({ role: 'queued' });
    });

    it('keeps its entries when the lease expires, and serves them again once the same subscription renews the lease', () => {
      beginSession(cache, 's.2');
      lease('s.2', { leaseMs: 100 });
      put(tux, 1);
      now += 500;
      expect(serve(cache, tux, now).kind).toBe('pass');

      lease('s.2', { leaseMs: 100 });

      expect(serve(cache, tux, now).kind).toBe('hit');
    });

    it('applies the invalidations in a heartbeat response before it extends the lease', () => {
      put(tux, 1);

      const outcome = applyLeaseResponse(cache, {
        session: 's.1',
        epoch: 1,
        sentAt: now,
        leaseMs: 100,
        sequence: 2,
        invalidations: [{ key: tux, sequence: 2 }],
      });

      expect(outcome).toEqual({
        kind: 'applied',
        acknowledge: [{ key: tux, sequence: 2 }],
        news: true,
        applied: ['dropped'],
      });
      expect(serve(cache, tux, now).kind).toBe('load');
    });

    it('neither serves nor stores entries when the data owner has accepted its subscription but has not yet granted a lease', () => {
      beginSession(cache, 's.2');

      expect(takeGrant(cache, 's.1', { epoch: 1, number: 7 })).toBe(false);
      expect(takeGrant(cache, 's.2', { epoch: 1, number: 8 })).toBe(true);
      expect(takeGrant(cache, 's.2', { epoch: 1, number: 9 })).toBe(false);

      expect(cache.lease).toEqual({ kind: 'asked', session: 's.2', grant: { epoch: 1, number: 8 } });
      expect(serve(cache, tux, now).kind).toBe('pass');
      expect(offer(cache, tux, value('early', 5), now)).toBe('session');
    });

    it("does not store a value that is older than the data owner's version at the time of the subscription's first lease", () => {
      beginSession(cache, 's.2');
      lease('s.2', { sequence: 6 });

      expect(offer(cache, tux, value('read in the session before', 5), now)).toBe('floor');
      expect(offer(cache, tux, value('new enough', 6), now)).toBe('stored');
      lease('s.2', { sequence: 9 });
      expect(offer(cache, 'products/fox', value('new enough', 6), now)).toBe('stored');
    });

    it('does not extend the lease for a heartbeat response that belongs to an earlier subscription or comes from a restarted data owner', () => {
      beginSession(cache, 's.2');

      expect(lease('s.1').kind).toBe('obsolete');
      expect(cache.lease.kind).toBe('asked');
      lease('s.2');
      expect(lease('s.1').kind).toBe('obsolete');
      expect(lease('s.2', { epoch: 2 }).kind).toBe('other-epoch');
    });

    it('discards all entries and the results of running loads when it starts a new subscription to the data owner', () => {
      put('products/fox', 1);
      const before = load();

      beginSession(cache, 's.2');

      expect(cache.values.size).toBe(0);
      lease('s.2');
      expect(fill(cache, before, value('before', 9), now)).toMatchObject({ verdict: 'void' });
    });

    it.each([2, 5])('caches again when an owner in epoch 5 is restored from a backup and opens epoch %i', (epoch) => {
      beginSession(cache, 's.2');
      lease('s.2', { epoch: 5, sequence: 40 });
      invalidate(cache, tux, at(41, 5));
      const before = load();

      beginSession(cache, 's.3');
      lease('s.3', { epoch, sequence: 7 });

      expect(fill(cache, before, value('lost', 41, 5), now)).toMatchObject({ verdict: 'void' });
      expect(fill(cache, load(), value('restored', 7, epoch), now)).toMatchObject({ verdict: 'stored' });
      invalidate(cache, tux, at(8, epoch));
      expect(serve(cache, tux, now).kind).toBe('load');
    });

    it('stores only values from the epoch (run of the data owner) that granted the lease, and reports a value from a newer epoch', () => {
      expect(fill(cache, load(), value('new life', 1, 2), now)).toMatchObject({
        kind: 'answer',
        verdict: 'epoch',
        epochAhead: true,
      });

      beginSession(cache, 's.2');
      lease('s.2', { epoch: 2 });

      expect(fill(cache, load(), value('old life', 900, 1), now).kind).toBe('repeat');
    });
  });

  it('predicts whether a request would load, share a load or hit, without changing the cache', () => {
    expect(forecast(cache, tux, now).wouldServe).toBe('load');
    const ticket = load();
    expect(forecast(cache, tux, now)).toMatchObject({ wouldServe: 'join', flight: 'joinable' });
    fill(cache, ticket, value('a', 3), now);
    expect(forecast(cache, tux, now)).toMatchObject({ wouldServe: 'hit', flight: 'none', leaseInForce: true });
  });
});
