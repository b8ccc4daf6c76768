import 'reflect-metadata';
import { afterEach, describe, expect, it } from '@jest/globals';
import { Controller, Get, type INestApplication, Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { Cached, CoherentCacheModule } from '@quorumkit/cache';
import { followPostgres } from '@quorumkit/cache/postgres';
import pg from 'pg';
import { hasPostgres, startPostgres, type TestServer } from '@toystore/harness';
import { until } from './store-under-test.js';
import { dumpedReleases, psql, restoreReleasedDatabase } from './stored-postgres.js';

let server: TestServer | undefined;
let pool: pg.Pool | undefined;
let app: INestApplication | undefined;

@Controller()
class ToysController {
  @Get()
  @Cached()
  async list(): Promise<unknown> {
    return (await pool?.query('select name, price from toys'))?.rows;
  }
}

@Module({ controllers: [ToysController] })
class ToysModule {}

afterEach(async () => {
  await app?.close();
  await pool?.end();
  await server?.dispose();
});

(hasPostgres ? describe : describe.skip)('the PostgreSQL trigger that an earlier release has installed', () => {
  it.each(dumpedReleases)(
    'invalidates the current release’s cache entries without being reinstalled: %s',
    async (release) => {
      server = await startPostgres();
      restoreReleasedDatabase(server, release);
      pool = new pg.Pool({ connectionString: server.url });
      const imports = [CoherentCacheModule.forRoot({ database: followPostgres(server.url, { tables: 'all' }) })];
      const options = { logger: false, abortOnError: false, forceCloseConnections: true } as const;
      app = await NestFactory.create({ module: ToysModule, imports }, options);
      await app.listen(0, '127.0.0.1');
      const url = await app.getUrl();
      let cached: unknown;
      await until('the response is a hit', async () => {
        const response = await fetch(url);
        cached = await response.json();
        return response.headers.get('cache-status')?.includes('; hit') === true;
      });

      psql(server, 'update toys set price = 13');

      expect(cached).toEqual([{ name: 'tux', price: 12 }]);
      expect(await (await fetch(url)).json()).toEqual([{ name: 'tux', price: 13 }]);
    },
    120_000,
  );
});
