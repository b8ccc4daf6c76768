import { createHmac } from 'node:crypto';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from '@jest/globals';
import {
  Body,
  type CallHandler,
  Catch,
  Controller,
  type ExecutionContext,
  type INestApplication,
  type LoggerService,
  Module,
  Post,
  type Provider,
  type Type,
  UnauthorizedException,
} from '@nestjs/common';
import { APP_FILTER, APP_GUARD, APP_INTERCEPTOR, APP_PIPE, NestFactory } from '@nestjs/core';
import { ExpressAdapter } from '@nestjs/platform-express';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import { NodeAdapter } from '@nestjs/platform-node';
import { map } from 'rxjs';
import { until } from '@toystore/harness';
import type { Election } from '../../group/election/election.js';
import type { CallAuthenticator } from '../../wire/signing/call-authenticator.js';
import type { GroupSettings } from '../../group/options/group-settings.js';
import { sharedSecret } from '../../wire/signing/shared-secret.js';
import { LeaderModule } from '../leader.module.js';
import { electionToken } from '../tokens.js';
import { ForwardToLeader } from './forward-to-leader.decorator.js';
import { memoryEngine } from '../../../test/http/memory-engine.js';
import { temporaryFolder } from '../../../test/after-test.js';
import { freeUrl } from '../../../test/loopback.js';

const secret = '0123456789abcdef';
const apps: INestApplication[] = [];
const folder = await temporaryFolder('leader-verified-');
afterEach(async () => {
  await Promise.all(apps.splice(0).map((app) => app.close()));
});

/** The global middleware, hooks and providers of an application. */
interface Bound {
  readonly providers?: readonly Provider[];
  readonly controllers?: readonly Type[];
  readonly bind?: (app: INestApplication, kind: AdapterKind) => void;
  readonly bodyParser?: false;
}
type AdapterKind = keyof typeof adapters;

const kinds = ['Express', 'Fastify', 'NodeAdapter'] as const;
const adapters = {
  Express: () => new ExpressAdapter(),
  Fastify: () => new FastifyAdapter({ forceCloseConnections: true }),
  NodeAdapter: () => new NodeAdapter(),
  unknown: () => Object.assign(new FastifyAdapter({ forceCloseConnections: true }), { getType: () => 'unknown' }),
};

interface Framework {
  /** Registers a middleware. Fastify lacks this method. */
  use(handler: unknown): void;
  /** Registers a request hook. Only Fastify has this method. */
  addHook(
    name: string,
    hook: (request: unknown, reply: { status(code: number): { send(text: string): void } }) => void,
  ): void;
}

@Controller()
class EchoController {
  @Post('echo')
  echo(@Body() body: unknown): unknown {
    return { body };
  }
}

async function start(
  kind: AdapterKind,
  groups: readonly GroupSettings[],
  { providers = [], controllers = [], bind, bodyParser }: Bound = {},
  logger: LoggerService = { log: nothing, warn: nothing, error: nothing },
): Promise<INestApplication> {
  @Module({
    imports: [LeaderModule.forRoot({ metrics: false, logger, groups })],
    controllers: [EchoController, ...controllers],
    providers: [...providers],
  })
  class AppModule {}
  const options = { logger: false, forceCloseConnections: true, ...(bodyParser === false && { bodyParser }) } as const;
  const app = await NestFactory.create(AppModule, adapters[kind](), options);
  apps.push(app);
  bind?.(app, kind);
  const [{ members, nodeId }] = groups as [GroupSettings];
  const url = (members as { id: string; url: string }[]).find(({ id }) => id === nodeId)?.url ?? '';
  await app.listen(new URL(url).port, '127.0.0.1');
  return app;
}

function nothing(): void {}

async function groupOf(count: number, auth: CallAuthenticator | 'none', name = 'g'): Promise<readonly GroupSettings[]> {
  const ids = Array.from({ length: count }, (_, position) => `n${position + 1}`);
  const members = await Promise.all(ids.map(async (id) => ({ id, url: await freeUrl() })));
  return ids.map((nodeId) => ({
    name,
    nodeId,
    members,
    auth,
    dataDir: join(folder, `${members[0]?.url.slice(17)}`, nodeId),
  }));
}

