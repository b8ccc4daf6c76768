import { afterEach, describe, expect, it, jest } from '@jest/globals';
import { Client } from 'pg';
import type { JobRow } from '@quorumkit/leader';
import {
  hasPooler,
  hasPostgres,
  redirectPooler,
  startPooler,
  startPostgresPair,
  type TestServer,
} from '@toystore/harness';
import { JobFleet, type JobProcess } from '../programs/job-fleet.js';

jest.setTimeout(240_000);

async function query({ url }: TestServer, text: string): Promise<unknown[]> {
  const client = new Client(url);
  await client.connect();
  return client
    .query(text)
    .then(({ rows }) => rows)
    .finally(() => client.end());
}

(hasPostgres && hasPooler('pgbouncer') ? describe : describe.skip)('jobs of three instances behind PgBouncer', () => {
  let fleet: JobFleet;
  let servers: TestServer[] = [];
  afterEach(async () => {
    await fleet.dispose();
    await Promise.all(servers.map((server) => server.dispose()));
  });

  it.each([
    ['session', 3],
    ['transaction', 2],
  ])(
    'are neither lost nor repeated when the leader, the pooler and the server are killed, or the standby takes over (%s mode, %d server connections)',
    async (mode, size) => {
      const { primary, standby } = await startPostgresPair();
      servers = [primary, standby];
      const settings = [`pool_mode=${mode}`, `default_pool_size=${size}`, 'server_login_retry=1'];
      const pooler = await startPooler('pgbouncer', primary, settings);
      fleet = await JobFleet.on(pooler);
      const all = await Promise.all(['a', 'b', 'c'].map((id) => fleet.start(id)));
      const first = await fleet.leaderAmong(all);
      const caller = all.find((each) => each !== first) as JobProcess;
      const accepted: string[] = [];
      let ids = 0;
      /** Retries with a new id, because the request of a failed call may have been stored. */
      async function schedule(inMs: number): Promise<string> {
        let id = '';
        await fleet.until('a request is accepted', async () => {
          const request = { id: (id = `u${++ids}`), at: new Date(Date.now() + inMs), data: '' };
          const [outcome] = await Promise.allSettled([caller.call('jobs', 'schedule', 'digest', request)]);
          return outcome.status === 'fulfilled';
        });
        accepted.push(id);
        return id;
      }
      const faults = [
        async () => (first.signal('SIGKILL'), first.exited),
        () => pooler.restart(),
        () => primary.restart(['-c', 'synchronous_standby_names=*']),
        async () => {
          await primary.crash();
          await query(standby, 'SELECT pg_promote()');
          redirectPooler(pooler, standby);
        },
      ];

      for (const fault of faults) {
        for (const inMs of [0, 500, 1000]) await schedule(inMs);
        await fault();
        const id = await schedule(0);
        await fleet.until('a new job runs', () => fleet.events.includes(`digest ${id} `));
      }

      await fleet.until('every accepted job has an outcome', async () => {
        const rows = await caller.call<JobRow[]>('jobs', 'history', 'digest');
        return accepted.every((id) => rows.some((row) => row.id === id && row.endedAt !== null));
      });
      const runs = fleet.events.filter((event) => event.startsWith('digest '));
      expect(runs).toEqual([...new Set(runs)]);
      expect(all.filter(({ isUp }) => !isUp)).toEqual([first]);
      // A write that waits through one of the outages lengthens the lease, so the default is the shortest one.
      expect(
        await query(
          standby,
          `SELECT min(substring(encode(record, 'escape') FROM '"leaseMs":(\\d+)')::int) AS lease
            FROM quorumkit.quorumkit_log WHERE name = 'main' AND slot > 0`,
        ),
      ).toEqual([{ lease: 10_000 }]);
    },
  );
});
