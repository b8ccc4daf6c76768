import 'reflect-metadata';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { Module, type INestApplicationContext } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import * as cache from '@quorumkit/cache';
import * as postgres from '@quorumkit/cache/postgres';
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { gunzipSync } from 'node:zlib';
import pg from 'pg';
import { hasPostgres, startPostgres, type TestServer } from '@toystore/harness';
import { until } from '../store-under-test.js';
import { psql } from '../stored-postgres.js';
import { EarlierRelease, previousRelease } from './earlier-release.js';

type Build = typeof cache & typeof postgres;
/** Reads the price through an instance's cache. */
type Reader = () => Promise<{ readonly price: unknown; readonly isHit: boolean }>;

@Module({})
class AppModule {}

const current: Build = { ...cache, ...postgres };
const run = promisify(execFile);
const sqlIn = (fixture: string): string =>
  gunzipSync(readFileSync(new URL(`../../fixtures/${fixture}`, import.meta.url))).toString();
/** What `installSql({ tables: 'all' })` returned in release f488cf2, whose change log has an older schema. */
const oldSchema = sqlIn('change-log-1.sql.gz');
/** The same for release aecdfe7, whose change log has older functions. */
const oldFunctions = sqlIn('change-log-2.sql.gz');
/** Hides a transaction from the caches of this process, as if another process ran it. */
const untrackedQuery = Reflect.get(pg.Client.prototype, 'query');

(hasPostgres ? describe : describe.skip)(
  'the cache’s change log in PostgreSQL, installed by an earlier release',
  () => {
    const apps: INestApplicationContext[] = [];
    let release: EarlierRelease | undefined;
    let server: TestServer;
    let pool: pg.Pool;

    beforeAll(async () => {
      server = await startPostgres({ settings: ['fsync=off'] });
      pool = new pg.Pool({ connectionString: server.url });
    }, 60_000);
    beforeEach(() => {
      psql(
        server,
        `set client_min_messages = warning; ${current.uninstallSql()}
      drop table if exists toys; create table toys as select 1 as price`,
      );
    });
    afterEach(async () => {
      for (const app of apps.splice(0).reverse()) await app.close();
    });
    afterAll(async () => {
      await pool?.end();
      await server?.dispose();
      await release?.remove();
    });

    async function previousBuild(): Promise<Build> {
      const installed = (release = await EarlierRelease.install(previousRelease, []));
      const load = (entry: string) => import(installed.fileOf('@quorumkit/cache', entry)) as Promise<object>;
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
        const price = await app.get(build.CoherentCache).wrap(
          'toys/price',
          () => {
            isHit = false;
            return valueOf('select price from toys');
          },
          { tables: [] },
        );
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

    /** Installs the current change log in a transaction, and writes before that transaction commits. */
    async function migrateUnder(readers: readonly Reader[]): Promise<void> {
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
    }

    it('is upgraded from the previous release in an open migration without blocking a writer or an instance of either release', async () => {
      const previous = await previousBuild();
      const readers = [await start(previous), await start(current, { install: false })];

      await migrateUnder(readers);

      const upgraded = await valueOf(definitions);
      readers.push(await start(previous), await start(current));
      await expectToFollow(readers, 4);
      expect(await valueOf(definitions)).toEqual(upgraded);
    }, 60_000);

    it('has its old functions upgraded in an open migration without blocking a writer or an instance', async () => {
      psql(server, oldFunctions);
      const old = await valueOf(definitions);
      const readers = [await start(current, { install: false })];

      await migrateUnder(readers);

      const upgraded = await valueOf(definitions);
      readers.push(await start(current));
      await expectToFollow(readers, 4);
      expect(upgraded).not.toEqual(old);
      expect(await valueOf(definitions)).toEqual(upgraded);
    }, 60_000);

    it('has its old schema upgraded only when an instance starts with install: true, and keeps reporting writes', async () => {
      psql(server, oldSchema);
      const readers = [await start(current, { install: false })];
      await expectToFollow(readers, 2);
      expect(await logsWriteOfNoRows()).toBe(true);

      readers.push(await start(current));
      const upgraded = await valueOf(definitions);
      readers.push(await start(current));

      await expectToFollow(readers, 3);
      expect([await logsWriteOfNoRows(), await valueOf(definitions)]).toEqual([false, upgraded]);
    }, 60_000);

    it('keeps invalidating entries when an old migration reverts its schema, and is then upgraded again automatically', async () => {
      const readers = [await start(current)];

      await pool.query(oldSchema);

      await expectToFollow(readers, 2);
      await until('the change log is upgraded', async () => !(await logsWriteOfNoRows()));
      await expectToFollow(readers, 3);
    }, 60_000);

    it.each([true, false])(
      'is repaired at startup when a failed restore has duplicated the row of its bookkeeping table last_trim (install: %s)',
      async (install) => {
        psql(
          server,
          `${oldSchema} select quorumkit_cache.trim_log();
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
        psql(server, `alter table toys add ${slow}; ${oldSchema}`);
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