const rejecting = { canActivate: () => Promise.reject(new UnauthorizedException('no key')) };
const wrapping = {
  intercept: (_: unknown, next: CallHandler) => next.handle().pipe(map((data: unknown) => ({ data }))),
};
const strict = {
  transform: () => {
    throw new UnauthorizedException('not even this');
  },
};
@Catch()
class Hiding {
  catch(): never {
    throw new Error('nobody is told');
  }
}
const reject = (_: IncomingMessage, response: ServerResponse): unknown => response.writeHead(403).end('no token');

const everything: readonly (readonly [string, Bound])[] = [
  ['a guard', { providers: [{ provide: APP_GUARD, useValue: rejecting }] }],
  ['a guard of useGlobalGuards', { bind: (app) => app.useGlobalGuards(rejecting) }],
  ['an interceptor that wraps responses', { providers: [{ provide: APP_INTERCEPTOR, useValue: wrapping }] }],
  ['a pipe', { providers: [{ provide: APP_PIPE, useValue: strict }] }],
  ['a filter', { providers: [{ provide: APP_FILTER, useClass: Hiding }] }],
  ['middleware', { bind: (app) => app.use(reject) }],
  [
    'a parser of every body, with a small limit',
    {
      bodyParser: false,
      bind: (app, kind) => {
        const { useBodyParser } = app as unknown as { useBodyParser(...options: unknown[]): void };
        if (kind !== 'Fastify') useBodyParser.call(app, 'raw', { type: '*/*', limit: 10 });
        else useBodyParser.call(app, /./, { bodyLimit: 10 });
      },
    },
  ],
  [
    'a hook of its framework',
    {
      bind: (app, kind) => {
        const framework = app.getHttpAdapter().getInstance() as Framework;
        if (kind !== 'Fastify') framework.use(reject);
        else framework.addHook('onRequest', (_, reply) => reply.status(403).send('no token'));
      },
    },
  ],
];

/** Calls a route with a plain HTTP request, as an operator or a member would. Returns the status and the content. */
async function sendRequest(
  group: GroupSettings,
  [method, path]: readonly [string, string],
  { headers = { 'x-leader-secret': secret }, body }: { readonly headers?: object; readonly body?: string } = {},
): Promise<readonly [number, unknown]> {
  const [member] = group.members as readonly { readonly url: string }[];
  const type = path.startsWith('/raft') ? 'application/octet-stream' : 'application/json';
  const response = await fetch(`${member?.url}${path}`, {
    method,
    headers: { 'content-type': type, ...headers },
    ...(body !== undefined && { body }),
  });
  const text = await response.text();
  return [response.status, text.startsWith('{') ? JSON.parse(text) : text];
}

describe.each(kinds)('an authenticated request from another member, on %s,', (kind) => {
  it.each(everything)("bypasses the application's global request handling: %s", async (_, bound) => {
    const [group] = (await groupOf(1, sharedSecret(secret))) as [GroupSettings];
    await start(kind, [group], bound);
    const body = JSON.stringify({ term: 0, leader: 'n1' });

    const responses = [
      await sendRequest(group, ['GET', '/leader/status?group=g']),
      await sendRequest(group, ['POST', '/leader/hints'], { body }),
      await sendRequest(group, ['POST', '/raft/g/messages'], { body: 'no message, but a long one' }),
    ];

    expect(responses).toMatchObject([
      [200, { group: 'g', id: 'n1' }],
      [200, { id: 'n1', accepted: expect.any(Boolean) }],
      [400, { title: 'Peer message refused' }],
    ]);
  });
});

/** An authenticator that signs the whole body and does not support streams. */
const signing: CallAuthenticator = {
  sign: ({ method, path, body }) => ({ 'x-mac': macOf(method, path, body) }),
  verify: ({ method, path, headers, body }) => {
    if (headers['x-mac'] !== macOf(method, path, body)) throw new Error('signed by somebody else');
  },
};

