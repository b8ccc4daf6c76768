import { readFile, readdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from '@jest/globals';
import { Controller, Get, type INestApplication, Injectable, Module, Post } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { FastifyAdapter, type NestFastifyApplication } from '@nestjs/platform-fastify';
import { Test } from '@nestjs/testing';
import { Registry } from 'prom-client';
import { until } from '@toystore/harness';
import { LeaderDirectory } from '../directory/leader-directory.js';
import { Election } from '../group/election/election.js';
import { LeaderOnly } from './decorators/leader-only.guard.js';
import { FitToLead } from './decorators/fit-to-lead.decorator.js';
import { OnDeposed, OnElected } from './decorators/leadership-hooks.decorator.js';
import { NotLeaderError } from '../primitives/errors/leader-errors.js';
import type { Fence } from './fencing/fence.decorator.js';
import { RequireFence } from './fencing/require-fence.guard.js';
import type { CallAuthenticator } from '../wire/signing/call-authenticator.js';
import type { MemberOptions } from '../primitives/member.js';
import { raft } from '../group/options/raft-engine.js';
import { LeaderHealthIndicator } from './monitoring/leader-health.js';
import { LeaderModule } from './leader.module.js';
import type { Membership } from '../group/membership/membership.js';
import { ReplicatedLog } from '../group/replicated-log/replicated-log.js';
import { ReplicatedStateMachine } from './decorators/replicated-state-machine.decorator.js';
import type { CommittedEntry, StateMachine } from '../group/replicated-log/state-machine.js';
import { LeaderTestingModule } from '../testing/leader-testing.module.js';
import { InjectElection, InjectReplicatedLog, electionToken, membershipToken, replicatedLogToken } from './tokens.js';
import { temporaryFolder } from '../../test/after-test.js';
import { loopbackMembers } from '../../test/loopback.js';
import { Total } from '../../test/state-machines/counters.js';

interface Add {
  readonly add: number;
}

@ReplicatedStateMachine('counter')
class Counter extends Total implements StateMachine<Add, number> {
  apply({ command }: CommittedEntry<Add>): number {
    return (this.total += command.add);
  }

  digest(): string {
    return String(this.total);
  }
}

@Injectable()
class HookCalls {
  readonly events: string[] = [];
  isFit = true;

  constructor(
    @InjectElection('counter') readonly election: Election,
    @InjectReplicatedLog() readonly log: ReplicatedLog<Add, number>,
  ) {}

  @OnElected('counter')
  elected(fence: Fence): void {
    this.events.push(`elected ${fence.group}`);
  }

  @FitToLead('counter')
  reachesItsDatabase(): boolean {
    return this.isFit;
  }

  @OnDeposed()
  async deposed(): Promise<void> {
    this.events.push(`deposed as ${this.election.state().role}`);
  }
}

@Controller()
class CounterController {
  @Get('led')
  @LeaderOnly('counter')
  led(): string {
    return 'by me';
  }

  @Post('fenced')
  @RequireFence('counter')
  fenced(): string {
    return 'done';
  }
}

interface Node {
  readonly id: string;
  readonly app: INestApplication;
  readonly election: Election;
  readonly log: ReplicatedLog<Add, number>;
  readonly counter: Counter;
  readonly hookCalls: HookCalls;
}

const apps = new Set<INestApplication>();

afterEach(async () => {
  await Promise.all([...apps].map((app) => app.close()));
  apps.clear();
});

const newFolder = () => temporaryFolder('leader-module-');

async function startNode(
  members: readonly MemberOptions[],
  id: string,
  folder: string,
  auth: CallAuthenticator | 'none' = 'none',
  joining?: MemberOptions,
): Promise<Node> {
  const member = joining ?? (members.find((candidate) => candidate.id === id) as MemberOptions);

  @Module({
    imports: [
      LeaderModule.forRootAsync({
        names: ['counter'],
        isGlobal: true,
        useFactory: () => ({
          metrics: new Registry(),
          onFatal: (error) => expect(error).toBeUndefined(),
          logger: { log: () => undefined, warn: () => undefined, error: () => undefined },
          // The timeouts are long, so that a machine that stalls for a second neither deposes a leader nor appears to
          // have a slow disk. Only explicit requests, transfers and broken connections trigger elections.
          groups: [
            {
              name: 'counter',
              nodeId: id,
              members,
              dataDir: join(folder, id),
              auth,
              electionTimeoutMs: [5000, 8000],
              limits: { slowFsyncMs: 0, transferTimeoutMs: 10_000 },
              engine: raft({ storageStallMs: 0 }),
              ...(joining && { joining }),
            },
          ],
        }),
      }),
    ],
    providers: [Counter, HookCalls],
    controllers: [CounterController],
  })
  class NodeModule {}

  const app = await NestFactory.create<NestFastifyApplication>(
    NodeModule,
    new FastifyAdapter({ forceCloseConnections: true }),
    { logger: false, rawBody: true },
  );
  apps.add(app);
  await app.listen(Number(new URL(member.url).port), '127.0.0.1');
  return {
    id,
    app,
    election: app.get(electionToken('counter')),
    log: app.get(replicatedLogToken('counter')),
    counter: app.get(Counter),
    hookCalls: app.get(HookCalls),
  };
}

/** Starts all members, and makes the last one start an election as soon as they are running. */
async function startNodes(members: readonly MemberOptions[], folder: string): Promise<Node[]> {
  const nodes = await Promise.all(members.map(({ id }) => startNode(members, id, folder)));
  await until('all to take part', () => nodes.every(({ election }) => election.state().role !== 'stopped'));
  nodes.at(-1)?.election.nominate();
  return nodes;
}

async function stopNode(node: Node): Promise<void> {
  apps.delete(node.app);
  await node.app.close();
}

const leaderAmong = (nodes: readonly Node[]): Promise<Node> =>
  until('a serving leader', () => nodes.find(({ election }) => election.state().serving && election.isLeader()));

/** Proposes a command to the current leader and retries until it is committed, as a client outside the group would. */
async function add(nodes: readonly Node[], amount: number, key: string): Promise<number> {
  for (;;) {
    const leader = await leaderAmong(nodes);
    try {
      return (await leader.log.propose({ add: amount }, { key })).result;
    } catch (error) {
      const { code } = error as { code?: string };
      if (code !== 'NOT_LEADER' && code !== 'INDETERMINATE' && code !== 'GROUP_STOPPED') throw error;
    }
  }
}

describe('three applications that form a Raft group', () => {
  it('move leadership from a leader that fails its @FitToLead check to a member that passes it', async () => {
    const members = await loopbackMembers(3);
    const nodes = await startNodes(members, await newFolder());
    const [first, second, third] = nodes as [Node, Node, Node];
    expect(await leaderAmong(nodes)).toBe(third);
    const fitness = async ({ id }: Node): Promise<unknown> => {
      const { url } = members.find((member) => member.id === id) as MemberOptions;
      return (await fetch(`${url}/leader/fitness`)).json();
    };
    second.hookCalls.isFit = false;
    third.hookCalls.isFit = false;
    expect([await fitness(first), await fitness(second)]).toEqual([
      { group: 'counter', id: 'n1', fit: true, why: null },
      { group: 'counter', id: 'n2', fit: false, why: 'HookCalls.reachesItsDatabase returned false' },
    ]);

    await until('the one that is fit to lead', () => first.election.state().serving);

    expect(third.hookCalls.events).toEqual(['elected counter', 'deposed as leader']);
    expect(await add(nodes, 5, 'a')).toBe(5);
  });

  it('elect a leader, commit, continue after one application stops, and let it catch up when it returns', async () => {
    const members = await loopbackMembers(3);
    const folder = await newFolder();
    const nodes = await startNodes(members, folder);

    const first = await leaderAmong(nodes);
    expect(await add(nodes, 1, 'a')).toBe(1);
    await stopNode(first);
    const left = nodes.filter((node) => node !== first);
    expect(await add(left, 10, 'b')).toBe(11);
    expect(await add(left, 10, 'b')).toBe(11);
    const restarted = await startNode(members, first.id, folder);
    expect(await add([...left, restarted], 100, 'c')).toBe(111);

    await until('all to have applied everything', () =>
      [...left, restarted].every(({ counter }) => counter.total === 111),
    );
    expect(first.hookCalls.events).toEqual(['elected counter', 'deposed as leader']);
  }, 60_000);

  it('keep their state when all are closed and started again', async () => {
    const members = await loopbackMembers(3);
    const folder = await newFolder();
    let nodes = await startNodes(members, folder);
    for (let count = 1; count <= 20; count++) await add(nodes, 1, `k${count}`);

    for (const node of nodes) await stopNode(node);
    nodes = await startNodes(members, folder);

    expect(await add(nodes, 1, 'k20')).toBe(20);
    expect(await add(nodes, 1, 'k21')).toBe(21);
  }, 60_000);

  it('report their status over HTTP, and transfer leadership on request', async () => {
    const members = await loopbackMembers(3);
    const folder = await newFolder();
    const nodes = await startNodes(members, folder);
    const leader = await leaderAmong(nodes);
    await add(nodes, 5, 'a');
    const urlOf = (id: string): string => members.find((member) => member.id === id)?.url ?? '';
    const post = (id: string, path: string, body: unknown): Promise<Response> =>
      fetch(urlOf(id) + path, {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify(body),
      });
    const follower = nodes.find((node) => node !== leader) as Node;
    await until('the follower to know the leader', () => follower.election.state().leader === leader.id);

    const status = (await (await fetch(`${urlOf(leader.id)}/leader/status`)).json()) as object;
    const misdirected = await fetch(`${urlOf(follower.id)}/led`);
    const nomination = await post(follower.id, '/leader/nominations', { observedTerm: 0, nominee: follower.id });
    const hint = await post(follower.id, '/leader/hints', { term: leader.election.state().term, leader: leader.id });
    const transfer = await post(leader.id, '/leader/transfers', { to: follower.id });

    expect(status).toMatchObject({
      group: 'counter',
      id: leader.id,
      role: 'leader',
      leader: { id: leader.id, url: urlOf(leader.id) },
      digest: '5',
      inOffice: true,
    });
    expect([misdirected.status, await misdirected.json()]).toMatchObject([
      421,
      { leader: leader.id, leaderUrl: urlOf(leader.id) },
    ]);
    expect(await nomination.json()).toMatchObject({
      id: follower.id,
      accepted: false,
      why: expect.stringContaining('the observation is from term 0'),
    });
    expect(await hint.json()).toMatchObject({ accepted: true, leader: { id: leader.id } });
    expect([transfer.status, await transfer.json()]).toMatchObject([200, { accepted: true, role: 'follower' }]);
    const next = await leaderAmong(nodes);
    expect(next.id).toBe(follower.id);
    expect(await (await fetch(`${urlOf(next.id)}/led`)).text()).toBe('by me');
    await expect(leader.log.propose({ add: 1 })).rejects.toThrow(NotLeaderError);
  }, 60_000);
});

describe('members that join, leave and lose their disks, over HTTP', () => {
  const post = (url: string, path: string, body: unknown): Promise<Response> =>
    fetch(url + path, { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) });
  const urlOf = (members: readonly MemberOptions[], node: Node): string =>
    members.find(({ id }) => id === node.id)?.url ?? '';
  const kindOf = (nodes: readonly Node[], id: string): string | undefined => {
    const leader = nodes.find(({ election }) => election.state().serving);
    return leader?.app
      .get<Membership>(membershipToken('counter'))
      .members()
      .find((member) => member.id === id)?.kind;
  };

  it('a new replica joins a running group and becomes its leader, and an old replica leaves', async () => {
    const all = await loopbackMembers(4);
    const members = all.slice(0, 3);
    const fourth = all[3] as MemberOptions;
    const folder = await newFolder();
    const nodes = await startNodes(members, folder);
    await add(nodes, 5, 'a');
    const joined = await startNode(members, 'n4', folder, 'none', fourth);
    const leader = await leaderAmong(nodes);

    const misdirected = await post(urlOf(members, nodes.find((node) => node !== leader) as Node), '/leader/members', {
      change: 'remove',
      id: 'n4',
    });
    const added = await post(urlOf(members, leader), '/leader/members', {
      change: 'addLearner',
      id: 'n4',
      url: fourth.url,
      priority: fourth.priority,
    });
    expect([misdirected.status, added.status]).toEqual([421, 200]);
    await until('the newcomer to catch up', () => joined.counter.total === 5);
    let promoted = await post(urlOf(members, leader), '/leader/members', { change: 'promote', id: 'n4' });
    while (promoted.status === 409)
      promoted = await post(urlOf(members, leader), '/leader/members', { change: 'promote', id: 'n4' });
    expect(await promoted.json()).toMatchObject({
      members: [{ id: 'n1' }, { id: 'n2' }, { id: 'n3' }, { id: 'n4', url: fourth.url, kind: 'voter' }],
    });

    await leader.election.transferLeadership('n4');
    expect(await add([...nodes, joined], 10, 'b')).toBe(15);
    const removed = await post(fourth.url, '/leader/members', { change: 'remove', id: 'n1' });
    expect(removed.status).toBe(200);
    await stopNode(nodes[0] as Node);
    expect(await add([...nodes.slice(1), joined], 100, 'c')).toBe(115);
    await until('all to follow n4', () =>
      nodes
        .slice(1)
        .every(({ election, counter }) => election.state().leaderUrl === fourth.url && counter.total === 115),
    );
    const listed = await fetch(`${fourth.url}/leader/members`);
    expect(((await listed.json()) as { members: { id: string }[] }).members.map(({ id }) => id)).toEqual([
      'n2',
      'n3',
      'n4',
    ]);
  }, 60_000);

  it.each([
    ['lost its whole folder', (data: string) => rm(data, { recursive: true }), 0],
    ['has a flipped bit in the middle of its log', flipBit, 1],
  ])(
    'a replica that %s fetches everything again, and counts towards the quorum again',
    async (_, harm, setAside) => {
      const members = await loopbackMembers(3);
      const folder = await newFolder();
      const nodes = await startNodes(members, folder);
      for (let count = 1; count <= 10; count++) await add(nodes, 1, `k${count}`);
      const victim = nodes.find((node) => !node.election.isLeader()) as Node;
      await stopNode(victim);
      await harm(join(folder, victim.id));
      const rest = nodes.filter((node) => node !== victim);

      const back = await startNode(members, victim.id, folder);
      await until('it to have everything', () => back.counter.total === 10);
      await until(
        'it to be a voter again',
        () => kindOf(rest, victim.id) === 'voter' && back.election.state().role === 'follower',
      );

      const other = rest.find((node) => !node.election.isLeader()) as Node;
      await stopNode(other);
      expect(await add([...rest.filter((node) => node !== other), back], 1, 'k11')).toBe(11);
      expect(
        (await readdir(join(folder, victim.id))).filter((name) => name.startsWith('damaged-counter-')),
      ).toHaveLength(setAside);
    },
    60_000,
  );

  it('a single-member group does not start with a corrupted log, and the error explains what to do', async () => {
    const members = await loopbackMembers(1);
    const folder = await newFolder();
    const node = await startNode(members, 'n1', folder);
    for (let count = 1; count <= 3; count++) await add([node], 1, `k${count}`);
    await stopNode(node);
    await flipBit(join(folder, 'n1'));

    await expect(startNode(members, 'n1', folder)).rejects.toThrow(
      /is damaged at offset \d+: .*no other member.*backup/,
    );
  });
});

