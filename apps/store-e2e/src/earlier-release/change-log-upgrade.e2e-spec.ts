import 'reflect-metadata';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { Module, type INestApplicationContext } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import * as cache from '@quorumkit/cache';
import * as postgres from '@quorumkit/cache/postgres';
import { hasPostgres, startPostgres, type TestServer } from '@quorumkit/leader/internal/testing';
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import pg from 'pg';
import { until } from '../store-under-test.js';
import { psql } from '../stored-postgres.js';
import { EarlierRelease, previousRelease, releaseAecdfe7, releaseF488cf2 } from './earlier-release.js';

type Build = typeof cache & typeof postgres;
/** Reads the price through an instance's cache. */
type Reader = () => Promise<{ readonly price: unknown; readonly isHit: boolean }>;

@Module({})
class AppModule {}

const current: Build = { ...cache, ...postgres };
const run = promisify(execFile);
/** Hides a transaction from the caches of this process, as if another process ran it. */
const untrackedQuery = Reflect.get(pg.Client.prototype, 'query');

(hasPostgres ? describe : describe.skip)(
  'the cache’s change log in PostgreSQL, shared with instances of earlier releases',
  () => {
    const apps: INestApplicationContext[] = [];
    const releases: EarlierRelease[] = [];
    let earlier: Build;
    let server: TestServer;
    let pool: pg.Pool;

    beforeAll(async () => {
      earlier = await buildOf(releaseF488cf2);
      server = await startPostgres({ settings: ['fsync=off'] });
      pool = new pg.Pool({ connectionString: server.url });
    }, 60_000);
    beforeEach(() =>
      psql(
        server,
        `set client_min_messages = warning; ${current.uninstallSql()}
      drop table if exists toys; create table toys as select 1 as price`,
      ),
    );
    afterEach(async () => {
      for (const app of apps.splice(0).reverse()) await app.close();
    });
    afterAll(async () => {
      await pool?.end();
      await server?.dispose();
      for (const release of releases) await release.remove();
    });

    async function buildOf(number: number): Promise<Build> {
      const release = await EarlierRelease.install(number, []);
      releases.push(release);
      const load = (entry: string) => import(release.fileOf('@quorumkit/cache', entry)) as Promise<object>;
      return { ...(await load('dist/index.js')), ...(await load('dist/postgres/index.js')) } as Build;
    }

    async function valueOf(text: string): Promise<unknown> {
      return (await pool.query<unknown[]>({ text, rowMode: 'array' })).rows[0]?.[0];
    }

    async function start(build: Build, options = { install: true }): Promise<Reader> {
      const database = build.followPostgres(server.url, { tables: 'all', ...options });
      const imports = [build.CoherentCacheModule.forRoot({ database, metrics: false })];
      const app = await NestFactory.createApplicationContext(
        { module: AppModule, imports },
        { logger: false, abortOnError: false },
      );
      apps.push(app);
      return async () => {
        let isHit = true;
        const price = await app.get(build.CoherentCache).wrap('toys/price', () => {
          isHit = false;
          return valueOf('select price from toys');
        });
        return { price, isHit };
      };
    }

    async function expectToFollow(readers: readonly Reader[], price: number): Promise<void> {
      for (const read of readers) await until('the price is cached', async () => (await read()).isHit);
      psql(server, `update toys set price = ${price}`);
      for (const read of readers) expect((await read()).price).toBe(price);
    }

    const definitions = `select array_agg(xmin::text order by oid) from pg_proc
    where pronamespace = 'quorumkit_cache'::regnamespace`;
    const logsWriteOfNoRows = async (): Promise<boolean> => {
      const rows = 'select count(*) from quorumkit_cache.changes where relation <> 0 and xid = pg_current_xact_id()';
      const results = (await pool.query(`delete from toys where false; ${rows}`)) as unknown as pg.QueryResult[];
      return (results[1]?.rows[0] as { readonly count: string }).count === '1';
    };

    it.each([
      ['aecdfe7', releaseAecdfe7],
      ['the previous release', previousRelease],
    ])(
      'is upgraded from %s in an open migration without blocking a writer or an instance',
      async (_name, release) => {
        const previous = await buildOf(release);
        const readers = [await start(previous), await start(current, { install: false })];
        const migration = Object.assign(new pg.Client(server.url), { query: untrackedQuery });
        await migration.connect();
        try {
          await migration.query(`begin; ${current.installSql({ tables: 'all' })}`);

          await pool.query(`set local statement_timeout = '10s'; update toys set price = 2`);

          await expectToFollow(readers, 3);
          await migration.query('commit');
        } finally {
          await migration.end();
        }
        const upgraded = await valueOf(definitions);
        readers.push(await start(previous), await start(current));
        await expectToFollow(readers, 4);
        expect(await valueOf(definitions)).toEqual(upgraded);
      },
      60_000,
    );

    it('gets the current schema only when a current instance starts with install: true, and keeps reporting writes to both releases', async () => {
      const readers = [await start(earlier), await start(current, { install: false })];
      await expectToFollow(readers, 2);
      expect(await logsWriteOfNoRows()).toBe(true);

      readers.push(await start(current));
      const upgraded = await valueOf(definitions);
      readers.push(await start(earlier), await start(current));

      await expectToFollow(readers, 3);
      expect([await logsWriteOfNoRows(), await valueOf(definitions)]).toEqual([false, upgraded]);
    }, 60_000);

    it('keeps invalidating entries when the earlier release’s install SQL reverts its schema, and is then upgraded again automatically', async () => {
      const readers = [await start(current), await start(earlier)];

      await pool.query(earlier.installSql({ tables: 'all' }));

      await expectToFollow(readers, 2);
      await until('the change log is upgraded', async () => !(await logsWriteOfNoRows()));
      await expectToFollow(readers, 3);
    }, 60_000);

    it.each([true, false])(
      'is repaired at startup when a failed restore has duplicated the row of its bookkeeping table last_trim (install: %s)',
      async (install) => {
        psql(
          server,
          `${earlier.installSql({ tables: 'all' })} select quorumkit_cache.trim_log();
      alter table quorumkit_cache.last_trim drop constraint last_trim_pkey;
      update quorumkit_cache.last_trim set trimmed_at = 'epoch';
      insert into quorumkit_cache.last_trim table quorumkit_cache.last_trim`,
        );

        const read = await start(current, { install });

        expect(await valueOf('select count(*) from quorumkit_cache.last_trim')).toBe('1');
        await expectToFollow([read], 2);
      },
      60_000,
    );

    it.each([true, false])(
      'keeps invalidating entries after an earlier release’s dump is restored under a running instance (install: %s)',
      async (install) => {
        const dump = join(server.folder, 'dump');
        // The CHECK constraint slows pg_restore down, so that the cache runs its periodic check of PostgreSQL's system
        // catalogs twice during the restore.
        const slow = `check (current_setting('application_name') = 'psql' or pg_sleep(2.2) is not null)`;
        psql(server, `alter table toys add ${slow}; ${earlier.installSql({ tables: 'all' })}`);
        psql(server, 'select quorumkit_cache.trim_log()');
        await run('pg_dump', ['--format=custom', '-f', dump, server.url]);
        const read = await start(current, { install });

        await run('pg_restore', ['--clean', '-d', server.url, dump]);

        await expectToFollow([read], 2);
      },
      60_000,
    );
  },
);