function macOf(method: string, path: string, body: Uint8Array): string {
  return createHmac('sha256', secret).update(`${method} ${path}\n`).update(body).digest('hex');
}

const electionOf = (app: INestApplication, name = 'g'): Election => app.get<Election>(electionToken(name));

describe('a group of three in applications with global guards, interceptors, pipes, filters and middleware', () => {
  const all: Bound = {
    bodyParser: false,
    providers: everything.flatMap(([, { providers = [] }]) => providers),
    bind: (app, kind) => everything.forEach(([, { bind }]) => bind?.(app, kind)),
  };
  it.each([
    ['a secret', sharedSecret(secret)],
    ['custom signatures and without streams', signing],
  ])('elects a leader when its members authenticate with %s', async (_, auth) => {
    const groups = await groupOf(3, auth);

    const members = await Promise.all(
      groups.map((group, position) => start(kinds[position] as AdapterKind, [group], all)),
    );

    await until('all to follow a serving leader', () => {
      const states = members.map((app) => electionOf(app).state());
      return states.some(({ id, serving }) => serving && states.every(({ leader }) => leader === id));
    });
  });
});

describe.each(kinds)("a request that fails the group's authentication, on %s,", (kind) => {
  it("is handled by the application's own guards and middleware, with its body intact", async () => {
    const [group] = (await groupOf(1, signing)) as [GroupSettings];
    const seen: unknown[] = [];
    const watching = {
      canActivate: (context: ExecutionContext) => {
        seen.push(context.switchToHttp().getRequest<{ body: unknown }>().body);
        return false;
      },
    };
    await start(kind, [group], { providers: [{ provide: APP_GUARD, useValue: watching }] });
    const bodies = [{ term: 1 }, { leader: 'x'.repeat(60_000) }, { leader: 'x'.repeat(70_000) }];

    const responses = [];
    for (const body of bodies)
      responses.push(await sendRequest(group, ['POST', '/leader/hints'], { body: JSON.stringify(body) }));

    expect(responses.map(([status]) => status)).toEqual([403, 403, 403]);
    expect(seen).toEqual(bodies);
  });

  it("gets a 401 response whose WWW-Authenticate header contains the authenticator's challenge", async () => {
    const rejected: unknown[] = [];
    const asking: CallAuthenticator = {
      sign: ({ refusedWith = '' }) => ({ 'x-number': refusedWith }),
      verify: ({ headers }) => {
        if (headers['x-number'] === 'Number 7') return;
        rejected.push(headers['x-number']);
        throw Object.assign(new Error('the number has changed'), { wwwAuthenticate: 'Number 7' });
      },
    };
    const [group] = (await groupOf(1, asking)) as [GroupSettings];
    await start(kind, [group], { providers: [{ provide: APP_GUARD, useValue: rejecting }] });
    const { url } = (group.members as readonly { url: string }[])[0] ?? { url: '' };

    const response = await fetch(`${url}/leader/status`);

    expect([response.status, response.headers.get('www-authenticate')]).toEqual([401, 'Number 7']);
    expect(rejected).toHaveLength(1);
  });

  it('is passed to the authenticator only once', async () => {
    const shown: string[] = [];
    const auth: CallAuthenticator = {
      sign: () => ({}),
      verify: ({ path }) => {
        shown.push(path);
        throw new Error('no');
      },
    };
    const [group] = (await groupOf(1, auth)) as [GroupSettings];
    await start(kind, [group]);

    expect(await sendRequest(group, ['GET', '/leader/status?group=g'])).toMatchObject([401, { title: 'Unauthorized' }]);
    expect(shown).toEqual(['/leader/status?group=g']);
  });
});

