import 'reflect-metadata';
import { describe, expect, it } from '@jest/globals';

import * as postgres from '@quorumkit/cache/postgres';
import { selfContained, type TestBed, until, type Instance } from './test-bed.js';
import { withTestBed } from './test-bed-hooks.js';
import { createGate } from '@quorumkit/cache/testing';
import { hasPostgres } from '@toystore/harness';

const price = 'select price from toys where id = 1';

(hasPostgres ? describe : describe.skip)(
  'concurrent wrap() calls while their collection is not cached (followPostgres)',
  () => {
    let bed: TestBed;
    withTestBed((opened) => (bed = opened));

    /** Changes a value that is not in the database `count` times, and lets the cache notice each change. */
    async function changeWithoutWrite({ cache, advanceClock }: Instance, count: number): Promise<void> {
      for (let rate = 0; rate <= count; rate++) {
        await cache.wrap('toys/rate', () => rate, selfContained);
        advanceClock(5000);
      }
      expect(cache.stats().mismatches).toBe(count);
    }

    const states = {
      async paused({ cache, advanceClock }: Instance): Promise<void> {
        await until(async () => {
          await Promise.all(
            Array.from({ length: 100 }, (_, id) => cache.wrap(`toys/${id}`, () => bed.read(price), selfContained)),
          );
          await bed.read('update toys set price = price');
          advanceClock(2000);
          return bed.logged(/were hits/).length > 0;
        });
      },
      'on probation': (instance: Instance) => changeWithoutWrite(instance, 1),
      'turned off': (instance: Instance) => changeWithoutWrite(instance, 2),
      async 'unable to read the change log'(): Promise<void> {
        await bed.sql('drop schema quorumkit_cache cascade');
        await until(() => bed.logged(/Cannot follow/).length > 0);
      },
    };

    async function startIn(state: keyof typeof states): Promise<Instance> {
      await bed.sql(postgres.installSql({ tables: 'all' }));
      const instance = await bed.start({ install: false });
      await states[state](instance);
      return instance;
    }

    it.each([
      ['paused', 20],
      ['on probation', 10],
      ['turned off', 1100],
      ['unable to read the change log', 1100],
    ] as const)(
      'all succeed beyond fillsInFlightMax while the cache is %s, with %i loads for 10 keys',
      async (state, expectedLoads) => {
        const { cache } = await startIn(state);
        let loads = 0;
        const callFor = (keys: number) => {
          // The loads wait for one query, so that the test does not depend on the throughput of the database.
          const row = bed.sql(price);
          return Promise.all(
            Array.from({ length: 1100 }, (_, call) =>
              cache.wrap(`toys/${keys}-${call % keys}`, () => (loads++, row), selfContained),
            ),
          );
        };

        expect([await callFor(10), loads]).toEqual([Array(1100).fill(10), expectedLoads]);
        expect(await callFor(1100)).toEqual(Array(1100).fill(10));
      },
    );

    it('do not share a paused load that read its table before the caller wrote to it', async () => {
      const { cache } = await startIn('paused');
      const mayEnd = createGate();
      let reads = 0;
      const slow = () =>
        cache.wrap('toys/slow', () => bed.read(price).finally(() => (reads++, mayEnd.passed)), selfContained);
      const early = [slow(), slow()];
      await until(() => reads === 2);
      const { collapsed } = cache.stats();

      await bed.sql('update toys set price = 11');
      const late = slow();
      await until(() => reads > 2 || cache.stats().collapsed > collapsed);
      mayEnd.open();

      expect(await late).toBe(11);
      await Promise.all(early);
    });

    it('leave room for the loads of other collections while they are paused', async () => {
      const { cache } = await startIn('paused');
      const mayEnd = createGate();
      const paused = Array.from({ length: 1100 }, (_, id) =>
        cache.wrap(`toys/${id}`, () => mayEnd.passed, selfContained),
      );

      const other = await cache.wrap('users/1', () => 'Ada', selfContained).finally(() => mayEnd.open());

      expect(other).toBe('Ada');
      await Promise.all(paused);
    });
  },
);
