import 'reflect-metadata';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, jest } from '@jest/globals';
import Module from 'node:module';
import pg from 'pg';

import * as cache from '@quorumkit/cache';
import { expectFreshAfter, expectUncached } from './scenarios/scenario.js';
import { TestBed } from './test-bed.js';
import * as postgres from '@quorumkit/cache/postgres';
import { hasPostgres, startPostgres, type TestServer } from '@toystore/harness';

const withOtherCopy = (prototype: object): object => ({
  '/app/pg/lib/index.js': { exports: pg },
  '/app/orm/pg/lib/index.js': { exports: { Client: { prototype } } },
});

(hasPostgres ? describe : describe.skip)('followPostgres without a private API of Node.js or pg', () => {
  let server: TestServer;
  let bed: TestBed;

  beforeAll(async () => {
    server = await startPostgres({ settings: ['fsync=off'] });
  });
  beforeEach(async () => {
    bed = await TestBed.open({ ...cache, ...postgres }, server);
  });
  afterEach(async () => {
    jest.restoreAllMocks();
    await bed.close();
  });
  afterAll(() => server?.dispose());

  it.each([
    ['require.cache is missing', undefined],
    ['require.cache does not list pg, as in a bundle', {}],
    ['the entry point of pg has another path', { '/app/pg/dist/index.js': { exports: pg } }],
    ['a copy of pg is frozen', withOtherCopy(Object.freeze({ query: () => undefined }))],
    ['a copy of pg has no Client.query on its prototype', withOtherCopy({})],
  ])('an entry depends on all tables, unless it declares some, if %s', async (_, modules) => {
    jest.spyOn(Module, 'createRequire').mockReturnValue({ cache: modules } as NodeJS.Require);
    const handler = (): Promise<unknown> => bed.read('table users').then(() => bed.sql('select min(price) from toys'));
    const instance = await bed.start({ routes: { both: handler, declared: { handler, tables: ['toys'] } } });

    await expectFreshAfter(instance, 'both', () => bed.sql('update toys set price = 11'), 11);
    await instance.warm('declared');
    await bed.sql('update sessions set seen = 1');

    expect((await instance.get('declared')).isHit).toBe(true);
    expect(bed.logged(/every copy of pg/)).toHaveLength(1);
  });

  it('a load is not cached if the text of its cursor cannot be read', async () => {
    const client = await bed.session();
    const cursor = (): Promise<unknown> =>
      new Promise((resolve) => {
        const query = Object.assign(new pg.Query('', resolve), { text: undefined });
        query.submit = (connection) => connection.query('table toys');
        client.query(query);
      });

    const instance = await bed.start({ routes: { cursor: () => client.query('table users').then(cursor) } });

    await expect(expectUncached(bed, instance, 'cursor', /cannot be analysed/)).resolves.toBeUndefined();
  });
});
