import { cp, mkdir, readFile, readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { type INestApplication, Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import type { LogIndex, ReplicaId, Term } from '@quorumkit/raft';
import { MemberInUseError } from '../../primitives/errors/leader-errors.js';
import type { MemberOptions } from '../../primitives/member.js';
import { FolderOfOtherMemberError } from '../../log-store/errors.js';
import { LeaderModule } from '../leader.module.js';
import { encodeEnvelope } from '../../wire/transport/message-codec.js';
import { CommandCounter } from '../../../test/state-machines/counters.js';
import { temporaryFolder } from '../../../test/after-test.js';
import { lengthenCallTimeouts } from '../../../test/http/long-call-timeouts.js';
import { freeUrl } from '../../../test/loopback.js';

let folder: string;
const apps: INestApplication[] = [];

beforeEach(async () => {
  folder = await temporaryFolder('second-process-');
});

afterEach(async () => {
  await Promise.all(apps.splice(0).map((app) => app.close()));
});

/** Creates member n1 of the group with its own data directory, without starting it. */
const processOfN1 = (members: readonly MemberOptions[], dataDir: string, logged: string[]): Promise<INestApplication> =>
  processOf('n1', members, dataDir, logged);

async function processOf(
  nodeId: string,
  members: readonly MemberOptions[],
  dataDir: string,
  logged: string[],
): Promise<INestApplication> {
  @Module({
    imports: [
      LeaderModule.forRoot({
        metrics: false,
        logger: { log: () => undefined, warn: () => undefined, error: (line: string) => logged.push(line) },
        groups: [{ name: 'counter', nodeId, members, dataDir, auth: 'none', firstStart: 'assumeNew' }],
      }),
    ],
    providers: [CommandCounter],
  })
  class CounterModule {}

  const app = await NestFactory.create(CounterModule, new FastifyAdapter({ forceCloseConnections: true }), {
    logger: false,
    abortOnError: false,
  });
  apps.push(app);
  return app;
}

/** A heartbeat to n1 from a leader in term 1000. */
const beat = (
  { url }: MemberOptions,
  from: string,
  requestId: number,
  headers: Readonly<Record<string, string>>,
): Promise<Response> =>
  fetch(`${url}/raft/counter/messages`, {
    method: 'POST',
    headers: { 'content-type': 'application/octet-stream', ...headers },
    body: Uint8Array.from(
      encodeEnvelope({
        from: from as ReplicaId,
        to: 'n1' as ReplicaId,
        message: { kind: 'heartbeatRequest', requestId, term: 1000 as Term, commitIndex: 0 as LogIndex },
      }),
    ),
  });

const listen = (app: INestApplication, { url }: MemberOptions): Promise<unknown> =>
  app.listen(Number(new URL(url).port), '127.0.0.1');

describe('two processes with the same member id', () => {
  it('cannot both start: the second fails, names the running process, and leaves its data directory unchanged', async () => {
    lengthenCallTimeouts();
    const member = { id: 'n1', url: await freeUrl(), priority: 1 };
    await listen(await processOfN1([member], join(folder, 'first'), []), member);
    const { bootId } = (await (await fetch(`${member.url}/leader/status`)).json()) as { bootId: string };
    const second = await processOfN1([member], join(folder, 'second'), []);

    const started = second.init();

    await expect(started).rejects.toThrow(MemberInUseError);
    await expect(started).rejects.toMatchObject({ code: 'MEMBER_IN_USE', member: 'n1', url: member.url, bootId });
    expect(await readdir(folder)).toEqual(['first']);
  });

  it('are logged as an error by the members that receive messages from both', async () => {
    const members = [
      { id: 'n1', url: await freeUrl(), priority: 1 },
      { id: 'n2', url: await freeUrl(), priority: 1 },
    ];
    const [n1] = members as [MemberOptions];
    const logged: string[] = [];
    await listen(await processOfN1(members, join(folder, 'n1'), logged), n1);
    const responses: Response[] = [];
    for (const [position, boot] of ['P', 'P', 'Q', 'P', 'Q', 'P', 'Q'].entries())
      responses.push(await beat(n1, 'n2', position + 1, { 'x-leader-boot': boot }));

    expect(responses.map(({ status }) => status)).toEqual(responses.map(() => 200));
    expect(logged.filter((line) => line.includes('TWO PROCESSES ARE MEMBER n2: boots Q and P'))).toHaveLength(1);
    // An operator cannot call the package's routes in a deployment that signs its calls.
    expect(logged.join('\n')).not.toContain('/leader/status');
    const { bootId } = (await (await fetch(`${n1.url}/leader/status`)).json()) as { bootId: string };
    expect(responses.at(-1)?.headers.get('x-leader-boot')).toBe(bootId);
  });
});

describe('a data directory', () => {
  it('that was copied from another member is rejected with an error that names its owner, and is not changed', async () => {
    const [n1, n2] = [
      { id: 'n1', url: await freeUrl(), priority: 1 },
      { id: 'n2', url: await freeUrl(), priority: 1 },
    ] as const;
    const app = await processOfN1([n1], join(folder, 'n1'), []);
    await listen(app, n1);
    await app.close();
    apps.length = 0;
    await cp(join(folder, 'n1'), join(folder, 'n2'), { recursive: true });
    const before = await readdir(join(folder, 'n2'));

    const started = (await processOf('n2', [n2], join(folder, 'n2'), [])).init();

    await expect(started).rejects.toThrow(FolderOfOtherMemberError);
    await expect(started).rejects.toThrow(/n2 belongs to member n1 of group counter, but this process is n2/);
    expect(await readdir(join(folder, 'n2'))).toEqual(before);
    for (const name of before) {
      const [copied, original] = await Promise.all(['n2', 'n1'].map((id) => readFile(join(folder, id, name))));
      expect([name, original?.equals(copied as Buffer)]).toEqual([name, true]);
    }
  });
});

describe('a member of one group that is called by members of a different group', () => {
  it('rejects their votes, heartbeats, election requests and leader hints, logs this once, and keeps working', async () => {
    const members = [
      { id: 'n1', url: await freeUrl(), priority: 1 },
      { id: 'n2', url: await freeUrl(), priority: 1 },
    ];
    const [n1, n2] = members as [MemberOptions, MemberOptions];
    await mkdir(join(folder, 'n1'));
    await writeFile(join(folder, 'n1', 'counter.identity'), '{"format":1,"member":"n1","groupId":"a"}');
    const logged: string[] = [];
    await listen(await processOfN1(members, join(folder, 'n1'), logged), n1);
    const term = async (): Promise<number> =>
      ((await (await fetch(`${n1.url}/leader/status`)).json()) as { term: number }).term;
    const post = (path: string, group: string, body: object): Promise<Response> =>
      fetch(`${n1.url}/leader/${path}`, {
        method: 'POST',
        headers: { 'content-type': 'application/json', 'x-leader-group': group },
        body: JSON.stringify(body),
      });
    const nomination = { observedTerm: 0, nominee: 'n2' };

    const rejected = await beat(n1, 'n2', 1, { 'x-leader-group': 'b http://elsewhere.invalid' });
    await beat(n1, 'n2', 2, { 'x-leader-group': 'b http://elsewhere.invalid' });

    expect([rejected.status, rejected.headers.get('x-leader-group')]).toEqual([403, `a ${n1.url}`]);
    expect(await term()).toBeLessThan(1000);
    expect(logged.filter((line) => line.includes('ANOTHER GROUP: n2 at http://elsewhere.invalid'))).toHaveLength(1);
    expect((await post('nominations', 'b', nomination)).status).toBe(409);
    expect((await post('hints', 'b', { term: 1000, leader: 'n2' })).status).toBe(409);
    expect((await post('nominations', 'a', nomination)).status).toBe(200);

    expect((await beat(n1, 'n2', 3, { 'x-leader-group': `a ${n2.url}` })).status).toBe(200);
    expect(await term()).toBe(1000);
  });
});
