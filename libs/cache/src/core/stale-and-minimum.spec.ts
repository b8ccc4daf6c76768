import { beforeEach, describe, expect, it } from '@jest/globals';

import type { CacheKey } from './cache-key.js';
import { beginSession, forecast, takeGrant, applyLeaseResponse } from './cache-session.js';
import { createCache, type CacheLimits, type CoherentCacheState } from './cache-state.js';
import {
  settleTicket,
  fill,
  invalidate,
  joinSuffices,
  serve,
  serveOnError,
  type RetentionOptions,
} from './coherent-cache.js';
import type { FillTicket } from './fill-ticket.js';
import type { Version } from './version.js';

const limits: CacheLimits = {
  capacity: 3,
  negativeCapacity: 2,
  privateCapacity: 0,
  maxTtlMs: 1_000,
  negativeTtlMs: 100,
  floorsMax: 4,
  fillsInFlightMax: 9,
  leaseMarginMs: 0,
};
const leaseMs = 5_000;
const tux: CacheKey = 'products/tux';
const at = (sequence: number, epoch = 1) => ({ epoch, sequence });

let cache: CoherentCacheState<string>;

const load = (now: number): FillTicket => {
  const decision = serve(cache, tux, now);
  if (decision.kind !== 'load') throw new Error(`expected a load, got ${decision.kind}`);
  return decision.ticket;
};
const put = (sequence: number, keep: RetentionOptions = {}) =>
  fill(cache, load(0), { kind: 'value', value: `v${sequence}`, version: at(sequence), keep }, 0);
const hit = (now: number, minimum?: Version) => {
  const decision = serve(cache, tux, now, minimum);
  return decision.kind === 'hit' ? decision.entry : undefined;
};

beforeEach(() => {
  cache = createCache<string>(limits);
  beginSession(cache, 's.1');
  takeGrant(cache, 's.1', { epoch: 1, number: 1 });
  const renewal = { sentAt: 0, leaseMs, sequence: 0, invalidations: [] };
  applyLeaseResponse(cache, { session: 's.1', epoch: 1, ...renewal });
});

describe('the TTL of an entry', () => {
  it("comes from the route's ttlMs, and is capped by the cache's maxTtlMs", () => {
    put(1, { ttlMs: 200 });
    expect([hit(199)?.kind, hit(200)]).toEqual(['value', undefined]);

    invalidate(cache, tux, at(2));
    put(2, { ttlMs: 9_000 });
    expect([hit(999)?.kind, hit(1_000)]).toEqual(['value', undefined]);
  });

  it('is negativeTtlMs instead of ttlMs for a not-found result', () => {
    fill(cache, load(0), { kind: 'absence', version: at(1), keep: { ttlMs: 900, negativeTtlMs: 30 } }, 0);

    expect([hit(29)?.kind, hit(30)]).toEqual(['absence', undefined]);
  });
});