async function flipBit(data: string): Promise<void> {
  const path = join(data, 'counter.00000001.wal');
  const bytes = await readFile(path);
  const at = bytes.indexOf('k2');
  bytes[at] = (bytes[at] as number) ^ 1;
  await writeFile(path, bytes);
}

describe('LeaderDirectory (a client that finds the leader of a Raft group) over HTTP', () => {
  it('asks a member to start the first election, and sends calls to the next leader when the first leader stops', async () => {
    const members = await loopbackMembers(3);
    const folder = await newFolder();
    const nodes = await Promise.all(members.map(({ id }) => startNode(members, id, folder)));
    const directory = new LeaderDirectory({ group: 'counter', members, auth: 'none' });
    directory.start();
    const addThrough = (amount: number, key: string): Promise<number> =>
      directory.call(
        async (leader) => {
          const node = nodes.find(({ id }) => id === leader.id) as Node;
          return (await node.log.propose({ add: amount }, { key })).result;
        },
        { retryIndeterminate: true, deadline: performance.now() + 30_000 },
      );

    expect(await addThrough(1, 'a')).toBe(1);
    const first = directory.current()?.id;
    const [total] = await Promise.all([addThrough(10, 'b'), stopNode(nodes.find(({ id }) => id === first) as Node)]);
    expect(total).toBe(11);
    expect(await addThrough(100, 'c')).toBe(111);

    expect(directory.current()?.id).not.toBe(first);
    await directory.close();
  }, 60_000);
});

