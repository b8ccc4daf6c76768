import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from '@jest/globals';
import type { JobRow, JobStatus } from '@quorumkit/leader';
import { etcd } from '@quorumkit/leader/etcd';
import { postgres } from '@quorumkit/leader/postgres';
import { hasEtcd, hasPostgres, startEtcd, startPostgres, type TestServer } from '@toystore/harness';
import { findFreeBasePort, portBlock } from '@toystore/lab';
import { until } from '../store-under-test.js';
import { EarlierRelease, previousRelease } from './earlier-release.js';
import { Member } from './upgraded-group.js';

const program = new URL('../../dist/earlier-release/job-member-process.js', import.meta.url);
const names = ['member-1', 'member-2', 'member-3'];

const engines: readonly [string, boolean, (() => Promise<TestServer>) | undefined][] = [
  ['the local disks of its members', true, undefined],
  ['PostgreSQL', hasPostgres, startPostgres],
  ['etcd', hasEtcd, startEtcd],
];

interface Reply {
  readonly status: number;
  readonly text: string;
}

let server: TestServer | undefined;
let earlier: EarlierRelease;
let folder: string;
let members: Member[] = [];

afterEach(async () => {
  await Promise.all(members.map((member) => member.end('SIGKILL').then(() => member.transport.close())));
  await server?.dispose();
  server = undefined;
  await earlier.remove();
  await rm(folder, { recursive: true, force: true });
});

/** Starts all members on the previous release. */
async function startGroup(): Promise<[Member, Member, Member]> {
  folder = await mkdtemp(join(tmpdir(), 'upgraded-jobs-'));
  earlier = await EarlierRelease.install(previousRelease, names);
  const urls = portBlock(await findFreeBasePort(), {}).orders.map((port) => `http://127.0.0.1:${port}`);
  const env = { MEMBERS: urls.join(), ENGINE: server?.url ?? '' };
  const programOf = await earlier.build(program);
  members = names.map((name, place) => new Member(name, urls[place] ?? '', join(folder, name), env, programOf));
  for (const member of members) member.start();
  for (const member of members) await listens(member);
  return members as [Member, Member, Member];
}

async function replace(member: Member, step: 'upgrade' | 'goBack'): Promise<void> {
  await member.end('SIGTERM');
  await earlier[step](member.name);
  member.start();
}

function listens(member: Member): Promise<void> {
  return until(`${member.name} listens`, async () => {
    expect(member.failure).toBeUndefined();
    return (await post(member, '/status')).status > 0;
  });
}

/** Sends a POST request to the member. The status is 0 if there is no response. */
function post({ transport }: Member, path: string): Promise<Reply> {
  return transport.request({ method: 'POST', path, deadlineMs: 10_000 }).then(
    ({ status, body }) => ({ status, text: body.toString() }),
    () => ({ status: 0, text: '' }),
  );
}

/** Posts to `path` on `target` until the response matches `wanted`. Transfers leadership to `leader` if necessary. */
async function sendUnder(leader: Member, target: Member, path: string, wanted: RegExp = /^201/): Promise<string> {
  let text = '';
  await until(`${target.name} responds to ${path} with ${wanted} while ${leader.name} leads`, async () => {
    expect(members.flatMap(({ failure }) => failure ?? [])).toEqual([]);
    const own = await post(leader, '/status');
    if (own.text.includes('"serves":false'))
      for (const member of members) if (member !== leader) await post(member, `/hand-over/${leader.name}`);
    if (!own.text.includes('"serves":true')) return false;
    const reply = await post(target, path);
    text = reply.text;
    return wanted.test(`${reply.status} ${text}`);
  });
  return text;
}

async function runsTheJob(member: Member): Promise<void> {
  await listens(member);
  const { ticks } = JSON.parse(await sendUnder(member, member, '/status')) as { ticks: number };
  await sendUnder(member, member, '/status', new RegExp(`"ticks":(?!${ticks}\\b)`));
}

/** Asserts that the job's run history has exactly one row for every second. */
function expectNoGaps(history: string): void {
  const rows = JSON.parse(history) as JobRow[];
  const followers = rows.slice(1).map(({ dueAt, lastDueAt }) => new Date(lastDueAt ?? dueAt).getTime() + 1000);
  expect(rows.slice(0, -1).map(({ dueAt }) => new Date(dueAt).getTime())).toEqual(followers);
}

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
      const [first, second, old] = await startGroup();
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
      expect(await schedulesUnder(first)).toContain('withdrawn');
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
      expect(members.flatMap(({ leaks }) => leaks)).toEqual([]);
      expectNoGaps(digests);
      expectNoGaps(await sendUnder(second, second, '/jobs/tick/history'));
    }, 400_000);
  });
}
