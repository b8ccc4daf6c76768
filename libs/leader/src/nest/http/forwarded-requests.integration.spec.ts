import { createHash, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import {
  type IncomingHttpHeaders,
  type IncomingMessage,
  type OutgoingHttpHeaders,
  type ServerResponse,
  request,
} from 'node:http';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import {
  All,
  Controller,
  Get,
  type INestApplication,
  type MessageEvent,
  Module,
  Param,
  Post,
  Req,
  Res,
  Sse,
  type Type,
} from '@nestjs/common';
import { type AbstractHttpAdapter, NestFactory } from '@nestjs/core';
import { ExpressAdapter } from '@nestjs/platform-express';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import { NodeAdapter } from '@nestjs/platform-node';
import { NEVER, type Observable, Subject, concat, filter, firstValueFrom, of } from 'rxjs';
import { until } from '@toystore/harness';
import type { Election } from '../../group/election/election.js';
import type { MemberOptions } from '../../primitives/member.js';
import { LeaderModule } from '../leader.module.js';
import { InjectElection, electionToken } from '../tokens.js';
import { ForwardToLeader } from './forward-to-leader.decorator.js';
import { afterTest, temporaryFolder } from '../../../test/after-test.js';
import { freeUrl } from '../../../test/loopback.js';

/** The properties that Express and Fastify requests have in common. */
interface Seen {
  readonly method: string;
  readonly originalUrl: string;
  readonly headers: IncomingHttpHeaders;
  readonly ip: string;
  readonly protocol: string;
  readonly hostname: string;
  readonly body: unknown;
  readonly query: unknown;
}

@Controller('echo')
@ForwardToLeader({ timeoutMs: 20_000 })
class EchoController {
  @Post('file')
  async file(@Req() request: AsyncIterable<Buffer> & { readonly raw?: AsyncIterable<Buffer> }): Promise<unknown> {
    const hash = createHash('sha256');
    for await (const chunk of request.raw ?? request) hash.update(chunk);
    return { sha256: hash.digest('hex') };
  }

  @All(':name')
  echo(@Param('name') name: string, @Req() seen: Seen): unknown {
    const { method, originalUrl, headers, ip, protocol, hostname, body, query } = seen;
    return { name, method, originalUrl, headers, ip, protocol, hostname, body, query };
  }
}

/** Emits a route's name when its response closes, because the handler ended it or the client disconnected. */
const closedRoutes = new Subject<string>();

@Controller('answers')
@ForwardToLeader()
class ResponsesController {
  @Get('cookies')
  cookies(@Res() response: RawResponse): void {
    const { raw = response } = response;
    raw.writeHead(200, { 'set-cookie': ['a=1', 'b=2'], connection: 'close, x-hop', 'x-hop': 'mine', 'x-kept': 'yes' });
    raw.end('done');
  }

  /** An event stream that never ends by itself. */
  @Sse('events')
  events(@Res() response: RawResponse): Observable<MessageEvent> {
    (response.raw ?? response).once('close', () => closedRoutes.next('events'));
    return concat(of({ data: 'first' }), NEVER);
  }

  /** Sends a response that is too large to fit in the buffers between the leader and the client. */
  @Get('large')
  large(@Res() response: RawResponse): void {
    const { raw = response } = response;
    raw.once('close', () => closedRoutes.next('large'));
    raw.writeHead(200, { 'content-length': large.length });
    raw.end(large);
  }

  @Get('silence')
  silence(@Res() response: RawResponse): void {
    const { raw = response } = response;
    raw.once('close', () => closedRoutes.next('silence'));
    raw.writeHead(200);
    raw.flushHeaders();
  }
}

type RawResponse = ServerResponse & { readonly raw?: ServerResponse };

/** A controller in which only one handler has `@ForwardToLeader`. */
@Controller('toys')
class ToysController {
  constructor(@InjectElection() private readonly election: Election) {}

  @Get('mine')
  mine(): string {
    return this.election.state().id;
  }

  @Get(':name')
  @ForwardToLeader()
  one(): string {
    return this.election.state().id;
  }

  @Get(':name/parts')
  parts(): string {
    return this.election.state().id;
  }
}

const adapters: [string, () => AbstractHttpAdapter][] = [
  [
    'Express',
    () => {
      const adapter = new ExpressAdapter();
      adapter.set('trust proxy', '127.0.0.1');
      return adapter;
    },
  ],
  [
    'Fastify',
    () => {
      const adapter = new FastifyAdapter({ trustProxy: '127.0.0.1', forceCloseConnections: true });
      for (const type of ['image/png', 'multipart/form-data'])
        adapter.getInstance().addContentTypeParser(type, (_request, _payload, done) => done(null));
      return adapter;
    },
  ],
  ['NodeAdapter', () => new NodeAdapter({ trustProxy: '127.0.0.1' })],
];

interface Call {
  /** The request path. Default: `/echo/toy`. */
  readonly path?: string;
  readonly method?: string;
  readonly headers?: OutgoingHttpHeaders;
  readonly body?: string | Buffer;
  /** The client's address. Default: 127.0.0.1, which the test applications trust as a proxy. */
  readonly from?: string;
}

interface TestResponse {
  readonly status: number | undefined;
  readonly headers: IncomingHttpHeaders;
  readonly text: string;
}

function call(base: string, { path = '/echo/toy', from, body, ...options }: Call): Promise<TestResponse> {
  const { hostname, port } = new URL(base);
  return new Promise((resolve, reject) => {
    const requested = request(
      { hostname, port, path, agent: false, localAddress: from ?? '127.0.0.1', ...options },
      (response) => {
        const chunks: Buffer[] = [];
        response.on('data', (chunk: Buffer) => chunks.push(chunk));
        response.on('error', reject);
        response.on('end', () =>
          resolve({ status: response.statusCode, headers: response.headers, text: Buffer.concat(chunks).toString() }),
        );
      },
    );
    requested.on('error', reject);
    requested.end(body);
  });
}

/** Extracts the response's status and content type, and the request properties that the leader's handler echoed. */
function seenIn({ status, headers, text }: TestResponse): unknown {
  const { headers: requested, ...seen } = (text === '' ? {} : JSON.parse(text)) as Partial<Seen>;
  return { status, type: headers['content-type'], cookie: requested?.cookie, ...seen };
}

const json = { 'content-type': 'application/json' };
const file = randomBytes(300_000);
const large = Buffer.alloc(20_000_000, 'x');

/** With these timeouts, only the test starts an election, even if the machine stalls for seconds. */
const stable = { auth: 'none', metrics: false, electionTimeoutMs: [60_000, 90_000] } as const;

/** Makes the first member the leader, and resolves when all members know that. */
async function elect(elections: readonly Election[]): Promise<void> {
  await until('a leader that all know', () => {
    const states = elections.map((election) => election.state());
    if (states[0]?.role === 'follower') elections[0]?.nominate();
    return states[0]?.serving === true && states.every(({ leader }) => leader === 'a');
  });
}

describe.each(adapters)('a request that a follower on %s forwards to the leader', (_, adapter) => {
  const apps: INestApplication[] = [];
  const ids = new Map<string, string>();
  let folder: string;
  let leader: string;
  let follower: string;

  beforeAll(async () => {
    folder = await temporaryFolder('forwarded-');
    const members = await Promise.all(['a', 'b'].map(async (id) => ({ id, url: await freeUrl(), priority: 1 })));
    await Promise.all(members.map((member) => start(member, members)));
    const elections = apps.map((app) => app.get<Election>(electionToken()));
    await elect(elections.sort((one, other) => one.state().id.localeCompare(other.state().id)));
    [leader = '', follower = ''] = members.map(({ url }) => url);
  });

  afterAll(async () => {
    await Promise.all(apps.map((app) => app.close()));
  });

  async function start({ id, url }: MemberOptions, members: readonly MemberOptions[]): Promise<void> {
    const dataDir = join(folder, id);
    @Module({
      imports: [LeaderModule.forRoot({ nodeId: id, members, dataDir, ...stable })],
      controllers: [EchoController, ResponsesController, ToysController],
    })
    class AppModule {}
    const app = await NestFactory.create(AppModule as Type, adapter(), {
      logger: ['error'],
      forceCloseConnections: true,
    });
    apps.push(app);
    ids.set(url, id);
    await app.listen(new URL(url).port, '127.0.0.1');
  }

  it.each<[string, Call]>([
    ['JSON', { method: 'POST', headers: json, body: '{"a":1}' }],
    ['JSON in chunks', { method: 'PATCH', headers: { ...json, 'transfer-encoding': 'chunked' }, body: '{"a":1}' }],
    [
      'compressed JSON',
      { method: 'POST', headers: { ...json, 'content-encoding': 'gzip' }, body: gzipSync('{"a":1}') },
    ],
    [
      'a form',
      { method: 'POST', headers: { 'content-type': 'application/x-www-form-urlencoded' }, body: 'a=1&b=2&b=3' },
    ],
    ['a body of a type that has no parser', { method: 'PUT', headers: { 'content-type': 'text/csv' }, body: 'a;b' }],
    ['a file', { path: '/echo/file', method: 'POST', headers: { 'content-type': 'image/png' }, body: file }],
    [
      'a form with a file',
      {
        path: '/echo/file',
        method: 'POST',
        headers: { 'content-type': 'multipart/form-data; boundary=x' },
        body: file,
      },
    ],
    ['no body', { method: 'POST' }],
    ['no body, as DELETE has none', { method: 'DELETE' }],
    ['a body of DELETE', { method: 'DELETE', headers: { ...json, 'content-length': 7 }, body: '{"a":1}' }],
    ['a body of GET', { method: 'GET', headers: { ...json, 'content-length': 7 }, body: '{"a":1}' }],
    [
      'an Expect: 100-continue header',
      { method: 'POST', headers: { ...json, expect: '100-continue' }, body: '{"a":1}' },
    ],
    ['OPTIONS', { method: 'OPTIONS' }],
    ['HEAD', { method: 'HEAD' }],
    ['an encoded path and a query', { path: '/echo/a%2Fb%20c%C3%A4?x=1&x=2&y=%20+' }],
    ['dots in its path', { path: '/echo/%2e%2e?x=1' }],
    ['cookies', { headers: { cookie: 'a=1; b="2"' } }],
    [
      'the X-Forwarded headers of a trusted proxy',
      {
        headers: {
          'x-forwarded-for': '192.0.2.6, 192.0.2.7',
          'x-forwarded-proto': 'https',
          'x-forwarded-host': 'shop.example:8443',
        },
      },
    ],
    [
      "a stranger's word about himself [needs a second loopback address]",
      {
        from: '127.0.0.9',
        headers: {
          'x-forwarded-for': '192.0.2.7',
          'x-forwarded-proto': 'https',
          'x-forwarded-host': 'bank.example',
        },
      },
    ],
  ])('looks to the leader like a direct request: %s', async (_name, requested) => {
    const [direct, forwarded] = await Promise.all([call(leader, requested), call(follower, requested)]);

    expect(seenIn(forwarded)).toEqual(seenIn(direct));
  });

  it('is forwarded only if the handler that matches it has @ForwardToLeader', async () => {
    const [own, leads] = [follower, leader].map((url) => ids.get(url));

    const responses = await Promise.all(
      ['/toys/mine', '/toys/tux', '/toys/tux/parts'].map((path) => call(follower, { path })),
    );

    expect(responses.map(({ text }) => text)).toEqual([own, leads, own]);
  });

  it('gets a response with all cookies and without hop-by-hop headers', async () => {
    const { headers, text } = await call(follower, { path: '/answers/cookies' });

    expect([text, headers['set-cookie'], headers['x-kept'], headers['x-hop']]).toEqual([
      'done',
      ['a=1', 'b=2'],
      'yes',
      undefined,
    ]);
  });

  it('gets a large response in full', async () => {
    const { headers, text } = await call(follower, { path: '/answers/large' });

    expect([headers['content-length'], text.length]).toEqual([String(large.length), large.length]);
  });

  it.each(['events', 'silence', 'large'])('is aborted on the leader when the client disconnects: %s', async (path) => {
    const { port } = new URL(follower);
    const isLeft = firstValueFrom(closedRoutes.pipe(filter((name) => name === path)));
    const requested = request({ port, host: '127.0.0.1', path: `/answers/${path}`, agent: false }).end();
    const [response] = (await once(requested, 'response')) as [IncomingMessage];
    expect(response.statusCode).toBe(200);
    if (path === 'events')
      for await (const chunk of response.iterator({ destroyOnReturn: false }))
        if (String(chunk).includes('data: first')) break;

    requested.destroy();

    await isLeft;
  });
});

describe.each(adapters)(
  "a forwarded POST from a site without HTTPS, with Nest's CSRF protection on %s,",
  (_, adapter) => {
    const site = 'http://shop.example';

    it.each([
      [403, []],
      [201, [site]],
    ])('gets %d if trustedOrigins is %j', async (status, trustedOrigins) => {
      @Controller('orders')
      @ForwardToLeader()
      class OrdersController {
        @Post()
        place(): void {}
      }
      const folder = await temporaryFolder('csrf-');
      const members = await Promise.all(['a', 'b'].map(async (id) => ({ id, url: await freeUrl(), priority: 1 })));
      const elections = await Promise.all(
        members.map(async ({ id, url }) => {
          const options = { nodeId: id, members, dataDir: join(folder, id), ...stable };
          const root = { module: class {}, imports: [LeaderModule.forRoot(options)], controllers: [OrdersController] };
          const app = await NestFactory.create(root, adapter(), { logger: false, forceCloseConnections: true });
          afterTest(() => app.close());
          app.enableCsrfProtection({ trustedOrigins });
          await app.listen(new URL(url).port, '127.0.0.1');
          return app.get<Election>(electionToken());
        }),
      );
      await elect(elections);
      const post = async (isLeader: boolean, origin: string) => {
        const url = members[isLeader ? 0 : 1]?.url ?? '';
        return (await call(url, { path: '/orders', method: 'POST', headers: { host: 'shop.example', origin } })).status;
      };

      const statuses = [await post(true, site), await post(false, site), await post(false, 'http://other.example')];

      expect(statuses).toEqual([201, status, 403]);
    });
  },
);
