import { get } from 'node:http';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { Controller, Get, Module } from '@nestjs/common';
import { PATH_METADATA } from '@nestjs/common/constants.js';
import { LazyModuleLoader, MetadataScanner, NestFactory } from '@nestjs/core';
import { ExpressAdapter } from '@nestjs/platform-express';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import { hasEtcd, hasPostgres, startEtcd, startPostgres, type TestServer, until } from '@toystore/harness';
import { afterTest, temporaryFolder } from '../../../test/after-test.js';
import { lengthenCallTimeouts } from '../../../test/http/long-call-timeouts.js';
import {
  type ApplicationParts,
  Reminders,
  type ServerApplication,
  createApplication,
  startApplication,
} from '../../../test/http/server-application.js';
import { freeUrl } from '../../../test/loopback.js';
import { etcd } from '../../engines/etcd/index.js';
import { postgres } from '../../engines/postgres/index.js';
import { IdentityFile } from '../../group/identity/identity-file.js';
import type { GroupSettings } from '../../group/options/group-settings.js';
import { LeaderJobs } from '../../jobs/nest/leader-jobs.js';
import { LeaderJobsModule } from '../../jobs/page/leader-jobs.module.js';
import { nodeFileOps } from '../../log-store/node-file-ops.js';
import { freePort } from '../../testing/free-port.js';
import { callerHeader, newNonce, nonceHeader, streamProtocol } from '../../wire/stream/handshake.js';
import { LeaderOnly } from '../decorators/leader-only.guard.js';
import { OnElected } from '../decorators/leadership-hooks.decorator.js';
import { ReplicatedStateMachine } from '../decorators/replicated-state-machine.decorator.js';
import { LeaderGroups } from '../hosting/leader-groups.js';
import { LeaderModule } from '../leader.module.js';
import { ForwardToLeader } from './forward-to-leader.decorator.js';
import { LeaderController } from './leader.controller.js';
import { isColocated } from './process-socket.js';

class Hook {
  @OnElected()
  elected(): void {}
}

@ReplicatedStateMachine()
class State {
  apply(): void {}
  snapshot(): null {
    return null;
  }
  restore(): void {}
}

@Controller('work')
class ForwardedController {
  @Get()
  @ForwardToLeader()
  work(): void {}
}

@Controller('work')
@LeaderOnly()
class GuardedController {}

const service = { purpose: 'tests', host: 'a', secret: Buffer.alloc(32), serve: () => undefined };

class Admit {
  canActivate(): boolean {
    return true;
  }
}

/** A valid call of each route that reads the log or changes something. A call with a body is a POST. */
const calls: readonly (readonly [route: string, body?: object])[] = [
  ['log'],
  ['snapshot-part'],
  ['members'],
  ['members', { change: 'remove', id: 'a' }],
  ['nominations', { observedTerm: 1, nominee: 'a' }],
  ['hints', { term: 1, leader: 'a' }],
  ['transfers', {}],
  ['read-index', { to: 'a' }],
  ['proposals', { to: 'a', command: 1, timeoutMs: 1000 }],
  ['job-requests', { kind: 'pause', job: 'remind', timeoutMs: 1000 }],
  ['reports', { report: {} }],
  ['service-calls', {}],
  ['measurements', {}],
];

function call(url: string, route: string, body?: object): Promise<Response> {
  const post = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) };
  return fetch(`${url}/leader/${route}`, body && post);
}

function opensStream(url: string): Promise<boolean> {
  const headers = { connection: 'upgrade', upgrade: streamProtocol, [callerHeader]: 'b', [nonceHeader]: newNonce() };
  return new Promise((resolve, reject) =>
    get(url, { headers, agent: false }, (response) => (response.resume(), resolve(false)))
      .on('upgrade', (_, socket) => (socket.destroy(), resolve(true)))
      .on('error', reject),
  );
}

