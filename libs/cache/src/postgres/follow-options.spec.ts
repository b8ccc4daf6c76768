import { describe, expect, it } from '@jest/globals';

import { Cached } from '../interceptor/cached.decorator.js';
import { parseCacheOptions } from '../serving/parse-cache-options.js';
import { Connection } from './connection.js';
import { followPostgres, installSql } from './index.js';

const url = 'postgres://app:secret@127.0.0.1:9/shop';

describe('the options for following PostgreSQL', () => {
  it.each<[string, () => unknown, RegExp]>([
    ['an unset variable', () => followPostgres(undefined, { tables: 'all' }), /check that the variable is set/],
    ['a pool', () => followPostgres({ query: () => undefined }, { tables: 'all' }), /not a client or a pool/],
    ['no tables', () => followPostgres(url, { tables: [] }), /at least one table/],
    ['a single name', () => installSql({ tables: 'toys' as never }), /tables must be a list/],
    ['a text for install', () => followPostgres(url, { tables: 'all', install: 'false' as never }), /true or false/],
    ['a negative staleness', () => followPostgres(url, { tables: 'all', maxStalenessMs: -1 }), /0 to 60000/],
    ['a URL as the database', () => parseCacheOptions({ database: url as never }), /what followPostgres\(\)/],
    ["a route's single name", () => Cached({ tables: 'toys' as never })({}, 'list', {}), /tables must be a list/],
    [
      'instances alongside a database',
      () => parseCacheOptions({ database: followPostgres(url, { tables: 'all' }), instances: { join: () => ({}) } }),
      /cannot be combined/,
    ],
  ])('reject %s without showing the password', (_, use, message) => {
    expect(use).toThrow(message);
    expect(use).not.toThrow(/secret/);
  });

  it("leave the caller's TLS options as they were", async () => {
    const ssl = { key: 'secret' };

    await new Connection({ host: '127.0.0.1', port: 9, ssl }).close();

    expect({ ...ssl }).toEqual({ key: 'secret' });
  });

  it('allow slow handlers one minute by default', () => {
    expect(parseCacheOptions({ database: followPostgres(url, { tables: 'all' }) }).fillTimeoutMs).toBe(60_000);
  });
});
