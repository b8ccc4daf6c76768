import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import type { INestApplicationContext, LoggerService } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { Client } from 'pg';
import { Registry } from 'prom-client';
import { type Election, electionToken, LeaderModule } from '@quorumkit/leader';
import { type SharedLog, type SharedLogEngine, SharedLogRefusedError } from '@quorumkit/leader/internal/testing';
import { postgres, type PostgresOptions } from '@quorumkit/leader/postgres';
import { hasPostgres, startPostgres, startStandby, type TestServer } from '@toystore/harness';
import { until } from '../until.js';

(hasPostgres ? describe : describe.skip)('a group in a PostgreSQL database that other applications also use', () => {
  let server: TestServer;
  let admin: Client;
  const logs: SharedLog[] = [];
  const apps: INestApplicationContext[] = [];

  beforeAll(async () => {
    server = await startPostgres();
    admin = new Client({ connectionString: server.url });
    await admin.connect();
    await admin.query('CREATE ROLE anon; CREATE ROLE app LOGIN');
  });
  beforeEach(async () => {
    await admin.query(`DROP SCHEMA IF EXISTS quorumkit, public, own CASCADE; DROP OWNED BY anon;
      CREATE SCHEMA public; GRANT USAGE, CREATE ON SCHEMA public TO app`);
  });
  afterEach(async () => {
    await Promise.all([...logs.splice(0), ...apps.splice(0)].map((each) => each.close()));
  });
  afterAll(async () => {
    await admin?.end();
    await server?.dispose();
  });

  const engineOf = (options: PostgresOptions = {}, role = 'test'): SharedLogEngine =>
    postgres(server.url.replace('test@', `${role}@`), { callMs: 20_000, ...options });
  async function opened(name = 'jobs', engine = engineOf()): Promise<SharedLog> {
    const log = engine.open(name);
    logs.push(log);
    await log.open();
    return log;
  }
  const appendFirst = (log: SharedLog): Promise<string> => log.append(1, 'genesis', 's1', Buffer.from('x'));
  const column = async (text: string): Promise<unknown[]> =>
    (await admin.query<unknown[]>({ text, rowMode: 'array' })).rows.flat();
  const schemas = (): Promise<unknown[]> =>
    column(`SELECT DISTINCT schemaname FROM pg_tables WHERE tablename LIKE 'quorumkit%'`);
  const dropTables = (schema: string): Promise<unknown> =>
    admin.query(`DROP TABLE ${schema}.quorumkit_log, ${schema}.quorumkit_snapshots, ${schema}.quorumkit_barriers`);
  const remedyIn = (message = ''): string => message.replace(/^.* run: /s, '');
  /** Puts the database into the state in which an early release, whose default schema was public, left it. */
  async function startInPublic(): Promise<void> {
    const log = await opened('jobs', engineOf({ schema: 'public' }));
    await appendFirst(log);
    await admin.query('DROP DOMAIN public.quorumkit_marker');
  }

  async function startLeader(): Promise<{ election: Election; warnings: string[]; metrics: Registry }> {
    const warnings: string[] = [];
    const metrics = new Registry();
    const warn = (line: string): void => void warnings.push(line);
    const logger: LoggerService = { log: () => undefined, warn, error: warn };
    const module = LeaderModule.forRoot({ groups: [{ name: 'jobs', engine: engineOf() }], metrics, logger });
    const app = await NestFactory.createApplicationContext(module, { logger: false, abortOnError: false });
    apps.push(app);
    const election = app.get<Election>(electionToken('jobs'));
    await until('the instance leads', () => election.isLeader());
    return { election, warnings, metrics };
  }

  describe('at its first start', () => {
    it.each([
      ['test', 'quorumkit'],
      ['app', 'public'],
    ])(
      'creates tables that other roles cannot access, even if default privileges would grant access (role "%s", schema "%s")',
      async (role, schema) => {
        await admin.query(`ALTER DEFAULT PRIVILEGES FOR ROLE ${role} GRANT ALL ON TABLES TO anon;
        ALTER DEFAULT PRIVILEGES FOR ROLE ${role} GRANT ALL ON SCHEMAS TO anon;
        ALTER DEFAULT PRIVILEGES FOR ROLE ${role} IN SCHEMA public GRANT ALL ON TABLES TO PUBLIC`);

        expect(await appendFirst(await opened('jobs', engineOf({}, role)))).toBe('appended');

        expect(await schemas()).toEqual([schema]);
        expect(
          await column(`SELECT has_table_privilege('anon', oid, 'SELECT, INSERT, UPDATE, DELETE, TRUNCATE')
          OR has_schema_privilege('anon', relnamespace, 'USAGE') FROM pg_class WHERE relname LIKE 'quorumkit%' AND relkind = 'r'`),
        ).toEqual([false, false, false]);
      },
    );

    it.each([
      [undefined, true, /created quorumkit_log.* new schema "quorumkit".* of PUBLIC .*; anon may read/],
      ['public', false, /revoked the default privileges of PUBLIC, anon/],
      ['own', false, /revoked the default privileges of PUBLIC, anon/],
    ])("keeps a backup role's read access only in a schema of its own (schema: %s)", async (schema, mayRead, line) => {
      await admin.query(`CREATE SCHEMA own; CREATE TABLE own.toys (); GRANT USAGE ON SCHEMA own, public TO anon;
        ALTER DEFAULT PRIVILEGES GRANT SELECT ON TABLES TO anon, PUBLIC`);

      const log = await opened('jobs', engineOf({ schema }));
      await admin.query('ALTER DEFAULT PRIVILEGES REVOKE SELECT ON TABLES FROM PUBLIC');

      expect(
        await column(`SELECT DISTINCT has_table_privilege('anon', oid, 'SELECT') AND has_schema_privilege('anon', relnamespace, 'USAGE')
          FROM pg_class WHERE relname LIKE 'quorumkit%' AND relkind = 'r'`),
      ).toEqual([mayRead]);
      expect(log).toHaveProperty('created', expect.stringMatching(line));
    });

    it('uses the only schema in which its role may create tables, and stays there when privileges grow', async () => {
      await admin.query('REVOKE CREATE ON SCHEMA public FROM app; CREATE SCHEMA own AUTHORIZATION app');

      await appendFirst(await opened('jobs', engineOf({}, 'app')));

      expect(await (await opened()).read(1, 1)).toMatchObject([{ id: 's1' }]);
      expect(await schemas()).toEqual(['own']);
      await dropTables('own');
      await expect(opened()).rejects.toThrow(/DATA LOSS.*"own"/);
    });

    it('creates a single log when several instances start concurrently', async () => {
      // An `open` that waits more than a second for the others fails with a lock timeout. The test retries it, as a
      // member would.
      const together = [1, 2, 3, 4].map(() => engineOf().open('jobs'));
      logs.push(...together);
      const failures = await Promise.all(together.map((log) => log.open().catch((error: Error) => error.message)));
      for (const log of together) await log.open();

      expect(failures.filter((failure) => failure !== undefined && !/lock timeout/.test(failure))).toEqual([]);
      expect(await schemas()).toEqual(['quorumkit']);
      expect(await column('SELECT name FROM quorumkit.quorumkit_log')).toEqual(['jobs']);
    });

    it('fails if its role cannot read existing tables that may contain its log, instead of creating new tables in the schema public', async () => {
      await opened();

      await expect(opened('jobs', engineOf({}, 'app'))).rejects.toThrow(
        /is not allowed to use the tables in .* "quorumkit"/,
      );
      expect(await schemas()).toEqual(['quorumkit']);
    });
  });

  describe('with tables in the schema public', () => {
    it('keeps using the tables that already exist in public, both for its existing log and for new logs', async () => {
      await startInPublic();

      const log = await opened();
      for (const name of ['jobs.reports', 'jobs.fences.orders', 'other']) await opened(name);

      expect(await log.read(1, 1)).toMatchObject([{ id: 's1' }]);
      expect(await schemas()).toEqual(['public']);
      expect(log.advice).toEqual([expect.stringContaining('a migration tool may drop them')]);
    });

    it("warns when another role can write to the group's existing tables, and suggests SQL that fixes this", async () => {
      await startInPublic();
      await admin.query(`ALTER DEFAULT PRIVILEGES IN SCHEMA public GRANT ALL ON TABLES TO anon;
        GRANT ALL ON ALL TABLES IN SCHEMA public TO anon, app`);
      const engine = engineOf({ schema: 'public' });

      const { advice } = await opened('jobs', engine);

      expect(advice).toEqual([expect.stringMatching(/^anon may write/)]);
      await admin.query(remedyIn(advice?.[0]));
      expect((await opened('jobs', engine)).advice).toEqual([]);
    });

    it('warns when a second log with the same group name appears, and rejects instances that start afterwards', async () => {
      const running = await opened();

      await startInPublic();

      expect((await running.inspect?.())?.warnings).toEqual([expect.stringContaining('two leaders may be running')]);
      await expect(opened()).rejects.toThrow(SharedLogRefusedError);
    });

    it('stores its auxiliary logs, such as jobs.reports, in its own schema even if another group uses the schema public', async () => {
      await opened();
      await opened('other', engineOf({ schema: 'public' }));

      await opened('jobs.reports');

      expect(await column('SELECT name FROM quorumkit.quorumkit_log ORDER BY 1')).toEqual(['jobs', 'jobs.reports']);
    });
  });

  describe('whose tables are dropped', () => {
    it('logs the loss and stops leading', async () => {
      const { election, warnings } = await startLeader();

      await dropTables('quorumkit');

      await until('it steps down', () => !election.isLeader() && warnings.some((line) => line.includes('DATA LOSS')));
      expect(warnings.join()).not.toMatch(/nothing is lost/);
      expect(await schemas()).toEqual([]);
    });

    it.each([
      ['one table', 'DROP TABLE quorumkit.quorumkit_snapshots'],
      ['its schema', 'DROP SCHEMA quorumkit CASCADE'],
    ])(
      'refuses to start until the operator confirms the data loss by running the SQL in the error message (dropped: %s)',
      async (_what, drop) => {
        await appendFirst(await opened());
        await admin.query(drop);

        const message = await opened().then(String, (error: Error) => error.message);

        expect(message).toMatch(/^DATA LOSS/);
        await admin.query(remedyIn(message));
        expect(await (await opened()).read(1, 1)).toEqual([]);
      },
    );

    it('reports data loss instead of creating an empty log if the tables that an early release created in public are gone', async () => {
      await startInPublic();
      await opened();
      await dropTables('public');

      await expect(opened()).rejects.toThrow(/DATA LOSS.*"public"/);
    });

    it('reports data loss instead of recreating the tables when the running instance opens an additional log after all schemas were dropped', async () => {
      const engine = engineOf();
      await opened('jobs', engine);
      await admin.query('DROP SCHEMA quorumkit, public CASCADE');

      await expect(opened('jobs.fences.orders', engine)).rejects.toThrow(/DATA LOSS/);
    });
  });

  it('keeps running but warns of possible data loss when an asynchronous standby is added, whereas a new group cannot start', async () => {
    const running = await opened('orders');
    await opened('jobs');
    expect(await running.inspect?.()).toEqual({ risksLoss: false, warnings: [] });
    const replica = await startStandby(server);
    try {
      await until('it warns', async () => (await running.inspect?.())?.warnings[0]?.includes('1 standby') === true);

      const { warnings, metrics } = await startLeader();

      await until('the gauge is 1', async () => /^leader_log_server_loss_risk\{.*\} 1$/m.test(await metrics.metrics()));
      expect(warnings).toContainEqual(expect.stringMatching(/keeps running, but it has 1 standby.*acceptLoss/));
      expect(await appendFirst(await opened('orders.reports'))).toBe('appended');
      await expect(opened('new')).rejects.toThrow(SharedLogRefusedError);
      await expect(opened('new')).rejects.toThrow(SharedLogRefusedError);
      const accepting = await opened('orders', engineOf({ acceptLoss: true }));
      expect(await accepting.inspect?.()).toEqual({ risksLoss: false, warnings: [] });
    } finally {
      await replica.dispose();
    }
  });
});