describe('the routes of LeaderModule', () => {
  const rejecting: CallAuthenticator = {
    sign: () => ({ 'x-secret': 'open' }),
    verify: ({ headers }) => {
      if (headers['x-secret'] !== 'open') throw new Error('no');
    },
  };

  async function startOne(
    auth: CallAuthenticator | 'none' = 'none',
  ): Promise<{ readonly url: string; readonly node: Node }> {
    const members = await loopbackMembers(1);
    const node = await startNode(members, 'n1', await newFolder(), auth);
    await leaderAmong([node]);
    return { url: (members[0] as MemberOptions).url, node };
  }

  it('reject calls that the authenticator does not accept', async () => {
    const { url } = await startOne(rejecting);

    const unsigned = await Promise.all(
      ['GET /leader/status', 'GET /leader/members', 'POST /leader/members', 'POST /raft/counter/messages'].map(
        (route) => fetch(url + route.split(' ')[1], { method: route.split(' ')[0] as string }),
      ),
    );
    const signed = await fetch(`${url}/leader/status`, { headers: { 'x-secret': 'open' } });

    expect(unsigned.map(({ status }) => status)).toEqual([401, 401, 401, 401]);
    expect(unsigned.map(({ headers }) => headers.get('www-authenticate'))).toEqual(
      Array.from({ length: 4 }, () => 'Quorumkit realm="leader"'),
    );
    expect(signed.status).toBe(200);
  });

  const bodies: [string, string, unknown, RegExp][] = [
    [
      'an election request without a term',
      '/leader/nominations',
      { nominee: 'n1' },
      /observedTerm: must be a non-negative integer/,
    ],
    [
      'an election request for a non-member',
      '/leader/nominations',
      { observedTerm: 1, nominee: 'n9' },
      /nominee: not a member/,
    ],
    ['an unknown property', '/leader/hints', { term: 1, leader: 'n1', extra: true }, /extra: unknown property/],
    ['a fractional term', '/leader/hints', { term: 1.5, leader: 'n1' }, /term: must be a non-negative integer/],
    [
      'an invalid membership change',
      '/leader/members',
      { change: 'abolish', id: 'n1' },
      /change: must be one of addLearner/,
    ],
    [
      'a new member without an address',
      '/leader/members',
      { change: 'addLearner', id: 'n2' },
      /url and priority: required for a new member/,
    ],
    ['an array', '/leader/transfers', [], /must be a JSON object/],
  ];
  it.each(bodies)(
    'respond with 400 and the reason to an invalid request body, such as %s',
    async (_, path, body, why) => {
      const { url } = await startOne();

      const response = await fetch(url + path, {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify(body),
      });

      expect([response.status, await response.json()]).toMatchObject([
        400,
        { status: 400, detail: expect.stringMatching(why) },
      ]);
    },
  );

  it('respond to peer messages for unknown groups with 404, and to malformed ones with 400', async () => {
    const { url } = await startOne();
    const post = (path: string, body: Buffer): Promise<Response> =>
      fetch(url + path, {
        method: 'POST',
        headers: { 'content-type': 'application/octet-stream' },
        body: new Uint8Array(body),
      });

    const statuses = await Promise.all([
      post('/raft/other/messages', Buffer.from('x')),
      post('/raft/counter/messages', Buffer.from('x')),
      post('/raft/counter/messages', Buffer.alloc(0)),
    ]);

    expect(statuses.map(({ status }) => status)).toEqual([404, 400, 400]);
  });

  it('with @RequireFence accept the current term, and reject a lower term with 412 and a missing token with 400', async () => {
    const { url } = await startOne();
    const call = async (fence?: string): Promise<number> =>
      (await fetch(`${url}/fenced`, { method: 'POST', headers: fence === undefined ? {} : { 'x-fence': fence } }))
        .status;

    expect(await call('counter;3')).toBe(201);
    expect(await call('counter;3')).toBe(201);
    expect(await call('counter;2')).toBe(412);
    expect(await call('other;9')).toBe(400);
    expect(await call()).toBe(400);
  });

  it('with @RequireFence still reject the fencing token of an older leader after a restart', async () => {
    const members = await loopbackMembers(1);
    const folder = await newFolder();
    const url = (members[0] as MemberOptions).url;
    const call = async (fence: string): Promise<number> =>
      (await fetch(`${url}/fenced`, { method: 'POST', headers: { 'x-fence': fence } })).status;
    const first = await startNode(members, 'n1', folder);
    expect(await call('counter;7')).toBe(201);
    await stopNode(first);

    await startNode(members, 'n1', folder);

    expect([await call('counter;6'), await call('counter;7'), await call('counter;8')]).toEqual([412, 201, 201]);
  });

  it('report the member as alive and ready when there is a leader', async () => {
    const { node } = await startOne();

    const [health] = node.app.get(LeaderHealthIndicator).check();

    expect(health).toMatchObject({
      group: 'counter',
      alive: true,
      ready: true,
      hasQuorum: true,
      leader: 'n1',
      lagEntries: 0,
    });
  });
});

