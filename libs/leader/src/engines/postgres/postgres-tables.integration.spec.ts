import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { Client } from 'pg';
import { hasPostgres, startPostgres, type TestServer } from '@toystore/harness';
import { postgres } from './index.js';

const callMs = 30_000;

(hasPostgres ? describe : describe.skip)(
  'the PostgreSQL consensus engine, under a role with few privileges [needs a POSIX shell]',
  () => {
    let server: TestServer;
    let admin: Client;
    beforeAll(async () => {
      server = await startPostgres();
      admin = new Client({ connectionString: server.url });
      await admin.connect();
      await admin.query('CREATE ROLE app LOGIN; REVOKE CREATE ON SCHEMA public FROM PUBLIC');
    });
    afterAll(async () => {
      await admin?.end();
      await server?.dispose();
    });

    const opened = async (schema: string): Promise<string> => {
      const log = postgres(server.url.replace('test@', 'app@'), { schema, callMs }).open('jobs');
      try {
        await log.open();
        return await log.append(1, 'genesis', 's1', Buffer.from('x'));
      } catch (error) {
        return (error as Error).message;
      } finally {
        await log.close();
      }
    };
    /** Extracts the statements that the error message recommends. */
    const remedyIn = (message: string): string => message.replace(/^.* run: /s, '').replace(/ \(or .*/, '');

    it('uses a schema that the role owns, although the role may not create schemas', async () => {
      await admin.query('CREATE SCHEMA "Our ""jobs""" AUTHORIZATION app');

      expect(await opened('Our "jobs"')).toBe('appended');
    });

    it('creates tables for which ANALYZE stores only the statistics that queries of the log need', async () => {
      await admin.query('CREATE SCHEMA analyzed AUTHORIZATION app');
      await opened('analyzed');

      await admin.query('ANALYZE analyzed.quorumkit_log, analyzed.quorumkit_barriers');

      const { rows } = await admin.query(`SELECT attname FROM pg_stats WHERE schemaname = 'analyzed' ORDER BY 1`);
      expect(rows).toEqual([{ attname: 'name' }, { attname: 'slot' }]);
    });

    it('writes nothing to tables that a restore has created but not completed', async () => {
      await admin.query('CREATE SCHEMA restored AUTHORIZATION app');
      await opened('restored');
      const table = 'restored.quorumkit_log';
      await admin.query(`TRUNCATE ${table}; ALTER TABLE ${table} DROP CONSTRAINT quorumkit_log_pkey`);

      expect(await opened('restored')).toMatch('a restore is running or has failed');
      expect((await admin.query(`TABLE ${table}`)).rows).toEqual([]);
      await admin.query(`ALTER TABLE ${table} ADD PRIMARY KEY (name, slot)`);

      expect(await opened('restored')).toBe('appended');
    });

    it('uses tables that another role created', async () => {
      const log = postgres(server.url, { schema: 'shared', callMs }).open('jobs');
      await log.open();
      await log.close();

      const rejection = await opened('shared');
      expect(rejection).toMatch(/the role "app" is not allowed to use the tables in the schema "shared"/);
      await admin.query(remedyIn(rejection));

      expect(await opened('shared')).toBe('appended');
    });

    it.each([
      ['new', /the schema "new" does not exist, and the role "app" is not allowed to create it/],
      ['public', /the role "app" is not allowed to create tables in the schema "public"/],
    ])(
      'fails with the SQL statements that an administrator must run if the role may not use the schema "%s"',
      async (schema, problem) => {
        const rejection = await opened(schema);
        expect(rejection).toMatch(problem);
        await admin.query(remedyIn(rejection));

        expect(await opened(schema)).toBe('appended');
      },
    );

    it("ignores another tool's URL parameter, such as ?schema=prisma, and so opens the same log with or without it", async () => {
      const [log, other] = ['', '?schema=prisma'].map((query) =>
        postgres(`${server.url}${query}`, { callMs }).open('shared'),
      );
      await log?.open();
      await log?.append(1, 'genesis', 's1', Buffer.from('x'));
      await other?.open();

      expect((await other?.read(1, 1))?.map(({ id }) => id)).toEqual(['s1']);
      await Promise.all([log?.close(), other?.close()]);
    });
  },
);