it.each(kinds)(
  "the application's CORS settings also apply to a /leader/status request that is authenticated with the group's secret, on %s",
  async (kind) => {
    const [group] = (await groupOf(1, sharedSecret(secret))) as [GroupSettings];
    await start(kind, [group], { bind: (app) => app.enableCors({ origin: 'http://dashboard.test' }) });
    const [member] = group.members as readonly { readonly url: string }[];

    const headers = { origin: 'http://dashboard.test', 'x-leader-secret': secret };
    const response = await fetch(`${member?.url}/leader/status`, { headers });

    expect([response.status, response.headers.get('access-control-allow-origin')]).toEqual([
      200,
      'http://dashboard.test',
    ]);
  },
);

describe('the warning that calls between members pass the global guards', () => {
  const onServer = (group: GroupSettings) => ({ ...group, dataDir: undefined, engine: memoryEngine() }) as never;

  @Controller()
  @ForwardToLeader('g')
  class Forwarded {
    @Post('forwarded')
    post(): void {}
  }

  it.each<[number, AdapterKind, string, number, ((group: GroupSettings) => GroupSettings)?, Type[]?]>([
    [1, 'unknown', 'embedded Raft', 3],
    [1, 'unknown', 'a server and a forwarded route', 2, onServer, [Forwarded]],
    [0, 'unknown', 'a server', 2, onServer],
    [0, 'unknown', 'a single member', 1],
    ...kinds.map((kind): [number, AdapterKind, string, number] => [0, kind, 'embedded Raft', 3]),
  ])('is logged %d times on the adapter %s, for two groups with %s', async (count, kind, _, size, ...rest) => {
    const [change = (group: GroupSettings) => group, controllers = []] = rest;
    const [first] = (await groupOf(size, sharedSecret(secret))) as [GroupSettings];
    const groups = [first, { ...first, name: 'second', dataDir: `${first.dataDir}-second` }].map(change);
    const warnings: string[] = [];

    await start(kind, groups, { controllers }, { log: nothing, error: nothing, warn: (line) => warnings.push(line) });

    expect(warnings.filter((line) => line.includes('global middleware and guards'))).toHaveLength(count);
  });
});

it('each group of a process authenticates its members with its own secret', async () => {
  const first = await groupOf(2, sharedSecret(secret), 'first');
  const second = first.map((group) => ({
    ...group,
    name: 'second',
    auth: sharedSecret('another-secret-of-16'),
    dataDir: `${group.dataDir}-second`,
  }));

  const members = await Promise.all(first.map((group, at) => start('Fastify', [group, second[at] as GroupSettings])));

  for (const name of ['first', 'second'])
    await until(`a leader of ${name}`, () => members.some((app) => electionOf(app, name).state().serving));
});

describe("a group with authentication between its members turned off (auth: 'none')", () => {
  it.each(kinds)('elects a leader although a global interceptor wraps every response body, on %s', async (kind) => {
    const groups = await groupOf(2, 'none');
    const bound: Bound = {
      providers: [
        { provide: APP_INTERCEPTOR, useValue: wrapping },
        { provide: APP_PIPE, useValue: strict },
      ],
    };

    const members = await Promise.all(groups.map((group) => start(kind, [group], bound)));

    await until('a serving leader', () => members.some((app) => electionOf(app).state().serving));
  });

  it.each<readonly [string, Bound, RegExp]>([
    [
      'rejects requests from members',
      { providers: [{ provide: APP_GUARD, useValue: rejecting }] },
      /responded with 401: no key\. .* set LEADER_SECRET on all members/,
    ],
    [
      'has a global prefix for only some of the member routes',
      { bind: (app) => app.setGlobalPrefix('api', { exclude: ['leader/{*rest}'] }) },
      /raft\/g\/messages responded with 404: .* excluded from a global prefix must be both/,
    ],
  ])('logs why requests between members fail if the application %s', async (_, bound, expected) => {
    const groups = await groupOf(2, 'none');
    const errors: string[] = [];
    const logger = { log: nothing, warn: nothing, error: (line: string) => errors.push(line) };

    await Promise.all(groups.map((group) => start('Express', [group], bound, logger)));
    await until('a logged error', () => errors.length > 0);

    expect(errors[0]).toMatch(expected);
  });
});
