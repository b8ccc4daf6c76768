import { deepStrictEqual, doesNotReject } from 'node:assert';

import { schemaWindow } from '../test-bed.js';
import { expectFreshAfter, expectUncached, type PlantedBug, type Scenario } from './scenario.js';

const setPrice = 'update toys set price = 11';
const catalog = 'postgres/catalog.js';
const changeLog = 'postgres/sql/change-log.js';

/** Creates a test case which asserts that `query` is not cached after the superuser has run the SQL in `setup`. */
function uncached(title: string, setup: string, query: string, reason: RegExp, ...bugs: PlantedBug[]): Scenario {
  return {
    title,
    bugs,
    async run(bed) {
      await bed.sql(`${setup}; grant all on all tables in schema public to app`, 'test');
      const instance = await bed.start({ tables: ['toys', 'users'], routes: { odd: query } });
      await expectUncached(bed, instance, 'odd', reason);
    },
  };
}

const readsToys = `as 'select sum(price) from public.toys' language sql`;

export const schemaScenarios: readonly Scenario[] = [
  {
    title: 'rows are written by COPY, a cascade, a view or a replica session',
    async run(bed) {
      await bed.sql(`create table tags (toy int references toys on delete cascade); create view labels as table tags`);
      const instance = await bed.start({ routes: { tags: 'select count(*)::int from tags' } });
      const writes = {
        'insert into tags values (1), (2)': 2,
        'insert into labels values (2)': 3,
        [`copy tags from program 'echo 2'`]: 4,
        'delete from toys where id = 1': 3,
        'begin; savepoint a; delete from tags; rollback to a; insert into tags values (2); commit': 4,
        'set session_replication_role = replica; insert into tags values (2)': 5,
      };
      for (const [write, count] of Object.entries({ ...writes, 'truncate tags': 0 }))
        await expectFreshAfter(instance, 'tags', () => bed.sql(write, 'test'), count);
    },
    bugs: [
      [changeLog, 'pg_stat_get_xact_tuples_deleted', 'pg_stat_get_xact_tuples_updated'],
      [changeLog, "tg_op operator(pg_catalog.<>) 'TRUNCATE'", 'true'],
    ],
  },
  {
    title: 'a statement changes no row',
    async run(bed) {
      const { get, warm } = await bed.start();
      const noRows = `update toys set price = 0 where id = 9; delete from toys where id = 9;
        insert into toys select 9, 9 where false`;
      await warm('price');

      const id = await bed.sql(`${noRows}; select pg_current_xact_id_if_assigned()`);
      await bed.sql(`update sessions set seen = 1; ${noRows}; insert into toys values (1, 0) on conflict do nothing`);

      deepStrictEqual([id, (await get('price')).isHit], [null, true]);
    },
    bugs: [[changeLog, 'not relhassubclass', 'false']],
  },
  {
    title: "a write does not show in its table's counters, or follows one that was rolled back",
    async run(bed) {
      await bed.sql(`create table kids (price int); create table big_kids () inherits (kids);
        create table sales (price int) partition by list (price); create table all_sales partition of sales default;
        insert into big_kids values (0); insert into sales values (0)`);
      const total =
        'select (select sum(price) from (select price from toys union all table kids union all table sales) t)::int';
      const instance = await bed.start({ routes: { total } });
      const raise = (table: string): string => `update ${table} set price = price + 1 where price <> 20`;
      const writes = [
        raise('kids'),
        raise('sales'),
        `set track_counts = off; ${raise('toys')}`,
        'insert into toys values (1, 0) on conflict (id) do update set price = toys.price + 1',
        `begin; savepoint a; ${raise('toys')}; rollback to a; ${raise('toys')}; commit`,
        `do $$ begin ${raise('toys')}; raise 'undo'; exception when raise_exception then ${raise('toys')}; end $$`,
        `begin; update toys set price = 0 where false; with w as (${raise('toys')}) select; commit`,
        `${raise('toys')}; update quorumkit_cache.last_trim set trimmed_at = 'epoch'; select quorumkit_cache.trim_log()`,
      ];
      for (const [n, write] of writes.entries())
        await expectFreshAfter(instance, 'total', () => bed.sql(write, 'test'), 31 + n);
    },
    bugs: [
      [changeLog, 'and not relhassubclass', ''],
      [changeLog, 'and xid <> pg_current_xact_id()', ''],
      [changeLog, "pg_catalog.current_setting('track_counts')::pg_catalog.bool", 'true'],
    ],
  },
  {
    title: 'a transaction writes a table repeatedly',
    async run(bed) {
      const [instance, writer] = [await bed.start(), await bed.session()];
      await writer.query(`set lock_timeout = '7s'; begin; ${setPrice}`);
      const logScans = `select pg_stat_get_xact_blocks_fetched('quorumkit_cache.changes_pkey'::regclass)`;
      const before = await bed.read(logScans, writer);

      await writer.query(setPrice);

      deepStrictEqual([await bed.read(logScans, writer), await bed.read('show lock_timeout', writer)], [before, '7s']);
      await writer.query('commit');
      await expectFreshAfter(instance, 'price', () => writer.query('update toys set price = 12'), 12);
    },
    bugs: [
      [changeLog, 'operator(pg_catalog.>) 0', 'operator(pg_catalog.<) 0'],
      [changeLog, '${loggedCharactersMax}), true)', '${loggedCharactersMax}), false)'],
    ],
  },
  {
    title: 'a view reads another view',
    async run(bed) {
      await bed.sql('create view cheap as select * from toys where id = 1; create view offers as table cheap');
      const instance = await bed.start({ routes: { offers: 'select price from offers, users' } });
      await expectFreshAfter(instance, 'offers', () => bed.sql(setPrice), 11);
    },
    bugs: [[catalog, 'of relation.uses', 'of []']],
  },
  {
    title: 'a write names the parent and a read the partition, or the other way round',
    async run(bed) {
      await bed.sql(`create table sales (id int) partition by list (id);
        create table first_sales partition of sales for values in (1); create table rare_toys () inherits (toys)`);
      const count = (table: string): string => `select count(*)::int from ${table}`;
      const routes = { all: count('sales'), first: count('first_sales'), toys: count('toys') };
      const instance = await bed.start({ tables: ['sales', 'toys'], routes });
      await expectFreshAfter(instance, 'all', () => bed.sql('insert into first_sales values (1)'), 1);
      await expectFreshAfter(instance, 'first', () => bed.sql('insert into sales values (1)'), 2);
      await expectFreshAfter(instance, 'toys', () => bed.sql('insert into rare_toys values (3, 30)'), 3);
    },
    bugs: [[catalog, 'of parents)', 'of [])']],
  },
  {
    title: 'a new partition has no trigger yet',
    async run(bed) {
      await bed.sql(`create table sales (id int) partition by list (id); ${bed.build.installSql({ tables: 'all' })}`);
      const instance = await bed.start({ install: false, routes: { sales: 'select count(*) from sales' } });
      await bed.sql('create table first_sales partition of sales for values in (1)');
      await schemaWindow();
      await expectUncached(bed, instance, 'sales', /public.first_sales, whose trigger is missing/);
    },
    bugs: [[catalog, 'family.members.map(', '[relation].map(']],
  },
  {
    title: 'a row-security policy reads another table',
    async run(bed) {
      await bed.sql(`alter table toys enable row level security, force row level security;
        create policy visible on toys using (id in (select id from users))`);
      const instance = await bed.start({ routes: { toys: 'select count(*)::int from toys' } });
      await expectFreshAfter(instance, 'toys', () => bed.sql(`insert into users values (2, 'Bo')`), 2);
    },
    bugs: [['postgres/sql/catalog-queries.js', 'where relrowsecurity', 'where false']],
  },
  {
    title: 'the search path decides between tables of one name',
    async run(bed) {
      await bed.sql('create schema tenant; create table tenant.toys as table toys');
      const pool = bed.newPool({ options: '-c search_path=tenant' });
      const instance = await bed.start({ routes: { price: () => bed.read('select max(price) from toys', pool) } });
      await expectFreshAfter(instance, 'price', () => bed.sql('update tenant.toys set price = 11'), 11);
    },
    bugs: [[catalog, 'new Set(start)', 'new Set(start.slice(0, 1))']],
  },
  uncached(
    'a function reads a table, although it is declared immutable',
    `create function total() returns bigint immutable ${readsToys}`,
    'select total() from users',
    /calls total/,
    [catalog, '[...calls].find(', '[].find('],
  ),
  uncached(
    'a function is called like a column',
    `create function total(users) returns bigint ${readsToys}`,
    'select u.total from users u',
    /calls total/,
    [catalog, '[...attributes].find(', '[].find('],
  ),
  uncached(
    'a view calls a built-in function that runs a query',
    `create view dump as select query_to_xml('table toys', true, true, '') from users`,
    'table dump',
    /calls query_to_xml/,
    [catalog, 'relation.calls.filter(', '[].filter('],
    ['postgres/sql/catalog-queries.js', '(relid|funcid)', '(relid)'],
  ),
  {
    title: 'a statement, a view or a policy reads the clock',
    async run(bed) {
      const keywords = ['CURRENT_DATE', 'CURRENT_TIME', 'CURRENT_TIMESTAMP', 'LOCALTIME', 'LOCALTIMESTAMP'];
      const inViews = [...keywords, 'LOCALTIMESTAMP(0)', 'now()', 'timeofday()', `age(date '2000-01-01')`];
      await bed.sql(`${inViews.map((call, n) => `create view view${n} as select ${call} from toys;`).join('')}
        create view timeless as select current_user, age(timestamp '2001-01-01', timestamp '2000-01-01') from toys;
        alter table users enable row level security; create policy recent on users using (current_date > '2000-01-01')`);
      const cases = [
        ...inViews.map((call, n) => [`table view${n}`, call.split('(')[0]] as const),
        ['select now()', 'now'],
        ['with t as (select clock_timestamp()) table t', 'clock_timestamp'],
        ['select statement_timestamp() from toys, sessions', 'statement_timestamp'],
        ['table users', 'CURRENT_DATE'],
      ] as const;
      const routes = {
        ...Object.fromEntries(cases.map(([query], n) => [`clock${n}`, query])),
        timeless: 'table timeless',
        ignored: () => bed.read('select now() from sessions').then(() => bed.read('table toys')),
      };
      const instance = await bed.start({ routes, ignoreTables: ['sessions'] });

      for (const [n, [, name]] of cases.entries())
        await expectUncached(bed, instance, `clock${n}`, new RegExp(`reads the clock with ${name},`));
      for (const route of ['timeless', 'ignored']) await instance.warm(route);
    },
    bugs: [[catalog, 'clockBlockers(relation.calls)', '[]']],
  },
  uncached(
    'a materialized view is read',
    'create materialized view totals as table toys',
    'table totals',
    /materialized/,
  ),
  uncached(
    'a foreign table is read',
    `create extension file_fdw; create server files foreign data wrapper file_fdw;
      create foreign table lines (line text) server files options (filename '/dev/null')`,
    'table lines',
    /foreign table/,
  ),
  uncached(
    'a table is read that is not watched',
    'select',
    'select seen from sessions, toys',
    /public.sessions, which is not watched/,
    [catalog, 'if (!relation.isWanted)', 'if (false)'],
  ),
  uncached('a system view is read', 'select', 'select count(*) from pg_locks, toys', /pg_locks/, [
    catalog,
    '!statement.localNames.has(qualifiedName(name))',
    'false',
  ]),
  uncached('a statement cannot be analysed', 'select', 'explain table toys', /cannot be analysed/, [
    catalog,
    "if (statement.kind === 'unknown')",
    'if (false)',
  ]),
  uncached('the handler writes', 'select', 'update users set name = name', /writes to/, [
    catalog,
    "if (statement.kind === 'write')",
    'if (false)',
  ]),
  {
    title: 'a table is a target of logical replication',
    async run(bed) {
      await bed.sql('create publication prices for table toys');
      const options = 'create_slot = false, enabled = false, slot_name = none, copy_data = false';
      await bed.sql(
        `create subscription prices connection '${bed.urlOf('test')}' publication prices with (${options})`,
        'test',
      );
      await expectUncached(bed, await bed.start(), 'price', /logical replication/);
    },
    bugs: [[catalog, 'if (relation.isSubscribed)', 'if (false)']],
  },
  {
    title: 'the database has a pglogical subscription',
    async run(bed) {
      // Imitates the parts of the pglogical extension that an ordinary role can see.
      await bed.sql('create schema pglogical; create table pglogical.subscription (sub_name name)', 'test');
      const instance = await bed.start({ tables: ['toys'] });
      await instance.warm('price');

      const origin = `pg_replication_origin_create('pgl_' || current_database())`;
      await bed.sql(`insert into pglogical.subscription values ('prices'); select ${origin}`, 'test');
      await schemaWindow();

      await expectUncached(bed, instance, 'price', /pglogical/);
    },
    bugs: [[catalog, 'if (relation.isPglogicalTarget)', 'if (false)']],
  },
  {
    title: 'a role loses a membership, an attribute or a privilege',
    async run(bed) {
      const [reader, staff] = ['reader', 'staff'].map((role) => `${role}_${new URL(bed.url).pathname.slice(1)}`);
      await bed.sql(
        `create role ${reader} login bypassrls; create role ${staff} role ${reader}; grant select (id) on toys to ${reader};
        alter table toys enable row level security; create policy first on toys to ${staff} using (id = 1)`,
        'test',
      );
      const pool = bed.newPool({ connectionString: bed.urlOf(reader as string) });
      const instance = await bed.start({ routes: { toys: () => bed.read('select count(id)::int from toys', pool) } });
      const after = (sql: string) => (): Promise<void> => bed.sql(sql, 'test').then(schemaWindow);

      await expectFreshAfter(instance, 'toys', after(`alter role ${reader} nobypassrls`), 1);
      await expectFreshAfter(instance, 'toys', after(`revoke ${staff} from ${reader}`), 0);
      await expectFreshAfter(instance, 'toys', () => bed.read(`revoke select (id) on toys from ${reader}`), undefined);
    },
    bugs: [
      ['postgres/sql/catalog-queries.js', ', rolbypassrls', ''],
      ['postgres/sql/catalog-queries.js', "'pg_auth_members'", "'pg_enum'"],
    ],
  },
  {
    title: 'a trigger is no longer enabled ALWAYS, or is dropped',
    async run(bed) {
      await bed.sql(bed.build.installSql({ tables: 'all' }));
      const instance = await bed.start({ install: false, routes: { name: 'select name from users' } });
      await Promise.all([instance.warm('price'), instance.warm('name')]);

      await bed.sql('alter table toys enable trigger quorumkit_cache; drop trigger quorumkit_cache on users');
      await schemaWindow();

      for (const route of ['price', 'name']) await expectUncached(bed, instance, route, /missing or disabled/);
    },
    bugs: [
      [changeLog, "tgenabled = 'A' and", "tgenabled <> 'D' and"],
      ['postgres/change-feed.js', 'this.now() - this.checkedAt >= checkEveryMs', 'this.checkedAt === -Infinity'],
    ],
  },
  {
    title: 'a trigger is disabled and enabled again between two checks',
    async run(bed) {
      const write = `alter table toys disable trigger quorumkit_cache; ${setPrice};
        alter table toys enable always trigger quorumkit_cache`;
      await expectFreshAfter(await bed.start(), 'price', () => bed.sql(write).then(schemaWindow), 11);
    },
    bugs: [['postgres/change-feed.js', 'if (this.fingerprint !== undefined)', 'if (false)']],
  },
  {
    title: 'the application recreates a table, as a test suite does',
    async run(bed) {
      const [instance, client] = [await bed.start(), await bed.session()];
      for (const price of [11, 12, 13]) {
        const recreate = async (): Promise<void> => {
          await client.query(`begin; drop table toys; create table toys as select 1 as id, ${price} as price`);
          await client.query('commit');
        };
        await expectFreshAfter(instance, 'price', recreate, price);
      }
    },
    bugs: [['postgres/tracking/pg-driver.js', 'host.afterDdl();', ';']],
  },
  {
    title: 'DDL changes a response without a write',
    async run(bed) {
      const instance = await bed.start({ routes: { user: 'select to_json(users) from users' } });
      const rename = (): Promise<void> => bed.sql('alter table users rename name to login').then(schemaWindow);
      await expectFreshAfter(instance, 'user', rename, { id: 1, login: 'Ada' });
    },
    bugs: [['postgres/sql/catalog-queries.js', 'attnum > 0', 'false']],
  },
  {
    title: 'the writer has no privileges on the log, and a search path of its own',
    async run(bed) {
      await bed.sql(
        `grant update on toys to writer; create schema own authorization writer; grant usage on schema own to app;
        create function own.pg_current_xact_id() returns xid8 language sql as $$select '3'::xid8$$`,
        'test',
      );
      const write = `set search_path = own, pg_catalog, public; ${setPrice}`;
      await expectFreshAfter(await bed.start(), 'price', () => bed.sql(write, 'writer'), 11);
    },
    bugs: [
      [changeLog, 'trigger language plpgsql security definer', 'trigger language plpgsql'],
      [changeLog, 'values (pg_catalog.pg_current_xact_id()', 'values (pg_current_xact_id()'],
    ],
  },
  {
    title: 'the log is damaged',
    async run(bed) {
      const { get, warm } = await bed.start();
      await warm('price');
      await bed.sql('alter table quorumkit_cache.changes add check (false) not valid');
      await schemaWindow();
      for (const _ of [1, 2]) await get('price');

      await doesNotReject(bed.sql(setPrice));

      deepStrictEqual([(await get('price')).value, bed.logged(/Cannot follow/).length], [11, 1]);
    },
    bugs: [
      [changeLog, 'when others then raise', 'when division_by_zero then raise'],
      ['postgres/change-feed.js', 'select quorumkit_cache.probe()', 'select'],
    ],
  },
  {
    title: 'serializable writers run alongside polls',
    async run(bed) {
      await bed.sql(
        `alter database ${new URL(bed.url).pathname.slice(1)} set default_transaction_isolation = serializable`,
      );
      const { cache } = await bed.start();
      const [first, second] = [await bed.session(), await bed.session()];

      await first.query('begin; table users');
      await second.query(`update users set name = 'Bo'`);
      await cache.wrap('polls/1', () => 1);

      await doesNotReject(first.query(`${setPrice}; commit`));
    },
    bugs: [['postgres/connection.js', 'read committed', 'serializable']],
  },
];
