import { deepStrictEqual } from 'node:assert';
import { AsyncResource } from 'node:async_hooks';

import { createGate } from '@quorumkit/cache/testing';
import { startHoldingProxy } from '../holding-proxy.js';
import { selfContained, until, type Request, type TestBed } from '../test-bed.js';
import { expectFreshAfter, expectUncached, type Scenario } from './scenario.js';

const setPrice = 'update toys set price = 11';
const price = 'select price from toys where id = 1';
const name = 'select name from users';

/** Batches two calls into one query, which runs in the async context of the second caller. */
function batchOfTwo(bed: TestBed): () => Promise<unknown> {
  const callers: ((value: unknown) => void)[] = [];
  return () =>
    new Promise((resolve) => {
      if (callers.push(resolve) < 2) return;
      void bed.read(price).then((value) => callers.splice(0).forEach((each) => each(value)));
    });
}

/**
 * Runs two cache loads that each make their own query and then get the price through `shared`. Asserts that a price
 * update invalidates both entries.
 */
async function expectBothFresh(bed: TestBed, shared: () => Promise<unknown>): Promise<void> {
  const { cache } = await bed.start();
  const both = (load: () => Promise<unknown>): Promise<unknown[]> =>
    Promise.all(['pages/1', 'menus/1'].map((key) => cache.wrap(key, load, selfContained)));
  await both(() => bed.read(name).then(shared));
  deepStrictEqual(await both(() => Promise.resolve('loaded again')), [10, 10]);

  await bed.sql(setPrice);

  deepStrictEqual(await both(() => bed.read(price)), [11, 11]);
}

/** Asserts that `wrap` does not cache a row that the request had read before the SQL in `write` committed. */
async function expectOldRowNotStored(
  bed: TestBed,
  write: string,
  tables: readonly string[] | undefined,
): Promise<void> {
  const writes = [write];
  const menu = async (): Promise<unknown> => {
    const row = await bed.read(name);
    for (const sql of writes.splice(0)) await bed.sql(sql);
    // Each `wrap` polls the table in which triggers log writes. If that table was truncated, the next two polls clear
    // the cache. Run both now, so that they are not the reason why the last `wrap` stores nothing.
    for (const key of ['polls/1', 'polls/2']) await cache.wrap(key, () => 1, { tables: [] });
    return cache.wrap('menus/1', async () => [row, await bed.read(price)], { tables });
  };
  const { cache, get } = await bed.start({ routes: { menu } });

  await get('menu');

  deepStrictEqual((await get('menu')).value, ['Bo', 10]);
}