async function expectClosed(url: string): Promise<void> {
  for (const [route, body] of calls) {
    const response = await call(url, route, body);
    expect([route, response.status, await response.text()]).toEqual([route, 403, expect.stringMatching(/SECRET/)]);
  }
  const message = { method: 'POST', headers: { 'content-type': 'application/octet-stream' }, body: 'message' };
  expect([403, 404, 415]).toContain((await fetch(`${url}/raft/${group.name}/messages`, message)).status);
  expect((await call(url, 'status')).status).toBe(200);
}

/** An application listens before its groups have connected to the server, and cannot serve their logs until then. */
async function elected(application: ServerApplication, name = group.name): Promise<ServerApplication> {
  await until('a leader', () => application.app.get(LeaderGroups).find(name)?.election.isLeader() === true);
  return application;
}

let group: GroupSettings;
let count = 0;

it('the calls of this file cover every route but status and fitness', () => {
  const prototype = LeaderController.prototype as unknown as Record<string, object>;

  const routes = new MetadataScanner()
    .getAllMethodNames(prototype)
    .map((name) => Reflect.getMetadata(PATH_METADATA, prototype[name] as object) as string);

  expect(routes.sort()).toEqual([...calls.map(([route]) => route), 'status', 'fitness'].sort());
});

(hasPostgres ? describe : describe.skip)('a group on PostgreSQL without a secret [needs a POSIX shell]', () => {
  let server: TestServer;
  beforeAll(async () => void (server = await startPostgres()));
  afterAll(() => server.dispose());
  // A call that times out logs a warning.
  const callMs = 30_000;
  beforeEach(() => void (group = { name: `group${count++}`, engine: postgres(server.url, { callMs }) }));

  it.each([
    ['runs jobs', {}, { providers: [Reminders] }],
    ['runs jobs on Fastify', {}, { providers: [Reminders], adapter: new FastifyAdapter() }],
    ['also has an @OnElected method', {}, { providers: [Reminders, Hook] }],
    ['has no jobs', {}, {}],
    ['has no jobs and never leads', { lead: false }, {}],
    ['is an observer', { observer: true, limits: { deadlineMs: 50 } }, {}],
  ])('serves only its status and fitness, without a warning, in a process that %s', async (_, options, parts) => {
    const application = await startApplication({ ...group, ...options }, parts);

    await expectClosed(application.url);
    expect((await call(application.url, 'fitness')).status).toBe(200);
    expect(await isColocated(application.group.bootId)).toBe(false);
    expect(application.warnings).toEqual([]);
  });

  it('stays closed when a lazily loaded module adds jobs and hooks', async () => {
    @Module({ providers: [Reminders, Hook] })
    class LaterModule {}
    const { app, url } = await startApplication(group);

    await app.get(LazyModuleLoader).load(() => LaterModule);

    await expectClosed(url);
  });

  it('is closed while the application is still starting', async () => {
    class EarlyCaller {
      async onModuleInit(): Promise<void> {
        await new Promise((resolve) => app.getHttpAdapter().listen(new URL(url).port, '127.0.0.1', () => resolve(0)));
        await expectClosed(url);
      }
    }
    const { app, url } = await createApplication([group], { providers: [Reminders, EarlyCaller] });

    await app.init();

    expect.hasAssertions();
  });

  it('is closed on the listener of an application without HTTP', async () => {
    const port = await freePort();
    const url = `http://127.0.0.1:${port}`;
    const leader = LeaderModule.forRoot({ ...group, members: [{ id: 'a', url }], listen: { port }, metrics: false });
    // With a hook, the startup waits for the server however slow it is, and so the listener is open afterwards.
    const module = { module: class {}, imports: [leader], providers: [Reminders, Hook] };
    const worker = await NestFactory.createApplicationContext(module, { logger: false });
    afterTest(() => worker.close());

    await expectClosed(url);
  });

  it('stays closed alongside an open group, also for a call that names both', async () => {
    const application = await createApplication([group, { ...group, name: 'open', auth: 'none' }]);
    const { url } = await elected(await application.listen(), 'open');

    await expectClosed(url);
    expect((await call(url, 'log?group=open')).status).toBe(200);
    expect((await call(url, 'transfers?group=open', {})).status).toBe(403);
    expect((await call(url, 'service-calls', { group: 'open' })).status).toBe(403);
  });

  it("takes requests from a follower's guarded jobs page and from a script, and runs them after a failover", async () => {
    lengthenCallTimeouts();
    const parts = { providers: [Reminders], imports: [LeaderJobsModule.forRoot({ guards: [Admit] })] };
    const leader = await startApplication(group, parts);
    await until('a leader', () => leader.group.election.isLeader());
    const follower = await startApplication(group, parts);
    // A script is an observer only if the application at its URL follows the leader.
    await until('the follower knows it', () => follower.group.election.state().leader !== undefined);
    const members = [{ id: 'script', url: follower.url }];
    const imports = [LeaderModule.forRoot({ ...group, members, metrics: false })];
    const script = await NestFactory.createApplicationContext({ module: class {}, imports }, { logger: false });
    afterTest(() => script.close());

    const paused = await fetch(`${follower.url}/jobs/pause?name=remind&hold=true`, { method: 'POST' });
    await script.get(LeaderJobs).schedule('remind', { id: 'one', at: new Date() });
    await leader.app.close();
    await script.get(LeaderJobs).resume('remind');

    expect([paused.ok, script.get(LeaderGroups).find()?.isObserver]).toEqual([true, true]);
    await until('the run', async () => (await follower.jobs.history('remind', { id: 'one' }))[0]?.outcome === 'done');
  });

  it("serves all calls without a warning if auth is 'none'", async () => {
    const { url, warnings } = await elected(
      await startApplication({ ...group, auth: 'none' }, { providers: [Reminders] }),
    );

    expect([(await call(url, 'log')).status, warnings]).toEqual([200, []]);
  });

  const withCalls: [string, ApplicationParts, string][] = [
    ['a state machine', { providers: [State] }, 'its state machine'],
    ['a forwarded route', { controllers: [ForwardedController] }, '@ForwardToLeader'],
    ['a leader-only route', { controllers: [GuardedController] }, '@LeaderOnly'],
  ];

  it.each(withCalls)('does not start if it has %s, and names the secret', async (_, parts, feature) => {
    const application = await createApplication([group], parts);

    await expect(application.listen()).rejects.toThrow(new RegExp(`${feature}.*LEADER_SECRET`));
    expect(application.group.replica).toBeUndefined();
  });

  it('does not start if another package has added a service', async () => {
    const application = await createApplication([group]);
    application.app.get(LeaderGroups).memberStreams.add(application.group, '/service', service);

    await expect(application.listen()).rejects.toThrow(/acrossInstances.*LEADER_SECRET/);
  });

  it.each(withCalls)("starts with %s if auth is 'none', and logs no warning", async (_, parts) => {
    // Commits that take a third of the lease log a warning, and such a group's default lease is 1 s.
    const engine = postgres(server.url, { callMs, leaseMs: 20_000 });
    const { url, warnings } = await elected(await startApplication({ ...group, engine, auth: 'none' }, parts));

    expect([(await call(url, 'log')).status, warnings]).toEqual([200, []]);
  });

  it('requires the secret from LEADER_SECRET if auth is undefined', async () => {
    const secret = 'the-secret-of-this-test';
    process.env['LEADER_SECRET'] = secret;
    afterTest(() => void delete process.env['LEADER_SECRET']);

    const { url } = await elected(await startApplication({ ...group, auth: undefined }, { providers: [State] }));

    expect((await call(url, 'log')).status).toBe(401);
    expect((await fetch(`${url}/leader/log`, { headers: { 'x-leader-secret': secret } })).status).toBe(200);
  });
});

