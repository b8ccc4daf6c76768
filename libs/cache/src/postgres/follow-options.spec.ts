import { describe, expect, it } from '@jest/globals';

import { Cached } from '../interceptor/cached.decorator.js';
import { parseCacheOptions } from '../serving/parse-cache-options.js';
import { Connection } from './connection.js';
import { followPostgres, installSql } from './index.js';

const url = 'postgres://app:secret@127.0.0.1:9/shop';

describe('the options of followPostgres', () => {
  it.each<[string, () => unknown, RegExp]>([
    [
      'an undefined connection URL',
      () => followPostgres(undefined, { tables: 'all' }),
      /check that the variable is set/,
    ],
    [
      'a pool instead of a URL',
      () => followPostgres({ query: () => undefined }, { tables: 'all' }),
      /not a client or a pool/,
    ],
    ['no tables', () => followPostgres(url, { tables: [] }), /at least one table/],
    ['a string for tables', () => installSql({ tables: 'toys' as never }), /tables must be a list/],
    ['a string for install', () => followPostgres(url, { tables: 'all', install: 'false' as never }), /true or false/],
    ['a negative staleness', () => followPostgres(url, { tables: 'all', maxStalenessMs: -1 }), /0 to 60000/],
    ['a URL as the database', () => parseCacheOptions({ database: url as never }), /what followPostgres\(\)/],
    [
      'a string for tables in @Cached',
      () => Cached({ tables: 'toys' as never })({}, 'list', {}),
      /tables must be a list/,
    ],
    [
      'both the instances and the database option',
      () =>
        parseCacheOptions({
          database: followPostgres(url, { tables: 'all' }),
          instances: { join: () => ({}) } as never,
        }),
      /cannot be combined/,
    ],
  ])('are rejected when invalid, with an error that does not reveal the database password: %s', (_, use, message) => {
    expect(use).toThrow(message);
    expect(use).not.toThrow(/secret/);
  });

  it("do not mutate the caller's TLS options object", async () => {
    const ssl = { key: 'secret' };

    await new Connection({ host: '127.0.0.1', port: 9, ssl }).close();

    expect({ ...ssl }).toEqual({ key: 'secret' });
  });

  it('let a request wait one minute for a shared load', () => {
    expect(parseCacheOptions({ database: followPostgres(url, { tables: 'all' }) }).slowLoadMs).toBe(60_000);
  });
});
