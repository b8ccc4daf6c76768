import { afterEach, describe, expect, it } from '@jest/globals';
import type { JobStatus } from '@quorumkit/leader';
import { etcd } from '@quorumkit/leader/etcd';
import { postgres } from '@quorumkit/leader/postgres';
import { hasPostgres, startPostgres, type TestServer } from '@toystore/harness';
import pg from 'pg';
import { until } from '../store-under-test.js';
import type { Member } from './upgraded-group.js';
import { engines, expectNoGaps, replace, runsTheJob, sendUnder, startGroup, stopGroup } from './upgraded-jobs.js';

let server: TestServer | undefined;

afterEach(async () => {
  await stopGroup();
  await server?.dispose();
  server = undefined;
});

/** Makes `leader` the leader, and returns the ids of the job schedules that it lists. */
async function schedulesUnder(leader: Member): Promise<readonly string[]> {
  const jobs = JSON.parse(await sendUnder(leader, leader, '/jobs/all/list')) as JobStatus[];
  return jobs.flatMap(({ id }) => id ?? []);
}

/** Resolves when a member has written a new snapshot to the database server that holds the group's log. */
async function nextSnapshot({ url }: TestServer): Promise<void> {
  const log = (url.startsWith('etcd') ? etcd(url) : postgres(url)).open('main');
  const slot = async (): Promise<number> => (await log.loadSnapshot())?.mark.slot ?? 0;
  try {
    await log.open();
    const before = await slot();
    await until('the server has a new snapshot', async () => (await slot()) > before);
  } finally {
    await log.close();
  }
}

for (const [place, isInstalled, startServer] of engines) {
  (isInstalled ? describe : describe.skip)(`scheduled jobs of a replica group with its log on ${place}`, () => {
    it('run while the group mixes the current and the previous release, and keep their schedules through a rollback', async () => {
      server = await startServer?.();
      const [first, second, old] = await startGroup(server);
      await runsTheJob(old);
      await sendUnder(old, old, '/jobs/idle/pause');
      await sendUnder(old, old, '/schedule/before-upgrade');

      await replace(first, 'upgrade');
      await replace(second, 'upgrade');
      await sendUnder(old, first, '/schedule/to-old-leader');
      await sendUnder(old, first, '/unschedule/before-upgrade');
      expect(await schedulesUnder(old)).toEqual(['to-old-leader']);

      await runsTheJob(first);
      await sendUnder(first, old, '/jobs/idle/run', /^409 .*is paused/);
      await sendUnder(first, old, '/jobs/broken/run');
      await sendUnder(first, second, '/jobs/broken/history', /"stack":"Error: no paper.*"earlierErrors"/);
      await sendUnder(first, old, '/jobs/broken/history', /"attempt":2/);
      await sendUnder(first, first, '/schedule/user-7');
      await sendUnder(first, first, '/jobs/digest/history', /"outcome":"done"/);
      await sendUnder(first, old, '/schedule/to-new-leader');
      // Create a schedule through an upgraded member, and delete it through an old one. On PostgreSQL or etcd, both
      // releases append to the same log of job requests.
      await sendUnder(first, second, '/schedule/withdrawn');
      await until('the leader has applied it', async () => (await schedulesUnder(first)).includes('withdrawn'));
      await sendUnder(first, old, '/unschedule/withdrawn');
      const kept = ['to-new-leader', 'to-old-leader', 'user-7'];
      expect(await schedulesUnder(first)).toEqual(kept);
      await runsTheJob(old);
      expect(await schedulesUnder(old)).toEqual(kept);

      await second.end('SIGTERM');
      await sendUnder(first, old, '/jobs/report/run');
      await sendUnder(first, old, '/jobs/report/history', /"outcome":"(running|done)"/);
      await first.end('SIGKILL');
      // Wait for a snapshot while only the previous release runs, so that the restarted members must restore its
      // format.
      if (server !== undefined) await nextSnapshot(server);
      await replace(first, 'goBack');
      const reports = await sendUnder(old, old, '/jobs/report/history', /"outcome":"done"/);
      await runsTheJob(first);
      second.start();
      await runsTheJob(second);
      const digests = await sendUnder(
        second,
        second,
        '/jobs/digest/history',
        new RegExp(`"instance":"${second.name}"`),
      );

      expect(JSON.parse(reports)).toMatchObject([{ key: 'ticket-4711' }]);
      expect(await schedulesUnder(second)).toEqual(kept);
      expect(await sendUnder(second, second, '/jobs/all/list')).toContain('"id":"user-7","data":{"userId":7}');
      expect([first, second, old].flatMap(({ leaks }) => leaks)).toEqual([]);
      expectNoGaps(digests);
      expectNoGaps(await sendUnder(second, second, '/jobs/tick/history'));
    }, 400_000);
  });
}

(hasPostgres ? describe : describe.skip)('the job request of a transaction', () => {
  it('reaches a leader of either release from the other, also if it commits after its writer was replaced', async () => {
    server = await startPostgres();
    const [upgraded, , old] = await startGroup(server);
    await replace(upgraded, 'upgrade');
    const statementOf = async (writer: Member, id: string) =>
      JSON.parse(await sendUnder(old, writer, `/statement/${id}`));
    const [fromOld, fromNew, late] = [
      await statementOf(old, 'from-old'),
      await statementOf(upgraded, 'from-new'),
      await statementOf(upgraded, 'late'),
    ];
    const client = new pg.Client(server.url);
    await client.connect();
    const commit = async (statements: pg.QueryConfig[]) => {
      for (const statement of ['BEGIN', ...statements, 'COMMIT']) await client.query(statement);
    };
    try {
      await commit(fromNew);
      await sendUnder(old, old, '/jobs/all/list', /"id":"from-new"/);
      await runsTheJob(upgraded);
      await commit(fromOld);
      await sendUnder(upgraded, upgraded, '/jobs/all/list', /"id":"from-old"/);
      await replace(upgraded, 'goBack');
      await commit(late);
      await sendUnder(old, old, '/jobs/all/list', /"id":"late"/);

      expect(await schedulesUnder(old)).toEqual(['from-new', 'from-old', 'late']);
      expect((await client.query('SELECT FROM quorumkit.quorumkit_inbox')).rowCount).toBe(0);
    } finally {
      await client.end();
    }
  }, 400_000);
});
