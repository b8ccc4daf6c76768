import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { hasPooler, type Pooler, startPooler } from '../testing/postgres-poolers.js';
import { hasPostgres, startPostgres, type TestServer } from '../testing/server-process.js';
import { postgres } from './index.js';

const poolers: readonly [Pooler, string, RegExp][] = [
  [
    'pgbouncer',
    'pool_mode=session',
    /the connection goes through a connection pooler.*use the address of the server itself/,
  ],
  ['pgbouncer', 'pool_mode=transaction', /the connection goes through a connection pooler/],
  ['pgpool', 'load_balance_mode=off', /the connection goes through Pgpool-II.*use the address of the server itself/],
];

describe('a connection pooler in front of PostgreSQL', () => {
  let server: TestServer;
  beforeAll(async () => {
    if (hasPostgres) server = await startPostgres();
  });
  afterAll(() => server?.dispose());

  for (const [name, setting, message] of poolers)
    (hasPostgres && hasPooler(name) ? it : it.skip)(
      `is detected and rejected when the log is opened: ${name} with ${setting} [needs a POSIX shell]`,
      async () => {
        const pooler = await startPooler(name, server, [setting]);
        const log = postgres(pooler.url).open('pooled');

        await expect(log.open()).rejects.toThrow(message);

        await log.close();
        await pooler.dispose();
      },
    );
});
