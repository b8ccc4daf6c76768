import { deepStrictEqual } from 'node:assert';
import { AsyncResource } from 'node:async_hooks';

import { createGate } from '@quorumkit/cache/testing';
import { selfContained, until, type Instance, type TestBed } from '../test-bed.js';
import type { Scenario } from './scenario.js';

const price = 'select price from toys where id = 1';
const setPrice = 'update toys set price = 11';
const reads = 'modes/database-reads.js';

/** Returns the price that an identity map would still hold after the price has changed to 11. */
async function outdatedPrice(bed: TestBed): Promise<unknown> {
  const row = await bed.read(price);
  await bed.sql(setPrice);
  return row;
}

function requestPrice(bed: TestBed, { cache, inRequest }: Instance, key = 'toys/1'): Promise<unknown> {
  return inRequest(() => cache.wrap(key, () => bed.read(price)));
}

/** Situations in which `wrap` is called outside an HTTP request, where the caller's earlier reads are unknown. */
export const jobScenarios: readonly Scenario[] = [
  {
    title: 'a job loads a row that it has read earlier, and then hits what a request has stored',
    async run(bed) {
      const instance = await bed.start();
      const row = await outdatedPrice(bed);
      for (const [key, tables] of [['toys/1'], ['toys/2', ['toys']]] as const) {
        const job = (): Promise<unknown> => instance.cache.wrap(key, () => row, { tables });

        deepStrictEqual([await job(), await requestPrice(bed, instance, key), await job()], [10, 11, 11]);
      }
      deepStrictEqual(bed.logged(/^wrap\(toys\) outside HTTP requests is not cached.*`tables: \[\]`/).length, 1);
    },
    bugs: [
      [reads, '!database.isInRequest', 'false'],
      [reads, '!isServed &&', ''],
    ],
  },
  {
    title: 'a job declares that it uses only its own queries, one of them in an inner wrap',
    async run(bed) {
      const { cache } = await bed.start();
      const job = (): Promise<unknown> =>
        cache.wrap('menus/1', () => cache.wrap('toys/1', () => bed.read(price)), selfContained);

      deepStrictEqual([await job(), await job(), cache.stats().keys], [10, 10, ['menus/1']]);
      await bed.sql(setPrice);
      deepStrictEqual(await job(), 11);
    },
    bugs: [[reads, 'given.terms.tables?.length !== 0', 'true']],
  },
  {
    title: 'a job runs in the async context of a request that has ended, or of its load',
    async run(bed) {
      const { cache, inRequest } = await bed.start();
      const contexts: AsyncResource[] = [];
      const capture = (): number => contexts.push(new AsyncResource('job'));
      const row = await outdatedPrice(bed);
      // The cache learns of the write before the request arrives, so the write does not make it discard the job's load.
      await cache.wrap('polls/0', () => 0, selfContained);
      await inRequest(() => (capture(), cache.wrap('polls/1', capture)));

      for (const context of contexts) await context.runInAsyncScope(() => cache.wrap('toys/1', () => row));

      deepStrictEqual([contexts.length, await inRequest(() => cache.wrap('toys/1', () => bed.read(price)))], [2, 11]);
    },
    bugs: [['postgres/tracking/read-scope.js', '?? this.isRunning()', '?? this.since > 0']],
  },
  {
    title: "a request arrives during a job's load",
    async run(bed) {
      const instance = await bed.start();
      const [row, isLoading, mayEnd] = [await outdatedPrice(bed), createGate(), createGate()];
      const job = instance.cache.wrap('toys/1', () => (isLoading.open(), mayEnd.passed.then(() => row)));
      await isLoading.passed;

      let value: unknown;
      const request = requestPrice(bed, instance).then((result) => (value = result));
      await until(() => value !== undefined || instance.cache.stats().collapsed > 0);
      const duringJob = value;
      mayEnd.open();

      await request;
      deepStrictEqual([duringJob, await job, await instance.cache.wrap('toys/1', () => row)], [11, 10, 11]);
    },
    bugs: [[reads, '!isServed &&', 'false &&']],
  },
  {
    title: "a job joins a request's load, which then fails",
    async run(bed) {
      const instance = await bed.start();
      const [row, isLoading, mayEnd] = [await outdatedPrice(bed), createGate(), createGate()];
      const fail = (): Promise<unknown> => (isLoading.open(), mayEnd.passed.then(() => Promise.reject(new Error())));
      const request = instance.inRequest(() => instance.cache.wrap('toys/1', fail).catch(String));
      await isLoading.passed;
      const job = instance.cache.wrap('toys/1', () => row);
      await until(() => instance.cache.stats().collapsed === 1);

      mayEnd.open();

      deepStrictEqual([await request, await job, await requestPrice(bed, instance)], ['Error', 10, 11]);
    },
    bugs: [],
  },
  {
    title: 'a job hits an entry that is due for a comparison, and misses many others',
    async run(bed) {
      const instance = await bed.start();
      const { cache, advanceClock } = instance;
      const row = await outdatedPrice(bed);
      await requestPrice(bed, instance);

      for (let id = 2; id < 500; id++) await cache.wrap(`toys/${id}`, () => row).then(() => advanceClock(15));

      deepStrictEqual([await cache.wrap('toys/1', () => row), bed.logged(/not cached for now/)], [11, []]);
    },
    bugs: [
      [reads, 'request.terms.isOutsideRequest === true', 'false'],
      ['postgres/followed-postgres.js', 'isOutside || ', ''],
    ],
  },
];
