import { afterEach, describe, expect, it, jest } from '@jest/globals';
import { Client } from 'pg';
import type { JobRow } from '@quorumkit/leader';
import { hasPostgres, startPostgres, startStandby, type TestServer } from '@toystore/harness';
import { JobFleet, type JobProcess } from '../programs/job-fleet.js';

jest.setTimeout(120_000);

async function valueOf({ url }: TestServer, expression: string): Promise<unknown> {
  const client = new Client(url);
  await client.connect();
  return (await client.query(`SELECT ${expression} AS value`).finally(() => client.end())).rows[0].value;
}

(hasPostgres ? describe : describe.skip)('instances that only run jobs', () => {
  let fleet: JobFleet;
  let servers: TestServer[] = [];
  afterEach(async () => {
    await fleet.dispose();
    await Promise.all(servers.map((server) => server.dispose()));
  });

  it('keep running, and run jobs again, after a failover to a standby that lacks their latest writes', async () => {
    const primary = await startPostgres();
    const standby = await startStandby(primary);
    servers = [primary, standby];
    const url = primary.url.replace(/@([^/]+)/, `@$1,${new URL(standby.url).host}`);
    fleet = await JobFleet.on({ ...primary, url });
    const all = await Promise.all(['a', 'b'].map((id) => fleet.start(id, { leaseMs: 2000 })));
    const [caller] = all as [JobProcess];
    async function runs(id: string): Promise<void> {
      await fleet.until(`${id} is accepted`, async () => {
        // The first call is stored in the request log, and the second usually in the inbox.
        const scheduled = caller
          .call('jobs', 'resume', 'digest')
          .then(() => caller.call('jobs', 'schedule', 'digest', { id, at: new Date(), data: '' }));
        return (await Promise.allSettled([scheduled]))[0].status === 'fulfilled';
      });
      await fleet.until(`${id} runs`, () => fleet.events.includes(`digest ${id} `));
    }
    await runs('replicated');
    const written = await valueOf(primary, 'pg_current_wal_flush_lsn()');
    await fleet.until(
      'the standby has these writes',
      async () => (await valueOf(standby, `pg_last_wal_replay_lsn() >= '${written}'`)) === true,
    );
    const requests = `(SELECT count(*) > 0 FROM quorumkit.quorumkit_log WHERE name = 'main.requests' AND slot > 0)`;
    expect(await valueOf(standby, requests)).toBe(true);
    // The standby is promoted only after the primary's crash, because an instance tries it whenever a call times out.
    await standby.crash();
    await runs('lost');
    for (const each of all)
      await fleet.until(`${each.id} has read the run`, async () =>
        (await each.call<JobRow[]>('jobs', 'history', 'digest')).some(({ id }) => id === 'lost'),
      );

    await primary.crash();
    await standby.restart();
    await valueOf(standby, 'pg_promote()');
    await fleet.until('both instances have restarted', () =>
      all.every(({ events }) => events.some((line) => line.includes('restarts within the process'))),
    );
    await runs('afterwards');

    const rows = await caller.call<JobRow[]>('jobs', 'history', 'digest');
    expect(rows.map(({ id }) => id)).not.toContain('lost');
    expect(all.map(({ isUp }) => isUp)).toEqual([true, true]);
  });
});
