import 'reflect-metadata';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';

import * as cache from '@quorumkit/cache';
import * as following from '@quorumkit/cache/postgres';
import { postgres } from '@quorumkit/leader/postgres';
import { hasPostgres, startPostgres, type TestServer } from '@toystore/harness';
import { runOnce, TestBed } from './test-bed.js';

const name = `Night's "backup"; --`;
const backup = `"Night's ""backup""; --"`;
const existing = (role: string): string =>
  `grant select on all tables in schema public to ${role}; grant select on all sequences in schema public to ${role};`;
const future = (role: string): string => `alter default privileges in schema public grant select on tables to ${role};`;

// The packages share no code, so these cases keep their two checks in agreement.
(hasPostgres ? describe : describe.skip)('the cache and the leader in a database with a backup role', () => {
  let server: TestServer;
  let bed: TestBed;

  beforeAll(async () => {
    server = await startPostgres();
    await runOnce(server.url, `create role readers; create role anon; create role ${backup} login in role readers`);
  });
  beforeEach(async () => {
    bed = await TestBed.open({ ...cache, ...following }, server);
    await bed.sql('alter table toys add position serial');
  });
  afterEach(() => bed.close());
  afterAll(() => server?.dispose());

  function dump(): Promise<unknown> {
    return promisify(execFile)(join(process.env['POSTGRES_BIN'] ?? '', 'pg_dump'), [
      bed.urlOf(encodeURIComponent(name)),
    ]);
  }

  async function warningsAtStart(schema?: string): Promise<readonly string[]> {
    const log = postgres(bed.url, { schema, callMs: 20_000 }).open('jobs');
    bed.onClose(() => log.close());
    await log.open();
    await bed.start();
    return [...(log.advice ?? []), ...bed.log.splice(0)].filter((line) => line.includes('pg_dump'));
  }

  it.each([
    ['has default privileges only in public', existing(backup) + future(backup), undefined],
    [
      'has default privileges, but no table exists yet',
      `drop table toys, users, sessions; ${future(backup)}`,
      undefined,
    ],
    ['has no default privileges', existing(backup), 'Odd "schema"'],
    ['inherits its privileges', existing('readers') + future('readers'), 'public'],
  ])('grant nothing, and print the statements that repair pg_dump if the role %s', async (_, privileges, schema) => {
    await bed.sql(privileges);
    await dump();

    const warnings = await warningsAtStart(schema);

    expect(warnings).toEqual([expect.stringContaining(backup), expect.stringContaining(backup)]);
    for (const warning of warnings) {
      await expect(dump()).rejects.toThrow('permission denied');
      await bed.sql(warning.slice(warning.indexOf('GRANT')));
    }
    await dump();
    expect(await warningsAtStart(schema)).toEqual([]);
  });

  it("name the database's owner, but only at the start that creates the tables", async () => {
    const database = new URL(bed.url).pathname.slice(1);
    await bed.sql(
      `alter database ${database} owner to ${backup}; grant all on database ${database} to app;
      grant all on schema public to app; ${existing(backup)} grant all on all tables in schema public to ${backup}, writer`,
      'test',
    );
    await dump();

    const warnings = await warningsAtStart();

    expect(warnings.map((line) => line.includes(`TO ${backup};`))).toEqual([true, true]);
    expect(await warningsAtStart()).toEqual([]);
    await expect(dump()).rejects.toThrow('permission denied');
    for (const warning of warnings) await bed.sql(warning.slice(warning.indexOf('GRANT')));
    await dump();
  });

  it('do not warn if default privileges for all schemas keep pg_dump working', async () => {
    await bed.sql(`${existing(backup)} alter default privileges grant select on tables to ${backup}`);

    expect(await warningsAtStart()).toEqual([]);
    await dump();
  });

  it('do not suggest access for a role that cannot log in, that writes, or that reads only some tables', async () => {
    await bed.sql(`${existing('anon')} ${future('anon')} grant select on toys to ${backup};
      grant all on all tables in schema public to writer;
      alter default privileges in schema public grant all on tables to writer`);

    expect(await warningsAtStart()).toEqual([]);
  });

  it('start although the privileges cannot be checked', async () => {
    await bed.sql('revoke select on pg_default_acl from public', 'test');
    const failure = expect.stringMatching(/could not check.*permission denied/i);

    expect(await warningsAtStart()).toEqual([failure, failure]);
    expect(await (await bed.start()).warm('price')).toBe(10);
  });
});
