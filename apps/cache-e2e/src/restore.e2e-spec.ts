import 'reflect-metadata';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';

import * as cache from '@quorumkit/cache';
import { startHoldingProxy } from './holding-proxy.js';
import { schemaWindow, TestBed, until, type Instance } from './test-bed.js';
import * as postgres from '@quorumkit/cache/postgres';
import { hasPostgres, startPostgres, type TestServer } from '@toystore/harness';

const install = postgres.installSql({ tables: 'all' });
const trim = 'select quorumkit_cache.trim_log()';
const trimNow = `update quorumkit_cache.last_trim set trimmed_at = trimmed_at - interval '1h'; ${trim}`;
const generation = 'select max(generation)::int from quorumkit_cache.last_trim';

async function run(program: string, ...parameters: string[]): Promise<void> {
  await promisify(execFile)(join(process.env['POSTGRES_BIN'] ?? '', program), parameters);
}

(hasPostgres ? describe : describe.skip)(
  'a followPostgres cache whose database is restored from a dump or replicated',
  () => {
    let server: TestServer;
    let bed: TestBed;
    let dump: string;

    beforeAll(async () => {
      server = await startPostgres({ settings: ['fsync=off', 'wal_level=logical'] });
      dump = join(server.folder, 'dump');
    });
    beforeEach(async () => {
      bed = await TestBed.open({ ...cache, ...postgres }, server);
    });
    afterEach(() => bed.close());
    afterAll(() => server?.dispose());

    async function expectToFollowAndTrim({ get, warm }: Instance): Promise<void> {
      await warm('price');
      await bed.sql('update toys set price = 99');
      expect((await get('price')).value).toBe(99);
      await until(async () => {
        await bed.sql(trimNow);
        return (await bed.sql('select count(*)::int from quorumkit_cache.changes where relation <> 0')) === 0;
      });
      expect(await bed.sql('select count(*)::int from quorumkit_cache.last_trim')).toBe(1);
    }

    it.each([
      ['pg_restore', true],
      ['pg_restore', false],
      ['psql', true],
    ])(
      'serves the restored data after %s has replaced the whole database (the cache may install its own schema: %s)',
      async (program, install) => {
        // The CHECK constraint slows the restore down, so that it spans two of the cache's periodic checks of the system
        // catalog.
        await bed.sql(`create table big (id int check (current_setting('application_name') = '' or pg_sleep(2.2) is not null));
      insert into big values (1); ${postgres.installSql({ tables: 'all' })}`);
        const instance = await bed.start({ install });
        await run('pg_dump', program === 'psql' ? '--clean' : '--format=custom', '-f', dump, bed.url);
        await bed.sql('update toys set price = 11');
        await instance.warm('price');

        if (program === 'psql') await run('psql', '--no-psqlrc', '--set=ON_ERROR_STOP=1', '-f', dump, bed.url);
        else await run('pg_restore', '--clean', '-d', bed.url, dump);

        expect((await instance.get('price')).value).toBe(10);
        await expectToFollowAndTrim(instance);
      },
    );

    it.each([
      ['psql', false],
      ['shop', true],
    ])(
      'handles a half-restored change log whose key the program %s adds a moment later (the cache repairs the log: %s)',
      async (program, repairs) => {
        const [proxy, session] = [await startHoldingProxy(bed), await bed.session()];
        await session.query(`set application_name = '${program}'; ${install}`);
        await session.query('alter table quorumkit_cache.changes drop constraint changes_pkey');
        const catalogRead = proxy.holdResponseTo('isChangeLogCurrent');
        const pool = bed.newPool({ connectionString: proxy.url });
        const routes = { price: () => bed.read('select price from toys where id = 1', pool) };
        const starting = bed.start({ url: proxy.url, routes });
        const release = await catalogRead;

        await session.query('alter table quorumkit_cache.changes add primary key (xid, relation)');
        const grant = `select xmin::text from pg_namespace where nspname = 'quorumkit_cache'`;
        const before = await bed.sql(grant);
        release();
        const instance = await starting;

        // A repair repeats the grant that ends a dump, and the two fail if they run at the same time.
        await until(async () => bed.logged(/psql is changing/).length > 0 || (await bed.sql(grant)) !== before);
        expect((await bed.sql(grant)) !== before).toBe(repairs);
        await expectToFollowAndTrim(instance);
      },
    );

    it("keeps working after a data-only restore, which must skip the rows of the cache's own bookkeeping tables", async () => {
      const instance = await bed.start();
      await bed.sql('update toys set price = 11');
      await run('pg_dump', '--format=custom', '--data-only', '-f', dump, bed.url);
      await bed.sql('truncate toys, users, sessions');
      await instance.warm('price');

      await run('pg_restore', '-d', bed.url, dump);

      expect((await instance.get('price')).value).toBe(11);
      await expectToFollowAndTrim(instance);
    });

    it('serves the restored data after pg_restore --disable-triggers has loaded the rows of another database', async () => {
      const source = await TestBed.open(bed.build, server);
      bed.onClose(() => source.close());
      await source.sql(`${install} ${trim}`);
      await source.sql(
        `alter table quorumkit_cache.changes disable trigger all;
      insert into quorumkit_cache.changes values ('4000000000', 1)`,
        'test',
      );
      await run('pg_dump', '--format=custom', '--data-only', '-f', dump, source.url);
      const instance = await bed.start();
      await bed.sql('truncate toys, users, sessions');
      await instance.warm('price');

      await run('pg_restore', '--disable-triggers', '-d', bed.urlOf('test'), dump);
      await schemaWindow();

      expect((await instance.get('price')).value).toBe(10);
      await expectToFollowAndTrim(instance);
    });

    it.each([true, false])(
      "removes duplicate rows that a failed restore left in the cache's bookkeeping table (the cache may install its own schema: %s)",
      async (mayInstall) => {
        await bed.sql(`${install} ${trim}; alter table quorumkit_cache.last_trim drop constraint last_trim_pkey;
      insert into quorumkit_cache.last_trim select true, 7, snapshot, now(), server_started_at from quorumkit_cache.last_trim`);

        const instance = await bed.start({ install: mayInstall });

        expect(await bed.sql('select count(*)::int from quorumkit_cache.last_trim')).toBe(1);
        expect(await bed.sql(`select to_regclass('quorumkit_cache.last_trim_pkey') is not null`)).toBe(mayInstall);
        await expectToFollowAndTrim(instance);
      },
    );

    it("keeps working on a logical replication subscriber, even if the cache's own change log table is replicated from the publisher too", async () => {
      const source = await TestBed.open(bed.build, server);
      bed.onClose(() => source.close());
      await source.sql(`drop table toys; ${install} ${trim}`);
      await source.sql('create publication everything for all tables', 'test');
      await source.sql(`select pg_create_logical_replication_slot('everything', 'pgoutput')`, 'test');
      await bed.sql('truncate users, sessions');
      const instance = await bed.start();
      const before = await bed.sql(generation);

      const from = `connection '${source.urlOf('test')}' publication everything with (create_slot = false)`;
      await bed.sql(`create subscription everything ${from}`, 'test');
      bed.onClose(() => bed.sql('drop subscription everything', 'test'));
      await until(
        async () => (await bed.sql(`select bool_and(srsubstate in ('r', 's')) from pg_subscription_rel`)) === true,
      );
      for (const sql of ['update sessions set seen = 1', trimNow, trimNow, trimNow, `update users set name = 'Bo'`])
        await source.sql(sql);
      await until(async () => (await bed.sql('select name from users')) === 'Bo');

      expect(await bed.sql(generation)).toBeLessThanOrEqual(Number(before) + 1);
      await expectToFollowAndTrim(instance);
    });
  },
);
