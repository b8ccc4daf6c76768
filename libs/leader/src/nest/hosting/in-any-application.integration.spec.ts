import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it } from '@jest/globals';
import {
  Body,
  Controller,
  Get,
  type INestApplication,
  Module,
  type Type,
  Post,
  VersioningType,
  type VersioningOptions,
} from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { type ClientProxy, ClientsModule, MessagePattern, Transport } from '@nestjs/microservices';
import { ExpressAdapter } from '@nestjs/platform-express';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import { HealthCheck, HealthCheckService, TerminusModule } from '@nestjs/terminus';
import { firstValueFrom } from 'rxjs';
import { until } from '@toystore/harness';
import type { Election } from '../../group/election/election.js';
import { raft } from '../../group/options/raft-engine.js';
import { LeaderOnly } from '../decorators/leader-only.guard.js';
import type { MemberOptions } from '../../primitives/member.js';
import { LeaderHealthIndicator } from '../monitoring/leader-health.js';
import { ForwardToLeader } from '../http/forward-to-leader.decorator.js';
import { LeaderModule } from '../leader.module.js';
import { ReplicatedLog } from '../../group/replicated-log/replicated-log.js';
import { ReplicatedStateMachine } from '../decorators/replicated-state-machine.decorator.js';
import type { CommittedEntry } from '../../group/replicated-log/state-machine.js';
import { InjectReplicatedLog, electionToken } from '../tokens.js';
import { freePort } from '../../testing/free-port.js';
import { afterTest, temporaryFolder } from '../../../test/after-test.js';
import { loopbackMembers } from '../../../test/loopback.js';
import { Total } from '../../../test/state-machines/counters.js';

@ReplicatedStateMachine('counter')
class Counter extends Total {
  apply({ command }: CommittedEntry<{ add: number }>): number {
    return (this.total += command.add);
  }
}

@Controller('counter')
class CounterController {
  constructor(@InjectReplicatedLog('counter') private readonly log: ReplicatedLog<{ add: number }, number>) {}

  @Post('here')
  here(@Body() { add }: { add: number }): Promise<unknown> {
    return this.log.propose({ add });
  }

  @Post('anywhere')
  @ForwardToLeader('counter')
  anywhere(@Body() { add }: { add: number }): Promise<unknown> {
    return this.log.propose({ add: Number(add) });
  }

  @LeaderOnly('counter')
  @MessagePattern('total')
  total(): string {
    return 'mine to tell';
  }
}

@Controller('health')
class HealthController {
  constructor(
    private readonly health: HealthCheckService,
    private readonly leader: LeaderHealthIndicator,
  ) {}

  @Get()
  @HealthCheck()
  check(): Promise<unknown> {
    return this.health.check([() => this.leader.livenessCheck(), () => this.leader.readinessCheck('group')]);
  }
}

const apps: INestApplication[] = [];
let folder: string;

interface Place {
  readonly prefix?: string;
  readonly versioning?: VersioningOptions;
  /** The path that is appended to the members' URLs. */
  readonly path?: string;
  readonly errors?: string[];
  /** Receives the content types that a Fastify hook of the application sees. */
  readonly types?: unknown[];
}

/** With these options, only the test changes the leader, even if the machine stalls for seconds. */
const stable = {
  electionTimeoutMs: [60_000, 90_000],
  limits: { slowFsyncMs: 0 },
  engine: raft({ priorityTakeoverStableMs: 0, storageStallMs: 0 }),
} as const;

