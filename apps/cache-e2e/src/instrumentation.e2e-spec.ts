import 'reflect-metadata';

import { afterEach, describe, expect, it } from '@jest/globals';
import { createObserveModule } from '@nestjs/observe';
import { createGate } from '@quorumkit/cache/testing';
import pg from 'pg';
import { hasPostgres } from '@toystore/harness';
import { withTestBed } from './test-bed-hooks.js';
import { selfContained, platforms, until, type Instance, type TestBed } from './test-bed.js';

type Method = (this: unknown, ...parameters: unknown[]) => unknown;

const client = pg.Client.prototype as unknown as { query: Method };
const pool = pg.Pool.prototype as unknown as { connect: Method };
const original = { query: client.query, connect: pool.connect };
const price = 'select price from toys where id = 1';
const clock = 'select clock_timestamp()::text from toys where id = 1';

/** The number of the cache's wrappers on the stack of the last call that passed through `tracing`. */
let wrappers = 0;

function tracing(inner: Method, rewrite = (config: unknown): unknown => config): Method {
  return function (config, ...rest) {
    const limit = Error.stackTraceLimit;
    Error.stackTraceLimit = Infinity;
    // Each wrapper has two frames.
    wrappers = (new Error().stack?.match(/method-patch/g)?.length ?? 0) / 2;
    Error.stackTraceLimit = limit;
    return inner.call(this, rewrite(config), ...rest);
  };
}

/** Patches `pg` from the original method, as an instrumentation does that is set up a second time. */
function dropWrappers(): Method {
  return (client.query = tracing(original.query));
}

async function hitsOf({ get }: Instance, route: string, count = 4): Promise<number> {
  let hits = 0;
  for (let request = 0; request < count; request++) if ((await get(route)).isHit) hits += 1;
  return hits;
}

