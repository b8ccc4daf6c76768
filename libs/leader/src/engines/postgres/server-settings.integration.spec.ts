import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { spawn } from 'node:child_process';
import { Client } from 'pg';
import { hasPostgres, program, startPostgres, startStandby, type TestServer, until } from '@toystore/harness';
import { postgres, type PostgresOptions } from './index.js';
import { afterTest } from '../../../test/after-test.js';
import { openingResult } from '../../../test/postgres/opening-result.js';

(hasPostgres ? describe : describe.skip)(
  'the engine, under a PostgreSQL role without special privileges [needs a POSIX shell]',
  () => {
    let server: TestServer;
    let standby: TestServer | undefined;
    let admin: Client;
    beforeAll(async () => {
      server = await startPostgres({ settings: ['wal_level=logical'] });
      admin = new Client({ connectionString: server.url });
      await admin.connect();
      await admin.query('CREATE ROLE app LOGIN; GRANT CREATE ON SCHEMA public TO app');
    });
    afterAll(async () => {
      await admin?.end();
      await standby?.dispose();
      await server?.dispose();
    });

    const opened = (options?: PostgresOptions, query = '', group = 'jobs'): Promise<string> => {
      const log = postgres(`${server.url.replace('test@', 'app@')}${query}`, { callMs: 30_000, ...options }).open(
        group,
      );
      return openingResult(log);
    };
    const untilFollowedBy = async (count: number, condition = 'true'): Promise<void> => {
      const followers = `SELECT FROM pg_stat_replication WHERE state = 'streaming' AND ${condition}`;
      await until(`${count} followers`, async () => (await admin.query(followers)).rowCount === count, 45_000);
    };

    it('opens its log while pg_receivewal and pg_recvlogical stream the write-ahead log, because these clients are not standbys', async () => {
      await admin.query(`SELECT pg_create_logical_replication_slot('changes', 'test_decoding')`);
      const takers = [
        ['pg_receivewal', '-D', server.folder],
        ['pg_recvlogical', '--slot=changes', '--start', '-f', '/dev/null'],
      ].map(([name = '', ...args]) => spawn(program(name) ?? name, ['-d', server.url, ...args]));
      await untilFollowedBy(2);

      expect(await opened()).toBe('opened');

      for (const taker of takers) taker.kill('SIGKILL');
      await untilFollowedBy(0);
    });

    it('keeps its connections, regardless of the timeouts that are configured for the role', async () => {
      await admin.query(`ALTER ROLE app SET idle_session_timeout = '3s'; ALTER ROLE app SET statement_timeout = '1s'`);
      afterTest(() => admin.query('ALTER ROLE app RESET ALL'));
      const log = postgres(server.url.replace('test@', 'app@'), { callMs: 30_000 }).open('idle');
      await log.open();

      // The count comes from the query that ends the wait, because the engine pings each connection after 7 s.
      const idle = await until('two idle connections', async () => {
        const { rowCount } = await admin.query(
          `SELECT FROM pg_stat_activity WHERE usename = 'app' AND state_change < now() - interval '3500 ms'`,
        );
        return rowCount !== null && rowCount >= 2 && rowCount;
      });

      expect(idle).toBe(2);
      await log.close();
    });

    it("does not create a new group's log unless it can verify that a database failover loses no writes, or acceptLoss is set", async () => {
      standby = await startStandby(server);
      // A standby starts streaming before it sends its first progress report, and only that report distinguishes it from
      // a tool that copies the log.
      await untilFollowedBy(1, 'replay_lsn IS NOT NULL');

      const rejection = await opened({}, '', 'new');

      expect(rejection).toMatch(
        /the role "app" lacks the privilege to check whether.*pg_read_all_stats.*acceptLoss: true/,
      );
      await admin.query('GRANT pg_read_all_stats TO app');
      expect(await opened({}, '', 'new')).toMatch(/1 standby, none of them synchronous/);
      expect(await opened({ acceptLoss: true }, '', 'new')).toBe('opened');
      expect(await opened({}, '?acceptLoss=true', 'newer')).toBe('opened');
    });
  },
);

(hasPostgres ? it : it.skip)(
  'given two PostgreSQL servers, the engine uses the server that is not read-only [needs a POSIX shell]',
  async () => {
    const [old, next] = await Promise.all([
      startPostgres({ settings: ['default_transaction_read_only=on'] }),
      startPostgres(),
    ]);
    const hosts = [old, next].map(({ url }) => new URL(url).host).join(',');
    const log = postgres(`postgres://test@${hosts}/postgres`, { callMs: 30_000 }).open('jobs');

    await log.open();

    expect(await log.append(1, 'genesis', 's1', Buffer.from('x'))).toBe('appended');
    await log.close();
    await Promise.all([old.dispose(), next.dispose()]);
  },
);

(hasPostgres ? it : it.skip)(
  'a server with fsync off and an asynchronous standby is accepted with one warning for a group that only runs jobs, and rejected for another group of the same engine [needs a POSIX shell]',
  async () => {
    const server = await startPostgres({ settings: ['fsync=off'] });
    const standby = await startStandby(server);
    const engine = postgres(server.url, { callMs: 30_000, leaseMs: 5000 });
    const admin = new Client(server.url);
    await admin.connect();
    while ((await admin.query('SELECT FROM pg_stat_replication WHERE replay_lsn IS NOT NULL')).rowCount === 0);
    await admin.end();
    const jobs = engine.forJobs?.open('jobs');

    await jobs?.open();

    expect(await jobs?.append(1, 'genesis', 's1', Buffer.from('x'))).toBe('appended');
    expect(await jobs?.inspect?.()).toEqual({
      risksLoss: true,
      warnings: [expect.stringMatching(/could repeat a job or a fencing token, because fsync is off.*1 standby/)],
    });
    expect(await openingResult(engine.open('orders'))).toMatch(/cannot store a group's log: fsync is off/);
    await jobs?.close();
    await Promise.all([standby.dispose(), server.dispose()]);
  },
);
