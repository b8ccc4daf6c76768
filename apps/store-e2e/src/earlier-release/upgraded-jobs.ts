import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from '@jest/globals';
import type { JobRow } from '@quorumkit/leader';
import { hasEtcd, hasPostgres, startEtcd, startPostgres, type TestServer } from '@toystore/harness';
import { findFreeBasePort, portBlock } from '@toystore/lab';
import { until } from '../store-under-test.js';
import { EarlierRelease, previousRelease } from './earlier-release.js';
import { Member } from './upgraded-group.js';

const program = new URL('../../dist/earlier-release/job-member-process.js', import.meta.url);
const names = ['member-1', 'member-2', 'member-3'];

export const engines: readonly [string, boolean, (() => Promise<TestServer>) | undefined][] = [
  ['the local disks of its members', true, undefined],
  ['PostgreSQL', hasPostgres, startPostgres],
  ['etcd', hasEtcd, startEtcd],
];

interface Reply {
  readonly status: number;
  readonly text: string;
}

let earlier: EarlierRelease;
let folder: string;
let members: Member[] = [];

export async function stopGroup(): Promise<void> {
  await Promise.all(members.map((member) => member.end('SIGKILL').then(() => member.transport.close())));
  await earlier.remove();
  await rm(folder, { recursive: true, force: true });
}

/** Starts all members on the previous release. */
export async function startGroup(
  server: TestServer | undefined,
  variables: Record<string, string> = {},
): Promise<[Member, Member, Member]> {
  folder = await mkdtemp(join(tmpdir(), 'upgraded-jobs-'));
  earlier = await EarlierRelease.install(previousRelease, names);
  const urls = portBlock(await findFreeBasePort(), {}).orders.map((port) => `http://127.0.0.1:${port}`);
  const env = { MEMBERS: urls.join(), ENGINE: server?.url ?? '', ...variables };
  const programOf = await earlier.build(program);
  members = names.map((name, place) => new Member(name, urls[place] ?? '', join(folder, name), env, programOf));
  for (const member of members) member.start();
  for (const member of members) await listens(member);
  return members as [Member, Member, Member];
}

export async function replace(member: Member, step: 'upgrade' | 'goBack'): Promise<void> {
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
export function post({ transport }: Member, path: string): Promise<Reply> {
  return transport.request({ method: 'POST', path, deadlineMs: 10_000 }).then(
    ({ status, body }) => ({ status, text: body.toString() }),
    () => ({ status: 0, text: '' }),
  );
}

/** Posts to `path` on `target` until the response matches `wanted`. Transfers leadership to `leader` if necessary. */
export async function sendUnder(
  leader: Member,
  target: Member,
  path: string,
  wanted: RegExp = /^201/,
): Promise<string> {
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

export async function runsTheJob(member: Member): Promise<void> {
  await listens(member);
  const { ticks } = JSON.parse(await sendUnder(member, member, '/status')) as { ticks: number };
  await sendUnder(member, member, '/status', new RegExp(`"ticks":(?!${ticks}\\b)`));
}

/** Asserts that the job's run history has exactly one row for every second. */
export function expectNoGaps(history: string): void {
  const rows = JSON.parse(history) as JobRow[];
  const followers = rows.slice(1).map(({ dueAt, lastDueAt }) => new Date(lastDueAt ?? dueAt).getTime() + 1000);
  expect(rows.slice(0, -1).map(({ dueAt }) => new Date(dueAt).getTime())).toEqual(followers);
}
