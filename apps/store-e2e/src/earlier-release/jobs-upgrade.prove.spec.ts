import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, describe, expect, it } from '@jest/globals';
import type { JobRow } from '@quorumkit/leader';
import { hasEtcd, hasPostgres, startEtcd, startPostgres, type TestServer } from '@quorumkit/leader/testing';
import { findFreeBasePort, portBlock } from '@toystore/lab';
import { until } from '../store-under-test.js';
import { EarlierRelease } from './earlier-release.js';
import { Member } from './upgraded-group.js';

/** 5c0d30e, the last release that does not record jobs. */
const releaseWithoutJobRecords = 2;
const program = fileURLToPath(new URL('../../dist/earlier-release/job-member-process.js', import.meta.url));
const names = ['member-1', 'member-2', 'member-3'];

const engines: readonly [string, boolean, (() => Promise<TestServer>) | undefined][] = [
  ['the folders of its members', true, undefined],
  ['PostgreSQL', hasPostgres, startPostgres],
  ['etcd', hasEtcd, startEtcd],
];

interface Answer {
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
  await earlier.remove();
  await rm(folder, { recursive: true, force: true });
});

async function startEarlierGroup(): Promise<[Member, Member, Member]> {
  folder = await mkdtemp(join(tmpdir(), 'upgraded-jobs-'));
  earlier = await EarlierRelease.install(releaseWithoutJobRecords, names);
  const urls = portBlock(await findFreeBasePort(), {}).orders.map((port) => `http://127.0.0.1:${port}`);
  const env = { ...earlier.env, MEMBERS: urls.join(), ENGINE: server?.url ?? '' };
  members = names.map((name, place) => new Member(name, urls[place] ?? '', join(folder, name), env));
  for (const member of members) member.start(program);
  for (const member of members) await listens(member);
  return members as [Member, Member, Member];
}

async function replace(member: Member, step: 'upgrade' | 'goBack', signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
  await member.end(signal);
  await earlier[step](member.name);
  member.start(program);
}

function listens(member: Member): Promise<void> {
  return until(`${member.name} listens`, async () => (await ask(member, '/status')).status > 0);
}

/** Status 0: no answer. */
function ask({ transport }: Member, path: string): Promise<Answer> {
  return transport.request({ method: 'POST', path, deadlineMs: 10_000 }).then(
    ({ status, body }) => ({ status, text: body.toString() }),
    () => ({ status: 0, text: '' }),
  );
}

/** Makes `leader` lead, again if need be, and asks until the answer is as wanted. */
async function under(leader: Member, asked: Member, path: string, wanted: RegExp = /^201/): Promise<string> {
  let text = '';
  await until(`${asked.name} answers ${path} with ${wanted} under ${leader.name}`, async () => {
    expect(members.flatMap(({ failure }) => failure ?? [])).toEqual([]);
    const own = await ask(leader, '/status');
    if (own.text.includes('"serves":false'))
      for (const member of members) if (member !== leader) await ask(member, `/hand-over/${leader.name}`);
    if (!own.text.includes('"serves":true')) return false;
    const answer = await ask(asked, path);
    text = answer.text;
    return wanted.test(`${answer.status} ${text}`);
  });
  return text;
}

async function runsTheJob(member: Member): Promise<void> {
  await listens(member);
  const { ticks } = JSON.parse(await under(member, member, '/status')) as { ticks: number };
  await under(member, member, '/status', new RegExp(`"ticks":(?!${ticks}\\b)`));
}

for (const [place, isInstalled, startServer] of engines) {
  (isInstalled ? describe : describe.skip)(`jobs of a group with its log on ${place}`, () => {
    it('are recorded alongside members that do not record them, survive a kill, and go on after a roll-back', async () => {
      server = await startServer?.();
      const [first, second, old] = await startEarlierGroup();
      await runsTheJob(old);

      await replace(first, 'upgrade');
      await runsTheJob(first);
      await under(first, first, '/jobs/idle/pause');
      await runsTheJob(old);
      await under(old, first, '/jobs/idle/run', /^409 .*does not record jobs/);
      await replace(second, 'upgrade');
      await under(first, second, '/jobs/idle/run', /^409 .*is paused/);
      await under(first, second, '/jobs/report/run');
      await under(first, second, '/jobs/report/history', /"outcome":"(running|done)"/);
      await replace(first, 'goBack', 'SIGKILL');
      const repeated = await under(second, second, '/jobs/report/run');
      const reports = await under(second, second, '/jobs/report/history', /"outcome":"done"/);
      const ticks = JSON.parse(await under(second, second, '/jobs/tick/history')) as JobRow[];
      await replace(second, 'goBack');
      await runsTheJob(first);
      await runsTheJob(second);

      expect(JSON.parse(repeated)).toMatchObject({ replayed: true });
      expect(JSON.parse(reports)).toMatchObject([{ key: 'ticket-4711', instance: second.name }]);
      expect(ticks.map(({ reason }) => reason)).toContain('another release or schedule led');
      const followers = ticks.slice(1).map(({ dueAt, lastDueAt }) => new Date(lastDueAt ?? dueAt).getTime() + 1000);
      expect(ticks.slice(0, -1).map(({ dueAt }) => new Date(dueAt).getTime())).toEqual(followers);
    }, 400_000);
  });
}
