import { describe, expect, it } from '@jest/globals';
import type { CacheWaits } from '@toystore/lab';
import { watchingCacheWaits } from './watch-cache-waits.js';

const reading = (pid: number, waits: number): CacheWaits => ({
  pid,
  waits,
  longestMs: waits,
  longestRunningMs: waits,
  totalRunningMs: waits,
});

describe("watchingCacheWaits, which polls the catalog's invalidation wait metrics during a chaos run", () => {
  it('keeps the last sample of every catalog process, including a sample taken after the run', async () => {
    const responses = [reading(1, 3), reading(1, 4), undefined];
    const { promise: polled, resolve: polledOften } = Promise.withResolvers<void>();
    let isOver = false;
    const cacheWaits = (): Promise<CacheWaits | undefined> => {
      if (isOver) return Promise.resolve(reading(2, 9));
      if (responses.length === 1) polledOften();
      return Promise.resolve(responses.length > 1 ? responses.shift() : responses[0]);
    };

    const { result, readings } = await watchingCacheWaits({ cacheWaits }, async () => {
      await polled;
      isOver = true;
      return 'done';
    });

    expect(result).toBe('done');
    expect(readings).toEqual([reading(1, 4), reading(2, 9)]);
  });

  it('stops polling when the run fails, and rethrows its error', async () => {
    const run = () => Promise.reject(new Error('the store broke'));

    await expect(watchingCacheWaits({ cacheWaits: () => Promise.resolve(reading(1, 1)) }, run)).rejects.toThrow(
      'the store broke',
    );
  });
});