describe('a group on embedded Raft without a secret', () => {
  let dataDir: string;
  const memberAt = async (id: string) => ({ id, url: await freeUrl(), priority: 1 });
  beforeEach(async () => {
    dataDir = await temporaryFolder('without-secret-');
    group = { name: 'main', dataDir };
  });

  it('does not start with several members', async () => {
    const members = await Promise.all(['a', 'b', 'c'].map(memberAt));

    await expect(startApplication({ ...group, nodeId: 'a', members })).rejects.toThrow('LEADER_SECRET');
  });

  it('does not start as a member that joins', async () => {
    const settings = { nodeId: 'b', members: [await memberAt('a')], joining: await memberAt('b') };

    await expect(startApplication({ ...group, ...settings })).rejects.toThrow('LEADER_SECRET');
  });

  it('does not start if only its log lists a second member, and starts again with auth', async () => {
    const settings = { ...group, members: [await memberAt('a')] };
    const first = await elected(await startApplication({ ...settings, auth: 'none' }));
    await until('its first entry', () => first.group.election.state().serving);
    await first.group.membership.addLearner(await memberAt('b'));
    await first.app.close();

    await expect(startApplication(settings)).rejects.toThrow(/its log lists several members.*LEADER_SECRET/);
    await elected(await startApplication({ ...settings, auth: 'none' }));
  });

  it.each([
    ['Express', () => new ExpressAdapter()],
    ['Fastify', () => new FastifyAdapter()],
  ])('closes the routes and streams of a sole member on %s, which still does its work', async (_, adapter) => {
    const parts = { providers: [Reminders, State], controllers: [ForwardedController], adapter: adapter() };
    const application = await createApplication([group], parts);
    application.app.get(LeaderGroups).memberStreams.add(application.group, '/service', service);
    const { url, jobs, warnings } = await elected(await application.listen());

    await jobs.schedule('remind', { id: 'one', at: new Date() });
    await application.group.log.propose(1);

    await expectClosed(url);
    expect([await opensStream(`${url}/raft/main/stream`), await opensStream(`${url}/service`)]).toEqual([false, false]);
    expect([(await fetch(`${url}/work`)).status, warnings]).toEqual([200, []]);
    await until('the run', async () => (await jobs.history('remind', { id: 'one' }))[0]?.outcome === 'done');
  });

  it("keeps the routes and streams of a sole member open if auth is 'none'", async () => {
    const { url } = await elected(await startApplication({ ...group, auth: 'none' }));

    expect([(await call(url, 'log')).status, await opensStream(`${url}/raft/main/stream`)]).toEqual([200, true]);
  });

  it('rejects a second member, which could not call the first', async () => {
    const { membership } = (await elected(await startApplication(group))).group;

    await expect(membership.addLearner(await memberAt('b'))).rejects.toThrow('LEADER_SECRET');
    expect(membership.members()).toHaveLength(1);
  });

  it('names the secret to a script that starts alongside the sole member', async () => {
    const { members, nodeId } = (await startApplication(group)).group.config;
    const identity = new IdentityFile(nodeFileOps, dataDir, group.name);
    await until('the member has marked its folder', async () => (await identity.read(nodeId)) !== undefined);
    const imports = [LeaderModule.forRoot({ dataDir, members, metrics: false })];

    const script = NestFactory.createApplicationContext(
      { module: class {}, imports },
      { logger: false, abortOnError: false },
    );

    await expect(script.then((context) => context.close())).rejects.toThrow(/observer.*LEADER_SECRET/);
  });
});

(hasEtcd ? it : it.skip)(
  'a group on etcd that runs jobs and has no secret is closed [needs a POSIX shell]',
  async () => {
    const server = await startEtcd();
    afterTest(() => server.dispose());
    group = { name: 'main', engine: etcd(server.url) };

    const { url } = await startApplication(group, { providers: [Reminders] });

    await expectClosed(url);
  },
);