(hasPostgres ? describe : describe.skip)('a cache that follows PostgreSQL', () => {
  let bed: TestBed;
  withTestBed((opened) => (bed = opened));

  describe.each(platforms)("with Nest's instrument option, on %s,", (platform) => {
    // Only ObserveModule sends telemetry, and no application here imports it.
    const { ObserveInstrument: instrument } = createObserveModule();

    it('polls once for each hit', async () => {
      const instance = await bed.start({ platform, instrument });
      const { barrier } = Reflect.get(instance.cache.runtime.database as object, 'follower') as {
        barrier: { pass(...terms: unknown[]): unknown };
      };
      await instance.warm('price');
      const pass = barrier.pass.bind(barrier);
      const outcomes: unknown[] = [];
      barrier.pass = (...terms) => outcomes[outcomes.push(pass(...terms)) - 1];

      const hits = await hitsOf(instance, 'price', 10);

      expect([hits, outcomes.filter((each) => each instanceof Promise).length]).toEqual([10, 10]);
    });
  });

  describe('when other code patches pg', () => {
    afterEach(async () => {
      await bed.close();
      client.query = original.query;
      Reflect.deleteProperty(pool, 'connect');
    });

    it.each(['before the first poll', 'later'])('tracks statements again if it drops the wrapper %s', async (when) => {
      const instance = await bed.start({ routes: { clock }, ...(when !== 'later' && { prepare: dropWrappers }) });
      if (when === 'later') dropWrappers();

      const clockHits = await hitsOf(instance, 'clock');
      await instance.warm('price');
      await bed.sql('update sessions set seen = 1');

      expect([clockHits, (await instance.get('price')).isHit]).toEqual([0, true]);
    });

    it('wraps Pool.connect again if it drops that wrapper', async () => {
      const instance = await bed.start();
      const dropping = (pool.connect = tracing(original.connect));

      await instance.warm('price');

      expect(pool.connect).not.toBe(dropping);
    });

    describe.each(['before', 'after'])('during a load that ends %s the next poll', (when) => {
      it('stores nothing, even if a hit needs no poll', async () => {
        const gate = createGate();
        const hasRead = createGate();
        let isFirst = true;
        let dropping: Method | undefined;
        const handler = async () => {
          if (!isFirst) return bed.read(clock);
          isFirst = false;
          await bed.read(price);
          dropping = dropWrappers();
          const time = await bed.read(clock);
          hasRead.open();
          if (when === 'after') await gate.passed;
          return time;
        };
        const instance = await bed.start({ routes: { clock: handler }, maxStalenessMs: 60_000 });

        const first = instance.get('clock');
        await hasRead.passed;
        if (when === 'after') await until(() => client.query !== dropping);
        gate.open();

        expect((await first).cacheStatus).not.toContain('stored');
        expect(await hitsOf(instance, 'clock')).toBe(0);
      });
    });

    it('serves no result of a load during which a later wrapper stopped calling it', async () => {
      let isCalled = true;
      const handler = () => ((isCalled = false), bed.read(clock));
      const instance = await bed.start({ routes: { clock: handler } });
      const ours = client.query;
      client.query = function (...parameters) {
        return (isCalled ? ours : original.query).apply(this, parameters);
      };

      expect(await hitsOf(instance, 'clock')).toBe(0);
    });

    it('does not store the result of a missed query that a later request shares', async () => {
      const gate = createGate();
      let isWaiting = false;
      const instance = await bed.start({ routes: { clock: async () => ((isWaiting = true), await shared) } });
      const dropping = dropWrappers();
      const shared: Promise<unknown> = bed.read(clock).then((time) => gate.passed.then(() => time));
      await until(() => client.query !== dropping);

      const first = instance.get('clock');
      await until(() => isWaiting);
      gate.open();

      expect((await first).cacheStatus).not.toContain('stored');
    });

    it('does not cache what a transaction has written while the wrapper was missing', async () => {
      const { cache } = await bed.start();
      const session = await bed.session();
      const dropping = dropWrappers();
      await session.query('begin; update toys set price = 99');
      await until(() => client.query !== dropping);

      await cache.wrap('toys/price', () => bed.read(price, session), selfContained);
      await session.query('rollback');

      expect(await cache.wrap('toys/price', () => bed.read(price, session), selfContained)).toBe(10);
    });

    it('caches on a connection whose commit it has missed', async () => {
      const session = await bed.session();
      const instance = await bed.start({ routes: { price: () => bed.read(price, session) } });
      await session.query('begin');
      await session.query('update toys set price = 11');
      dropWrappers();

      await session.query('commit');

      expect(await instance.warm('price')).toBe(11);
    });

    it('stays below a later wrapper that calls it, and sees the SQL that this wrapper sends', async () => {
      const instance = await bed.start({ routes: { name: 'select 1' } });
      const rewrite = (config: unknown) =>
        (config as { text?: string }).text === 'select 1' ? { ...(config as object), text: clock } : config;
      const later = (client.query = tracing(client.query, rewrite));

      await instance.warm('price');

      expect([await hitsOf(instance, 'name'), client.query]).toEqual([0, later]);
    });

    it('has one wrapper for each of two caches, however often they are dropped, and removes them', async () => {
      const instances = [await bed.start(), await bed.start()];
      const counts = [];
      let last: Method | undefined;

      for (let round = 0; round < 3; round++) {
        last = dropWrappers();
        for (const instance of [...instances, ...instances]) await instance.warm('price');
        await bed.read(price);
        counts.push(wrappers);
      }
      await bed.close();

      expect([counts, client.query]).toEqual([[2, 2, 2], last]);
    });

    it('adds no wrapper if its own client never calls the patched method', async () => {
      class Client extends pg.Client {}
      Object.assign(Client.prototype, { query: original.query });
      const url = { connectionString: bed.url, Client } as never;
      const instances = [await bed.start({ url }), await bed.start({ url })];
      const outermost = client.query;

      for (const instance of instances) await instance.warm('price');

      expect(client.query).toBe(outermost);
    });
  });
});