/** Starts the members: the first one on Express, and the others on Fastify. */
async function start(
  members: readonly MemberOptions[],
  { id, url }: MemberOptions,
  place: Place,
): Promise<INestApplication> {
  @Module({
    imports: [
      TerminusModule.forRoot({ logger: false }),
      LeaderModule.forRoot({
        metrics: false,
        logger: {
          log: () => undefined,
          warn: () => undefined,
          error: (text: string) => place.errors?.push(text),
        },
        groups: [{ name: 'counter', nodeId: id, members, dataDir: join(folder, id), auth: 'none', ...stable }],
      }),
    ],
    controllers: [CounterController, HealthController],
    providers: [Counter],
  })
  class AppModule {}
  const adapter = id === 'n1' ? new ExpressAdapter() : new FastifyAdapter({ forceCloseConnections: true });
  if (adapter instanceof FastifyAdapter)
    adapter.getInstance().addHook('onRequest', (request, _reply, done) => {
      place.types?.push(request.headers['content-type'], request.mediaType);
      done();
    });
  const app = await NestFactory.create(AppModule as Type, adapter, { logger: false, forceCloseConnections: true });
  if (place.prefix !== undefined) app.setGlobalPrefix(place.prefix);
  if (place.versioning !== undefined) app.enableVersioning(place.versioning);
  apps.push(app);
  await app.listen(new URL(url).port, '127.0.0.1');
  return app;
}

const electionOf = (app: INestApplication): Election => app.get(electionToken('counter'));

async function startAll(place: Place, count: number): Promise<{ members: MemberOptions[]; leads: Election }> {
  folder = await temporaryFolder('leader-any-');
  const members = await loopbackMembers(count, place.path);
  await Promise.all(members.map((member) => start(members, member, place)));
  await until('all to take part', () => apps.every((app) => electionOf(app).state().role !== 'stopped'));
  electionOf(apps.at(-1) as INestApplication).nominate();
  const leads = await until('a serving leader', () => apps.map(electionOf).find((each) => each.state().serving));
  await until('all to know the leader', () => apps.every((app) => electionOf(app).state().leader === leads.state().id));
  return { members, leads };
}

async function stopAll(): Promise<void> {
  await Promise.all(apps.splice(0).map((app) => app.close()));
}

describe('a group in applications with a global prefix and versions in URIs, on Express and Fastify', () => {
  let members: MemberOptions[];
  let leads: Election;
  const versioning: VersioningOptions = { type: VersioningType.URI, defaultVersion: '1' };

  beforeAll(async () => {
    ({ members, leads } = await startAll({ prefix: 'api', versioning }, 3));
  });

  afterAll(stopAll);

  const followers = (): MemberOptions[] => members.filter(({ id }) => id !== leads.state().id);
  const post = (url: string, path: string, add: unknown, type = 'application/json'): Promise<Response> =>
    fetch(`${url}/api/v1/counter/${path}`, {
      method: 'POST',
      headers: { 'content-type': type },
      body: type === 'application/json' ? JSON.stringify({ add }) : `add=${String(add)}`,
    });

  it("responds with 421 and the leader's URL, including the prefix, when a request proposes a command on a follower", async () => {
    const { id, leaderUrl } = leads.state();

    const responses = await Promise.all(followers().map(({ url }) => post(url, 'here', 1)));

    expect(responses.map(({ status }) => status)).toEqual([421, 421]);
    expect(leaderUrl).toBe(`${members.find((member) => member.id === id)?.url}/api`);
    for (const response of responses)
      expect(await response.json()).toMatchObject({ code: 'NOT_LEADER', leader: { id, url: leaderUrl }, leaderUrl });
  });

  it('forwards requests to the leader with their bodies and responses unchanged', async () => {
    const results: unknown[] = [];

    for (const { url } of members) {
      const response = await post(url, 'anywhere', 1);
      results.push([response.status, ((await response.json()) as { result: unknown }).result]);
    }
    const form = await post(members[0]?.url ?? '', 'anywhere', 5, 'application/x-www-form-urlencoded');

    expect(results).toEqual([
      [201, 1],
      [201, 2],
      [201, 3],
    ]);
    expect(await form.json()).toMatchObject({ result: 8 });
  });

  it('is reported as healthy by @nestjs/terminus, on the leader and on followers', async () => {
    const responses = await Promise.all(members.map(({ url }) => fetch(`${url}/api/v1/health`)));

    for (const response of responses)
      expect([response.status, await response.json()]).toMatchObject([
        200,
        { status: 'ok', info: { leader: { status: 'up' }, group: { status: 'up', groups: [{ group: 'counter' }] } } },
      ]);
  });

  it('includes the current leader in the error when @LeaderOnly rejects a microservice message', async () => {
    const responses = await Promise.all(
      apps.map(async (app) => {
        const port = await freePort();
        app.connectMicroservice({ transport: Transport.TCP, options: { host: '127.0.0.1', port } });
        await app.startAllMicroservices();
        const client = ClientsModule.register([
          { name: 'client', transport: Transport.TCP, options: { host: '127.0.0.1', port } },
        ]).providers?.[0] as { useValue: ClientProxy };
        const response = await firstValueFrom(client.useValue.send('total', {})).catch((error: unknown) => error);
        await client.useValue.close();
        return [electionOf(app).state().serving, response];
      }),
    );

    const { id, leaderUrl: url } = leads.state();
    for (const [serving, response] of responses)
      expect(response).toEqual(
        serving === true ? 'mine to tell' : expect.objectContaining({ code: 'NOT_LEADER', leader: { id, url } }),
      );
  });
});