export const attributionScenarios: readonly Scenario[] = [
  {
    title: 'a guard reads the row that the handler returns',
    async run(bed) {
      const guard = async (request: Request): Promise<unknown> => (request.row = await bed.read(name));
      const me = async ({ row }: Request): Promise<unknown> => [row, await bed.read(price)];
      const instance = await bed.start({ guard, routes: { me } });
      await expectFreshAfter(instance, 'me', () => bed.sql(`update users set name = 'Bo'`), ['Bo', 10]);
    },
    bugs: [['postgres/load-tracking.js', 'scope = request ?? own', 'scope = own']],
  },
  {
    title: "a write is reported between the guard's read and the handler",
    async run(bed) {
      let write: string | undefined = `update users set name = 'Bo'`;
      const guard = async (request: Request): Promise<void> => {
        request.row = await bed.read(name);
        if (write !== undefined) await bed.sql(write);
        write = undefined;
        await cache.wrap('polls/1', () => 1, { tables: [] });
      };
      const me = async ({ row }: Request): Promise<unknown> => [row, await bed.read(name)];
      const { cache, get } = await bed.start({ guard, routes: { me } });

      await get('me');

      deepStrictEqual((await get('me')).value, ['Bo', 'Bo']);
    },
    bugs: [['postgres/dependencies.js', 'Math.min(tick, tables.get(table) ?? Infinity)', 'tick']],
  },
  {
    title: 'an exhausted pool hands a client from one load to the next',
    async run(bed) {
      const { cache } = await bed.start();
      const pool = bed.newPool({ max: 1 });
      const loads = { 'users/1': name, 'toys/1': price, 'sessions/1': 'table sessions' };

      await Promise.all(
        Object.entries(loads).map(([key, sql]) => cache.wrap(key, () => bed.read(sql, pool), selfContained)),
      );

      const tables = Object.keys(loads).map((key) => cache.explain(key as `${string}/1`).database?.tables);
      deepStrictEqual(tables, [['public.users'], ['public.toys'], ['public.sessions']]);
    },
    bugs: [
      ['postgres/tracking/pg-driver.js', "this.wrap(Pool?.prototype, 'connect'", "this.wrap(undefined, 'connect'"],
    ],
  },
  {
    title: 'a data loader batches the queries of two loads',
    run: (bed) => expectBothFresh(bed, batchOfTwo(bed)),
    bugs: [['postgres/tracking/read-tracker.js', 'current !== scope &&', 'false &&']],
  },
  {
    title: 'a load awaits the query of another',
    run(bed) {
      let query: Promise<unknown> | undefined;
      return expectBothFresh(bed, async () => await (query ??= bed.read(price)));
    },
    bugs: [['postgres/tracking/read-tracker.js', 'awaited !== undefined', 'false']],
  },
  {
    title: 'a data loader runs its query outside any request',
    run(bed) {
      const dispatch = AsyncResource.bind((resolve: (value: unknown) => void) => void bed.read(price).then(resolve));
      return expectBothFresh(bed, () => new Promise(dispatch));
    },
    bugs: [
      ['postgres/tracking/read-tracker.js', 'current !== scope', 'current !== scope && current !== this.background'],
    ],
  },
  {
    title: 'middleware loses the async context of its request',
    async run(bed) {
      const elsewhere = AsyncResource.bind((work: () => void) => work());
      const middleware = (request: Request, _: unknown, next: () => void): void =>
        elsewhere(() => void bed.sql(name).then((row) => ((request.row = row), next())));
      const me = async ({ row }: Request): Promise<unknown> => [row, await bed.read(price)];
      const instance = await bed.start({ prepare: (app) => app.use(middleware), routes: { me } });
      await expectFreshAfter(instance, 'me', () => bed.sql(`update users set name = 'Bo'`), ['Bo', 10]);
    },
    bugs: [['postgres/dependencies.js', '|| load.isScopeUncertain', '']],
  },
  {
    title: 'the handler reads through a driver that is not tracked',
    async run(bed) {
      const instance = await bed.start({ guard: () => bed.read(name), routes: { price: () => bed.sql(price) } });
      await expectFreshAfter(instance, 'price', () => bed.sql(setPrice), 11);
    },
    bugs: [
      ['postgres/dependencies.js', '!isTracked', 'false'],
      ['postgres/dependencies.js', '!load.hasWaited', 'true'],
      ['postgres/followed-postgres.js', ', this.groupOf(anyTable)]', ']'],
    ],
  },
  {
    title: 'a guard gets its row from a hit of wrap',
    async run(bed) {
      const guard = async (request: Request): Promise<unknown> =>
        (request.row = await instance.cache.wrap('users/1', () => bed.read(name)));
      const me = async ({ row }: Request): Promise<unknown> => [row, await bed.read(price)];
      const instance = await bed.start({ guard, routes: { me } });
      await instance.get('price');
      await expectFreshAfter(instance, 'me', () => bed.sql(`update users set name = 'Bo'`), ['Bo', 10]);
    },
    bugs: [['modes/database-reads.js', 'database.readEntry(served.entry, tick)', 'void 0']],
  },
  {
    title: "wrap uses a row that its request has read before, as an ORM's identity map does",
    async run(bed) {
      const menu = async (): Promise<unknown> => {
        const row = await bed.read(name);
        return instance.cache.wrap('menus/1', async () => [row, await bed.read(price)]);
      };
      const instance = await bed.start({ routes: { menu } });
      await expectFreshAfter(instance, 'menu', () => bed.sql(`update users set name = 'Bo'`), ['Bo', 10]);
    },
    bugs: [['postgres/load-tracking.js', 'own.borrow(open.outermost(tracker.background))', ';']],
  },
  {
    title: 'wrap declares a table that its request read before a write',
    run: (bed) => expectOldRowNotStored(bed, `update users set name = 'Bo'`, ['users']),
    bugs: [['postgres/load-tracking.js', ': own.since', ': startedAt']],
  },
  {
    title: 'the cache is emptied between a read and the wrap that uses it',
    run: (bed) =>
      expectOldRowNotStored(bed, `update users set name = 'Bo'; truncate quorumkit_cache.changes`, undefined),
    bugs: [['core/recent-changes.js', 'changes.anyGroupAt = changes.everythingAt;', '']],
  },
  {
    title: 'a caller joins a load that fails for lack of a row which exists by then',
    async run(bed) {
      const { cache } = await bed.start();
      const [hasRead, mayEnd] = [createGate(), createGate()];
      const find = async (): Promise<unknown> => {
        const found = await bed.read('select price from toys where id = 3');
        hasRead.open();
        await mayEnd.passed;
        return found ?? Promise.reject(new Error('not found'));
      };
      const wrap = (): Promise<unknown> => cache.wrap('toys/3', find, selfContained).catch(String);
      const early = wrap();
      await hasRead.passed;

      await bed.sql('insert into toys values (3, 30)');
      const late = wrap();
      await until(() => cache.stats().collapsed === 1);
      mayEnd.open();

      deepStrictEqual([await early, await late], ['Error: not found', 30]);
    },
    bugs: [['serving/read-through.js', 'if (mayBeStale &&', 'if (false &&']],
  },
  {
    title: 'a load waits for the connection of a transaction that calls wrap for the same key',
    async run(bed) {
      const { cache } = await bed.start();
      const pool = bed.newPool({ max: 1 });
      const client = await pool.connect();
      await client.query('begin');
      const waiting = cache.wrap('toys/1', () => bed.read(price, pool), selfContained);
      await until(() => pool.waitingCount === 1);

      let inside: unknown;
      void cache.wrap('toys/1', () => bed.read(price, client), selfContained).then((value) => (inside = value));
      await until(() => inside !== undefined || cache.stats().collapsed > 0);
      const beforeRelease = inside;
      await client.query('commit').finally(() => client.release());

      deepStrictEqual([beforeRelease, await waiting], [10, 10]);
    },
    bugs: [['modes/database-mode.js', 'database.isInTransaction', 'false']],
  },
  {
    title: 'wrap is called inside a transaction that has written',
    async run(bed) {
      const [{ cache }, client] = [await bed.start(), await bed.session()];
      const wrap = (): Promise<unknown> => cache.wrap('toys/1', () => bed.read(price, client), selfContained);
      await wrap();

      for (const sql of ['begin', setPrice]) await client.query(sql);
      const inside = await wrap();
      await client.query('rollback');

      deepStrictEqual([inside, await wrap(), cache.stats().hits], [11, 10, 1]);
    },
    bugs: [
      ['postgres/tracking/transactions.js', 'scope.transactions.add(transaction)', ''],
      ['postgres/tracking/transactions.js', 'statement.leavesTransactionOpen !== false', 'true'],
    ],
  },
  {
    title: 'a load reads uncommitted rows of a transaction that other code has opened',
    async run(bed) {
      const client = await bed.session();
      const instance = await bed.start({ routes: { price: () => bed.read(price, client) } });
      await Promise.all(['begin', 'commit', `begin; ${setPrice}`].map((sql) => client.query(sql)));
      await expectUncached(bed, instance, 'price', /inside a transaction that has written/);
    },
    bugs: [['postgres/dependencies.js', "earlierWrites === 'certain'", 'false']],
  },
  {
    title: 'a load reads from the snapshot of an older transaction',
    async run(bed) {
      const [{ cache }, client] = [await bed.start(), await bed.session()];
      await client.query(`begin isolation level repeatable read; ${price}`);
      await bed.sql(setPrice);

      const inside = await cache.wrap('toys/1', () => bed.read(price, client), selfContained);

      deepStrictEqual([inside, await cache.wrap('toys/1', () => bed.read(price), selfContained)], [10, 11]);
    },
    bugs: [['postgres/tracking/pg-driver.js', 'transaction?.startedAt ?? host.tick()', 'host.tick()']],
  },
  {
    title: 'a caller joins a load that turns out to be uncacheable',
    async run(bed) {
      const { cache } = await bed.start({ tables: ['users'] });
      const [hasRead, mayEnd] = [createGate(), createGate()];
      const slow = cache.wrap(
        'toys/1',
        () => bed.read(price).finally(() => (hasRead.open(), mayEnd.passed)),
        selfContained,
      );
      await hasRead.passed;

      await bed.sql(setPrice);
      const late = cache.wrap('toys/1', () => bed.read(price), selfContained);
      await until(() => cache.stats().collapsed === 1);
      mayEnd.open();

      deepStrictEqual([await slow, await late], [10, 11]);
    },
    bugs: [['serving/read-through.js', 'load.isUncacheable && load.since !== since', 'false']],
  },
  {
    title: 'the application reads from another address, which may be a replica',
    async run(bed) {
      const pool = bed.newPool({ connectionString: (await startHoldingProxy(bed)).url });
      const instance = await bed.start({ routes: { price: () => bed.read(price, pool) } });
      await expectUncached(bed, instance, 'price', /reads from localhost:\d+\/\w+, but the cache follows/);
    },
    bugs: [['postgres/dependencies.js', 'found.blockers.unshift(serverBlocker(read, followed))', 'void 0']],
  },
];