describe('LeaderTestingModule', () => {
  it('makes an application the leader immediately, even if it does not listen on a port', async () => {
    const module = await Test.createTestingModule({
      imports: [LeaderTestingModule.forGroups({ groups: ['counter'] })],
      providers: [Counter, HookCalls],
    }).compile();
    const app = module.createNestApplication(new FastifyAdapter(), { logger: false });
    apps.add(app);
    await app.init();
    const { log, events, election } = app.get(HookCalls);
    await until('leadership', () => election.state().serving);

    const { result } = await log.propose({ add: 4 });

    expect(result).toBe(4);
    expect(events).toEqual(['elected counter']);
  });

  it('keeps two groups in one application isolated from each other', async () => {
    @ReplicatedStateMachine('other')
    class Other extends Counter {}
    const module = await Test.createTestingModule({
      imports: [LeaderTestingModule.forGroups({ groups: ['counter', 'other'] })],
      providers: [Counter, Other],
    }).compile();
    const app = module.createNestApplication(new FastifyAdapter(), { logger: false });
    apps.add(app);
    await app.init();
    const logs = ['counter', 'other'].map((name) => app.get<ReplicatedLog<Add, number>>(replicatedLogToken(name)));
    await until('both serving', () =>
      ['counter', 'other'].every((name) => app.get<Election>(electionToken(name)).state().serving),
    );

    const results = await Promise.all(logs.map((log, position) => log.propose({ add: position + 1 })));

    expect(results.map(({ result }) => result)).toEqual([1, 2]);
    expect([app.get(Counter).total, app.get(Other).total]).toEqual([1, 2]);
  });

  it('rejects decorators without a group name if there are several groups', async () => {
    const module = await Test.createTestingModule({
      imports: [LeaderTestingModule.forGroups({ groups: ['counter', 'other'] })],
      providers: [Counter, { provide: HookCalls, useValue: Object.create(HookCalls.prototype) as HookCalls }],
    }).compile();
    const app = module.createNestApplication(new FastifyAdapter(), { logger: false });

    await expect(app.init()).rejects.toThrow(
      '@OnDeposed on HookCalls.deposed does not specify a group, but 2 are configured: counter, other',
    );
  });

  it.each([{}, { groups: [{ name: 'main' }] }])('rejects the removed option takeOffice next to %j', async (others) => {
    const useFactory = () => ({ ...others, metrics: false as const, takeOffice: 'bootstrap' });
    const builder = Test.createTestingModule({ imports: [LeaderModule.forRootAsync({ useFactory })] });

    await expect(builder.compile()).rejects.toThrow('rename takeOffice to serveFrom');
  });

  it('reports the missing provider when there is no state machine', async () => {
    const module = await Test.createTestingModule({
      imports: [LeaderTestingModule.forGroups({ groups: ['counter'] })],
      providers: [HookCalls],
    }).compile();
    const app = module.createNestApplication(new FastifyAdapter(), { logger: false });

    await expect(app.init()).rejects.toThrow(
      "group counter needs exactly one provider decorated with @ReplicatedStateMachine('counter'), found 0",
    );
  });
});