describe('a group in applications with API versioning', () => {
  afterEach(stopAll);

  it.each([
    [
      'a header names the version',
      { versioning: { type: VersioningType.HEADER, header: 'version', defaultVersion: '2' } },
    ],
    [
      'the media type names the version, and URLs name the prefix',
      { versioning: { type: VersioningType.MEDIA_TYPE, key: 'v=' }, prefix: 'api', path: '/api/' },
    ],
  ] satisfies [string, Place][])('elects a leader when %s', async (_, place) => {
    const { leads } = await startAll(place, 2);

    expect(leads.isLeader()).toBe(true);
  });
});

it("a Fastify application's hooks see the content type with which a member's call was sent", async () => {
  const types: unknown[] = [];
  folder = await temporaryFolder('leader-any-');
  const members = await loopbackMembers(2);
  const member = members[1] as MemberOptions;
  await start(members, member, { types });
  afterTest(stopAll);

  const response = await fetch(`${member.url}/raft/counter/messages`, {
    method: 'POST',
    headers: { 'content-type': 'application/octet-stream' },
    body: 'not a message',
  });

  expect(types).toEqual(['application/octet-stream', 'application/octet-stream']);
  expect(response.status).toBe(400);
});

it('a member whose URL leads to an unrelated server is logged as an error, with the URL and the response', async () => {
  folder = await temporaryFolder('leader-any-');
  const stranger = createServer((_, response) => response.writeHead(404).end('<h1>No such  page</h1>.'));
  await new Promise<void>((resolve) => stranger.listen(0, '127.0.0.1', resolve));
  const url = `http://127.0.0.1:${(stranger.address() as AddressInfo).port}`;
  const [own] = (await loopbackMembers(1)) as [MemberOptions];
  const errors: string[] = [];

  await start([own, { id: 'n2', url, priority: 1 }], own, { errors });
  await until('the log to say so', () => errors.length > 0);

  expect(errors).toEqual([
    expect.stringContaining(
      `member n2 does not respond like a member: ${url}/leader/status?group=counter responded with 404: <h1>No such page</h1>. Is this`,
    ),
  ]);
  await stopAll();
  await new Promise((resolve) => stranger.close(resolve));
});

it('two LeaderModules in one application fail startup with an error that names the importing modules', async () => {
  const options = {
    groups: [
      {
        name: 'g',
        nodeId: 'a',
        members: [{ id: 'a', url: 'http://127.0.0.1:1', priority: 1 }],
        dataDir: 'never-made',
        auth: 'none' as const,
      },
    ],
  };
  @Module({ imports: [LeaderModule.forRoot(options)] })
  class Orders {}
  @Module({ imports: [LeaderModule.forRoot(options)] })
  class Invoices {}
  @Module({ imports: [Orders, Invoices] })
  class AppModule {}

  const start = NestFactory.create(AppModule, new FastifyAdapter(), { logger: false, abortOnError: false });

  await expect(start).rejects.toThrow(/configured 2 times .*imported by Orders, Invoices.*isGlobal: true/);
});
