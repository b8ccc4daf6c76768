import { describe, expect, it } from '@jest/globals';

import { CacheOptionsError } from '../calls/options-error.js';
import { parsePublisherOptions } from '../publishing/parse-publisher-options.js';
import type { CoherentCacheOptions } from './cache-options.js';
import { parseCacheOptions } from './parse-cache-options.js';

const least: CoherentCacheOptions = {
  subscriberId: 'frontend-1',
  origin: { url: 'http://127.0.0.1:8082', receiver: 'catalog' },
  callbackUrl: 'http://127.0.0.1:8081',
  auth: 'none',
};

function problemsOf(parse: () => unknown): readonly string[] {
  try {
    parse();
    return [];
  } catch (error) {
    if (error instanceof CacheOptionsError) return error.problems;
    throw error;
  }
}

describe('options of the cache', () => {
  it('are completed with the defaults and frozen', () => {
    const config = parseCacheOptions(least);

    expect(config).toMatchObject({
      name: 'cache',
      capacity: 1_000,
      negative: { capacity: 64, ttlMs: 5_000 },
      ttlMs: 60_000,
      maxTtlMs: 60_000,
      leaseMarginMs: 50,
      subscription: { heartbeatMs: 500, autoStart: true },
    });
    expect(config.subscription?.callbackUrl()).toBe('http://127.0.0.1:8081');
    expect(Object.isFrozen(config)).toBe(true);
  });

  it('default to no invalidation subscription and a maxTtlMs of one day for a single process', () => {
    expect(parseCacheOptions({ instances: 'one' })).toMatchObject({
      subscription: undefined,
      capacity: 1_000,
      ttlMs: 60_000,
      maxTtlMs: 86_400_000,
    });
  });

  it.each([
    [{ instances: 'two' }, /^instances must be 'one', or/],
    [{ instances: 'one', database: { follow: () => undefined } }, /^database cannot be combined/],
    [{ instances: 'one', ...least }, /^instances cannot be combined/],
  ])('are rejected if the mode is unknown, or if there are two: %j', (options, problem) => {
    expect(problemsOf(() => parseCacheOptions(options as never))).toEqual([expect.stringMatching(problem)]);
  });

  it('are rejected if only some of the options for subscribing to another service’s invalidations are set', () => {
    const halfway = { origin: least.origin } as unknown as CoherentCacheOptions;

    expect(problemsOf(() => parseCacheOptions(halfway)).map((problem) => problem.split(' ')[0])).toEqual([
      'subscriberId',
      'callbackUrl',
      'auth',
    ]);
  });

  it('are rejected with an error that lists every problem', () => {
    const wrong = {
      ...least,
      name: '7 dwarfs',
      subscriberId: '',
      origin: { url: 'ftp://x', receiver: 'catalog' },
      callbackUrl: 'http://user:pass@x',
      auth: undefined,
      capacity: -1,
      negative: { capacity: -1, ttlMs: 1.5 },
    } as unknown as CoherentCacheOptions;

    expect(problemsOf(() => parseCacheOptions(wrong)).map((problem) => problem.split(' ')[0])).toEqual([
      'name',
      'subscriberId',
      'origin.url',
      'callbackUrl',
      'auth',
      'capacity',
      'negative.capacity',
      'negative.ttlMs',
    ]);
  });
});

describe('options of CachePublisher', () => {
  it("allow only loopback callback URLs by default if auth is 'none'", () => {
    expect(parsePublisherOptions({ auth: 'none' })).toMatchObject({
      leaseMs: 2_000,
      heartbeatMs: 500,
      renewGuardMs: 250,
      mode: 'strict',
      callbackHosts: 'loopback',
    });
    expect(parsePublisherOptions({ auth: { sign: () => ({}) } }).callbackHosts).toBe('any');
  });

  it('shorten the heartbeat interval for a short lease', () => {
    expect(parsePublisherOptions({ auth: 'none', leaseMs: 400 })).toMatchObject({
      heartbeatMs: 100,
      renewGuardMs: 100,
    });
  });

  it.each([
    {
      options: { leaseMs: 1_000, heartbeatMs: 500 },
      problem: /heartbeatMs \(500\) must be at most a quarter of leaseMs \(1000\)/,
    },
    { options: { leaseMs: 1_000, renewGuardMs: 1_000 }, problem: /renewGuardMs \(1000\) must be below leaseMs/ },
    { options: { mode: 'never' as 'strict' }, problem: /mode must be one of strict, background/ },
  ])(
    'are rejected if a timing does not fit the lease duration or the mode is unknown: $problem',
    ({ options, problem }) => {
      expect(problemsOf(() => parsePublisherOptions({ auth: 'none', ...options }))).toEqual([
        expect.stringMatching(problem),
      ]);
    },
  );
});