describe('an expired entry', () => {
  const keep = { ttlMs: 100, staleWhileRevalidateMs: 500, staleIfErrorMs: 2_000 };

  it('is still served within staleWhileRevalidateMs, while a single background load refreshes it', () => {
    put(1, keep);

    const first = serve(cache, tux, 100);
    const second = serve(cache, tux, 110);

    expect(first).toMatchObject({ kind: 'stale-hit', entry: { value: 'v1' }, revalidation: { shared: true } });
    expect(second).toEqual({
      kind: 'stale-hit',
      entry: expect.objectContaining({ value: 'v1' }),
      revalidation: undefined,
    });
  });

  it('is reloaded before it is served once staleWhileRevalidateMs has also passed', () => {
    put(1, keep);

    expect(serve(cache, tux, 600)).toMatchObject({ kind: 'load', because: 'stale' });
  });

  it('is not served after its invalidation, either during a reload or after a failed one', () => {
    put(1, keep);
    invalidate(cache, tux, at(2));

    expect(serve(cache, tux, 100)).toMatchObject({ kind: 'load', because: 'uri-miss' });
    expect(serveOnError(cache, tux, 100)).toBeUndefined();
  });

  it("is not served once the cache's lease from the data owner has expired", () => {
    put(1, { ...keep, staleWhileRevalidateMs: 90_000, staleIfErrorMs: 90_000 });

    expect(serve(cache, tux, leaseMs - 1).kind).toBe('stale-hit');
    expect(serve(cache, tux, leaseMs)).toMatchObject({ kind: 'pass' });
    expect(serveOnError(cache, tux, leaseMs)).toBeUndefined();
  });

  it('is kept when the reload fails, and is served instead of the error for staleIfErrorMs', () => {
    put(1, keep);
    const decision = serve(cache, tux, 100);
    if (decision.kind === 'stale-hit' && decision.revalidation !== undefined)
      settleTicket(cache, decision.revalidation);

    expect(serve(cache, tux, 110)).toMatchObject({ kind: 'stale-hit', revalidation: { attempt: 1 } });
    expect([serveOnError(cache, tux, 2_099)?.kind, serveOnError(cache, tux, 2_100)]).toEqual(['value', undefined]);
  });

  it('is not served as a fallback for a failed load unless staleIfErrorMs is set', () => {
    put(1);

    expect(serve(cache, tux, 1_000)).toMatchObject({ kind: 'load', because: 'stale' });
    expect(serveOnError(cache, tux, 1_000)).toBeUndefined();
  });

  it('is not replaced by the result of a background refresh that was invalidated while loading', () => {
    put(1, keep);
    const decision = serve(cache, tux, 100);
    const ticket = (decision.kind === 'stale-hit' ? decision.revalidation : undefined) as FillTicket;
    invalidate(cache, tux, at(3));

    expect(fill(cache, ticket, { kind: 'value', value: 'old', version: at(2) }, 120)).toMatchObject({ kind: 'repeat' });
    expect(cache.values.size).toBe(0);
  });
});

describe('a cache read that requires a minimum version (read-your-writes)', () => {
  it('is served an entry that is new enough, and reloads an older one', () => {
    put(5);

    expect(hit(1, at(5))?.kind).toBe('value');
    expect(serve(cache, tux, 1, at(6))).toMatchObject({ kind: 'load', because: 'request' });
    expect(forecast(cache, tux, 1, at(6)).wouldServe).toBe('join');
  });

  it('treats any version from a later run of the data owner (epoch) as newer, regardless of its write sequence number', () => {
    put(5);

    expect([hit(1, at(900, 0))?.kind, hit(1, at(0, 2))]).toEqual(['value', undefined]);
  });

  it('accepts the result of a load in flight only if it is new enough', () => {
    expect([joinSuffices(at(5), undefined), joinSuffices(at(5), at(5)), joinSuffices(at(4), at(5))]).toEqual([
      true,
      true,
      false,
    ]);
  });

  it('is not served an expired entry below that version, either while reloading or after an error', () => {
    put(5, { ttlMs: 100, staleWhileRevalidateMs: 500, staleIfErrorMs: 500 });

    expect(serve(cache, tux, 100, at(6))).toMatchObject({ kind: 'load', because: 'request' });
    expect(serveOnError(cache, tux, 100, at(6))).toBeUndefined();
    expect(serveOnError(cache, tux, 100, at(5))?.kind).toBe('value');
  });

  it('does not remove an older entry, which other requests can still hit', () => {
    put(5);
    serve(cache, tux, 1, at(6));

    expect(serve(cache, tux, 1).kind).toBe('hit');
  });
});

describe('detection of a data owner that returns an older version than it has already invalidated', () => {
  it('reports a regression when a load returns a version older than an earlier invalidation', () => {
    invalidate(cache, tux, at(5));

    expect(fill(cache, load(0), { kind: 'value', value: 'old', version: at(4) }, 0)).toMatchObject({
      kind: 'repeat',
      regressed: true,
    });
  });

  it('raises no false alarm if a key is invalidated during a load and the load returns the newest version', () => {
    const ticket = load(0);
    invalidate(cache, tux, at(5));
    invalidate(cache, tux, at(6));

    expect(fill(cache, ticket, { kind: 'value', value: 'new', version: at(6) }, 0)).toMatchObject({
      kind: 'answer',
      regressed: false,
    });
  });
});
