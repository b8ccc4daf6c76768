import 'reflect-metadata';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';

import * as cache from '@quorumkit/cache';
import { startHoldingProxy } from './holding-proxy.js';
import { selfContained, platforms, schemaWindow, TestBed, until, type Request, type Route } from './test-bed.js';
import * as postgres from '@quorumkit/cache/postgres';
import { hasPostgres, startPostgres, type TestServer } from '@toystore/harness';

const triggers = `select string_agg(tgrelid::regclass::text, ' ' order by tgrelid::regclass::text) from pg_trigger
  where tgname = 'quorumkit_cache'`;

(hasPostgres ? describe : describe.skip)('a cache that is invalidated by PostgreSQL writes (followPostgres)', () => {
  let server: TestServer;
  let bed: TestBed;

  beforeAll(async () => {
    server = await startPostgres({ settings: ['fsync=off'] });
  });
  beforeEach(async () => {
    bed = await TestBed.open({ ...cache, ...postgres }, server);
  });
  afterEach(() => bed.close());
  afterAll(() => server?.dispose());

  describe.each(platforms)('on %s', (platform) => {
    it('serves hits until a table that the route reads is written, and then caches the new response', async () => {
      const { get } = await bed.start({ platform, guard: () => bed.read('select name from users') });

      const replies = [await get('price'), await get('price')];
      await bed.sql('update sessions set seen = 1');
      replies.push(await get('price'));
      await bed.sql('update toys set price = 11');
      replies.push(await get('price'), await get('price'));

      expect(replies.map(({ value, isHit }) => `${String(value)} ${isHit ? 'hit' : 'miss'}`)).toEqual([
        ...['10 miss', '10 hit', '10 hit', '11 miss', '11 hit'],
      ]);
      expect(bed.logged(/not cached|Cannot|Could not|missing/)).toEqual([]);
    });

    it('serves a hit without polling the database within maxStalenessMs, unless the route sets it to 0', async () => {
      const { url, holdResponseTo } = await startHoldingProxy(bed);
      const pool = bed.newPool({ connectionString: url });
      const price = () => bed.read('select price from toys where id = 1', pool);
      const routes = { price, strict: { handler: price, maxStalenessMs: 0 } };
      const { get, warm } = await bed.start({ platform, url, maxStalenessMs: 60_000, routes });
      await Promise.all([warm('price'), warm('strict')]);
      await bed.sql('update toys set price = 11');
      expect((await get('strict')).value).toBe(11);
      await warm('price');

      // A request that waited for a poll would wait until this one has timed out, and then miss.
      const release = await holdResponseTo('quorumkit_cache.poll');

      expect(await get('price').finally(release)).toMatchObject({ value: 11, isHit: true });
    });
  });

  it.each(['ssl=prefer', 'ssl=false', 'sslmode=false'])(
    'follows a server without TLS if the URL has %s',
    async (query) => {
      const { warm } = await bed.start({ url: `${bed.url}?${query}` });

      expect(await warm('price')).toBe(10);
    },
  );

  it("keeps a backup role's default read privileges, and logs what it has created", async () => {
    await bed.sql('alter default privileges grant select on tables to writer');

    await (await bed.start()).warm('price');

    await bed.sql('select from quorumkit_cache.changes, quorumkit_cache.last_trim', 'writer');
    expect(bed.logged(/Created the change log/)).toHaveLength(1);
  });

  it('makes a response depend on all tables if its query names a table that exists in over 1,000 schemas', async () => {
    const each = `execute format('create schema s%s; create table s%s.toys ()', n, n)`;
    await bed.sql(
      `do $$ begin for n in 1..1000 loop ${each}; end loop; end $$; ${postgres.installSql({ tables: 'all' })}`,
    );
    const { cache, warm } = await bed.start();

    await warm('price');

    expect(cache.explain('price/index').database?.tables).toEqual(['*']);
  });

  it("reports in explain() an entry's tables, the writes that invalidated it, and why a route is not cached", async () => {
    const routes = { both: 'select count(*) from toys, users', dice: 'select random() from toys' };
    const { cache, metrics, get, warm } = await bed.start({ routes });
    for (const table of ['users', 'toys', 'toys']) {
      await warm('both');
      await bed.sql(`update ${table} set id = id`);
    }
    await warm('both');

    const dice = [await get('dice'), await get('dice')];

    expect(cache.explain('both/index').database).toEqual({
      route: 'Shop.both',
      tables: ['public.toys', 'public.users'],
      invalidatedBy: [
        { table: 'public.toys', count: 2 },
        { table: 'public.users', count: 1 },
      ],
    });
    expect(dice[1]?.cacheStatus).toBe('cache; fwd=uri-miss; detail=uncacheable');
    expect(cache.explain('dice/index').because).toMatch(/not cached, because it calls random/);
    expect(bed.logged(/is not cached/)).toEqual([
      expect.stringMatching(/^Shop.dice is not cached, because it calls random/),
    ]);
    const text = await metrics.metrics();
    expect(text).toContain('cache_table_invalidations_total{cache="cache",route="Shop.both",table="public.toys"} 2');
    expect(text).toContain('cache_uncacheable_loads_total{cache="cache",route="Shop.dice",reason="function"} 2');
    expect(text).toContain('cache_database_up{cache="cache"} 1');
  });

  it('advises declaring tables for a function that may read them, but not for one that generates values', async () => {
    await bed.sql(`create sequence tickets; create view lots as select random() from toys;
      create function random_toy() returns int language sql as 'select min(id) from toys'`);
    const generated = { dice: 'select random()', id: 'select gen_random_uuid()', ticket: `select nextval('tickets')` };
    const routes = { ...generated, lots: 'table lots', own: 'select random_toy()' };
    const { get } = await bed.start({ routes });

    for (const route of Object.keys(routes)) await get(route);

    expect(bed.logged(/is not cached, because it calls/)).toHaveLength(5);
    expect(bed.logged(/is not cached.*tables/)).toEqual([expect.stringMatching(/^Shop.own /)]);
  });

  it("caches a route that calls an SQL function if the route declares the function's tables", async () => {
    await bed.sql(`create function total() returns bigint stable language sql as 'select sum(price) from toys'`);
    const { get, warm } = await bed.start({ routes: { total: { handler: 'select total()', tables: ['toys'] } } });
    await warm('total');

    await bed.sql(`update users set name = 'Bo'`);
    const unrelated = await get('total');
    await bed.sql('delete from toys where id = 2');

    expect([unrelated.isHit, (await get('total')).value]).toEqual([true, '10']);
  });

  it.each(['module', 'route'])(
    'still caches a route whose guard writes to a table, provided that the ignoreTables option of the %s lists that table',
    async (where) => {
      const ignoreTables = ['sessions'];
      const { get, warm } = await bed.start({
        guard: () => bed.read('update sessions set seen = seen + 1 returning seen'),
        ...(where === 'module' && { ignoreTables }),
        routes: {
          price: { handler: 'select price from toys where id = 1', ...(where === 'route' && { ignoreTables }) },
        },
      });

      await warm('price');

      expect((await get('price')).isHit).toBe(true);
    },
  );

  it("tracks the table that a per-user route's guard reads, and keeps the cached response when another table is written", async () => {
    const me: Route = { handler: ({ row }) => row, scope: 'private', user: () => 1 };
    const guard = async (request: Request) => (request.row = await bed.read('select name from users'));
    const { cache, get, warm } = await bed.start({ guard, routes: { me } });
    await warm('me');

    await bed.sql('update toys set price = 11');

    expect([(await get('me')).isHit, cache.explain('me/index').database?.tables]).toEqual([true, ['public.users']]);
  });

  it('keeps an entry that reads only tables in ignoreTables when other tables are written', async () => {
    const { get, warm } = await bed.start({
      routes: { seen: { handler: 'table sessions', ignoreTables: ['sessions'] } },
    });
    await warm('seen');

    await bed.sql('update toys set price = 11');

    expect((await get('seen')).isHit).toBe(true);
  });

  it("hides a route's cached response from get(), but lets mutate() invalidate it", async () => {
    const { cache, get, warm } = await bed.start();
    await warm('price');

    const read = cache.get('price/index');
    await cache.mutate('price/index', () => undefined);

    expect([read, (await get('price')).isHit]).toEqual([undefined, false]);
  });

  it('compares a route with a fresh load although its request has opened a transaction', async () => {
    let rate = 1;
    const session = await bed.session();
    const guard = async () => {
      for (const sql of ['commit', 'begin', 'table users']) await session.query(sql);
    };
    const { get, warm, advanceClock } = await bed.start({ guard, routes: { rate: () => rate } });
    await warm('rate');

    rate = 2;
    advanceClock(5000);

    expect((await get('rate')).value).toBe(2);
  });

  it('lets concurrent requests share one poll of the table in which triggers log writes', async () => {
    const { cache, metrics } = await bed.start();
    const polls = async () =>
      (await metrics.getSingleMetric('cache_database_polls_total')?.get())?.values[0]?.value ?? 0;
    const before = await polls();

    await Promise.all(
      Array.from({ length: 200 }, () => cache.wrap('toys/all', () => bed.read('table toys'), selfContained)),
    );

    expect((await polls()) - before).toBeLessThan(20);
  });

  describe('installing the write-logging triggers', () => {
    it('does not happen with install: false, and caching starts once a migration has run installSql', async () => {
      const { get, warm } = await bed.start({ install: false, tables: ['toys'] });
      const before = [await get('price'), await get('price')].map(({ cacheStatus }) => cacheStatus);
      expect(await bed.sql(`select to_regnamespace('quorumkit_cache')`)).toBeNull();

      for (const _ of [1, 2]) await bed.sql(postgres.installSql({ tables: ['toys'] }));

      expect(before).toEqual(Array(2).fill('cache; fwd=miss; detail=database'));
      expect(bed.logged(/Cannot follow/)).toEqual([expect.stringContaining('installSql()')]);
      expect([await warm('price'), await bed.sql(triggers)]).toEqual([10, 'toys']);
    });

    it('lets a cache that connects as another, unprivileged database role read the logged writes, but not delete them', async () => {
      await bed.sql(postgres.installSql({ tables: 'all' }));
      const { get, warm } = await bed.start({ url: bed.urlOf('writer'), install: false });
      await warm('price');

      await bed.sql('update toys set price = 11');

      expect((await get('price')).value).toBe(11);
      await expect(bed.sql('delete from quorumkit_cache.changes', 'writer')).rejects.toThrow('permission denied');
    });

    it('fails if the quorumkit_cache schema belongs to another role', async () => {
      await bed.sql('create schema quorumkit_cache');

      await expect(bed.sql(postgres.installSql({ tables: 'all' }), 'test')).rejects.toThrow('belongs to another role');
    });

    it("omits the tables of @quorumkit/leader with tables: 'all'", async () => {
      await bed.sql('create table quorumkit_log (); create table quorumkit_inbox ()');

      await bed.sql(postgres.installSql({ tables: 'all' }));

      expect(await bed.sql(triggers)).toBe('sessions toys users');
    });

    it('is completely undone by uninstallSql', async () => {
      await bed.sql(postgres.installSql({ tables: 'all', ignoreTables: ['sessions'] }));
      expect(await bed.sql(triggers)).toBe('toys users');

      await bed.sql(postgres.uninstallSql());

      expect([await bed.sql(triggers), await bed.sql(`select to_regnamespace('quorumkit_cache')`)]).toEqual([
        null,
        null,
      ]);
    });

    it('succeeds when several instances start concurrently', async () => {
      const instances = await Promise.all([1, 2, 3, 4].map(() => bed.start()));

      expect(await Promise.all(instances.map(({ warm }) => warm('price')))).toEqual([10, 10, 10, 10]);
      expect([await bed.sql(triggers), bed.logged(/Could not/)]).toEqual(['sessions toys users', []]);
    });

    it('skips a table that stays locked and retries later; meanwhile, only routes that read other tables are cached', async () => {
      const writer = await bed.session();
      await writer.query('begin; update toys set price = 11');

      const { get, warm } = await bed.start({ routes: { name: 'select name from users' } });
      await warm('name');
      const meanwhile = [await get('price'), await get('price')];
      await writer.query('commit; create table news (id int)');

      expect(meanwhile.map(({ isHit }) => isHit)).toEqual([false, false]);
      expect(bed.logged(/Could not/)).toEqual([expect.stringMatching(/trigger on public.toys: .*lock timeout/)]);
      expect(await warm('price')).toBe(11);
    });

    it('at startup skips tables that other roles own, with one warning', async () => {
      await bed.sql('create table theirs (id int); create table also_theirs (id int)', 'test');

      const { warm } = await bed.start();

      expect(await warm('price')).toBe(10);
      expect(bed.logged(/theirs/)).toEqual([expect.stringContaining('on public.theirs, public.also_theirs.')]);
    });

    it("with installSql and tables: 'all' skips tables that other roles own, and names them in a warning", async () => {
      await bed.sql('create schema auth; create table auth.users (); create table theirs ()', 'test');
      const migration = await bed.session();
      const warnings: unknown[] = [];
      migration.on('notice', ({ severity, message }) => severity === 'WARNING' && warnings.push(message));

      await migration.query(postgres.installSql({ tables: 'all' }));
      await migration.query(postgres.installSql({ tables: 'all', ignoreTables: ['auth.*', 'theirs'] }));

      expect(await bed.sql(triggers)).toBe('sessions toys users');
      expect(warnings).toEqual([expect.stringMatching(/belong to other roles: auth.users, theirs$/)]);
      await expect(bed.sql(postgres.installSql({ tables: ['theirs'] }))).rejects.toThrow('permission denied');
    });

    it.each(['module', 'route'])(
      'lets the ignoreTables option of the %s exclude a whole schema, or a table with all tables that inherit from it',
      async (where) => {
        await bed.sql(`create schema auth; create table auth.users (); create table events ();
        create table clicks () inherits (events); create table double_clicks () inherits (clicks)`);
        const ignoreTables = ['auth.*', 'events'];
        const handler = 'select count(*) from users, double_clicks';
        const { cache, warm } = await bed.start({
          ...(where === 'module' && { ignoreTables }),
          routes: { count: { handler, ...(where === 'route' && { ignoreTables }) } },
        });

        await warm('count');

        expect(cache.explain('count/index').database?.tables).toEqual(['public.users']);
        expect((await bed.sql(triggers)) === 'sessions toys users').toBe(where === 'module');
      },
    );

    it('is repeated automatically after the schema was dropped', async () => {
      const { get, warm } = await bed.start();
      await warm('price');

      await bed.sql(`${postgres.uninstallSql()} update toys set price = 11`);

      expect([(await get('price')).value, await warm('price')]).toEqual([11, 11]);
    });

    it('handles table names with quotes and special characters, and matches names case-sensitively', async () => {
      const name = `o'Brién \\ $$ "?`;
      const quoted = `"${name.replaceAll('"', '""')}"`;
      await bed.sql(`create table ${quoted} (id int); ${postgres.installSql({ tables: [name] })}`);
      const routes = { odd: `select count(*) from ${quoted}` };
      const { cache, get, warm } = await bed.start({ tables: [name, 'Toys'], install: false, routes });
      await warm('odd');
      expect(cache.explain('odd/index').database?.tables).toEqual([`public.${name}`]);

      await bed.sql(`insert into ${quoted} values (1)`);

      expect((await get('odd')).value).toBe('1');
      expect(bed.logged(/no such table/)).toEqual([expect.stringContaining('lists Toys,')]);
    });

    it('does not block startup while the database is down, and caching starts once it is up', async () => {
      await server.crash();
      const { get, warm } = await bed.start({ routes: { plain: () => 1 } });
      expect(await get('plain')).toMatchObject({ status: 200, isHit: false });

      await server.restart();

      expect(await warm('price')).toBe(10);
      expect(bed.logged(/Cannot follow/)).toHaveLength(1);
    });
  });

  it('keeps a cached response when a temporary table is created or a materialized view that the response does not read is refreshed', async () => {
    await bed.sql('create materialized view totals as select sum(price) from toys');
    const { get, warm } = await bed.start();
    await warm('price');

    await bed.sql('create temp table scratch (id int); refresh materialized view totals; analyze toys');
    await schemaWindow();

    expect((await get('price')).isHit).toBe(true);
  });

  it('trims the table in which triggers log writes, and still serves hits, while a write transaction stays open', async () => {
    const { get, warm } = await bed.start();
    const open = await bed.session();
    await open.query(`begin; update toys set price = 11`);
    await warm('price');
    for (let write = 0; write < 20; write++) await bed.read('update sessions set seen = seen + 1');

    await until(async () => {
      await bed.sql(`update quorumkit_cache.last_trim set trimmed_at = 'epoch'; select quorumkit_cache.trim_log()`);
      await warm('price');
      return (await bed.sql('select count(*) from quorumkit_cache.changes')) === '0';
    });
    await open.query('commit');

    expect((await get('price')).value).toBe(11);
  });

  it('automatically trims the table in which triggers log writes', async () => {
    await bed.start();
    const generation = async () => Number(await bed.sql('select generation from quorumkit_cache.last_trim'));
    const first = await generation();

    await until(async () => (await generation()) > first);

    expect(await generation()).toBe(first + 1);
  });
});
