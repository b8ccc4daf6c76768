import { Body, Controller, Get, HttpCode, HttpException, Post, Req } from '@nestjs/common';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import * as fc from 'fast-check';
import type { FastifyInstance, FastifyRequest } from 'fastify';

import { HmacAuthenticator } from '../auth/hmac-authenticator.js';
import { rawBodyOf } from '../auth/raw-body.js';
import { createJsonLogger } from '../log/json-logger.js';
import { annotateRequest } from '../log/request-log.js';
import { ProblemError } from '../problem/problem-error.js';
import { bootService, clusterSecret } from '../testing/boot-service.js';
import { CollectingSink } from '../testing/collecting-sink.js';
import { sendRaw } from '../testing/raw-http.js';
import { signFor } from '../testing/sign-for.js';
import { portOf, TinyPublicModule } from '../testing/tiny-store.js';

class NoLeader extends Error {}

@Controller()
class OddController {
  @Post('bytes')
  @HttpCode(200)
  bytes(@Req() request: FastifyRequest): object {
    return { isBuffer: Buffer.isBuffer(request.body), raw: rawBodyOf(request).toString('hex') };
  }

  @Post('untyped')
  @HttpCode(200)
  untyped(@Body() body: unknown): object {
    return { body };
  }

  @Get('no-leader')
  noLeader(): never {
    throw new NoLeader();
  }

  @Get('follower')
  follower(): never {
    throw new HttpException({ leader: 'order-3', term: 7 }, 421);
  }

  @Get('busy')
  busy(@Req() request: FastifyRequest): never {
    annotateRequest(request, { cache: 'miss' });
    annotateRequest(request, { leader: 'order-3' });
    throw new ProblemError('overloaded', 'Too many orders.', { retryAfterMs: 1200, extensions: { queue: 9 } });
  }
}

describe('the HTTP pipeline of an internal application', () => {
  const caller = new HmacAuthenticator({ self: 'catalog', secret: clusterSecret });
  const sink = new CollectingSink();
  let app: NestFastifyApplication;
  let port: number;

  beforeAll(async () => {
    app = await bootService(
      { controllers: [OddController] },
      {
        kind: 'internal',
        logger: createJsonLogger({ level: 'debug', worker: 'odd', sink }),
        toProblem: (error) =>
          error instanceof NoLeader ? new ProblemError('no-leader', 'Ask again.', { retryAfterMs: 1 }) : undefined,
      },
    );
    await app.listen(0, '127.0.0.1');
    port = portOf(app);
  });
  afterAll(() => app.close());

  const send = (method: string, path: string, headers?: Record<string, string>, body: string | Buffer = '') => {
    const signature = signFor(app.get(HmacAuthenticator), caller, {
      method,
      path,
      receiver: 'odd',
      body: Buffer.from(body),
    });
    return sendRaw(port, method, path, { headers: { ...headers, ...signature }, body });
  };

  it('passes an application/octet-stream body to an internal handler as a Buffer', async () => {
    const reply = await send('POST', '/bytes', { 'content-type': 'application/octet-stream' }, Buffer.from([0, 255]));

    expect(JSON.parse(reply?.body ?? '')).toEqual({ isBuffer: true, raw: '00ff' });
  });

  it('keeps the raw bytes of a JSON body available to the handler', async () => {
    const reply = await send('POST', '/bytes', { 'content-type': 'application/json' }, '{ }');

    expect(JSON.parse(reply?.body ?? '')).toEqual({ isBuffer: false, raw: Buffer.from('{ }').toString('hex') });
  });

  it('passes a body to the handler unvalidated when the parameter has no DTO class', async () => {
    const reply = await send('POST', '/untyped', { 'content-type': 'application/json' }, '{"any":[1]}');

    expect(JSON.parse(reply?.body ?? '')).toEqual({ body: { any: [1] } });
  });

  it('translates an application error into a problem+json response with the toProblem option', async () => {
    const reply = await send('GET', '/no-leader');

    expect(reply).toMatchObject({ status: 503, headers: { 'retry-after': '1' } });
    expect(JSON.parse(reply?.body ?? '')).toMatchObject({
      type: 'urn:toystore:problem:no-leader',
      detail: 'Ask again.',
    });
  });

  it('preserves a 421 (not the leader) error that a library throws, including the leader that it names', async () => {
    const reply = await send('GET', '/follower');

    expect(JSON.parse(reply?.body ?? '')).toMatchObject({ status: 421, leader: 'order-3', term: 7 });
  });

  it('rounds Retry-After up to whole seconds, and includes a handler’s custom log fields in the request’s log line', async () => {
    const reply = await send('GET', '/busy?x=1', { 'session-id': 's-9' });

    expect(reply).toMatchObject({ status: 429, headers: { 'retry-after': '2' } });
    expect(JSON.parse(reply?.body ?? '')).toMatchObject({ queue: 9, instance: '/busy' });
    expect(sink.parsed().filter(({ path }) => path === '/busy?x=1')).toEqual([
      expect.objectContaining({ level: 'debug', session: 's-9', status: 429, cache: 'miss', leader: 'order-3' }),
    ]);
  });

  it.each([
    ['http://x/follower', 400],
    ['/follower/', 404],
  ])(
    'rejects the non-canonical request target %s in an app that serves calls between services',
    async (target, status) => {
      expect((await send('GET', target))?.status).toBe(status);
    },
  );

  it('serves /metrics as plain text', async () => {
    const reply = await send('GET', '/metrics');

    expect(reply?.headers['content-type']).toMatch(/^text\/plain/);
  });
});

describe('the HTTP pipeline of a public application under random requests', () => {
  let app: NestFastifyApplication;

  beforeAll(async () => {
    app = await bootService(
      { imports: [TinyPublicModule] },
      { kind: 'public', logger: createJsonLogger({ level: 'silent', worker: 'tiny' }) },
    );
    await app.init();
    await app.getHttpAdapter().getInstance().ready();
  });
  afterAll(() => app.close());

  it('responds to any order body with 200, 400 or 413', async () => {
    const deep = fc
      .record({ open: fc.constantFrom('[', '{"a":', '[{"a":'), depth: fc.nat(9000) })
      .map(({ open, depth }) => open.repeat(depth));
    const body = fc.oneof(
      fc.json(),
      fc.string({ unit: 'binary' }),
      deep,
      fc
        .record({
          name: fc.oneof(fc.string(), fc.constant('tux')),
          quantity: fc.oneof(fc.integer(), fc.double(), fc.jsonValue()),
        })
        .map((value) => JSON.stringify(value)),
    );
    const fastify = app.getHttpAdapter().getInstance() as unknown as FastifyInstance;

    await fc.assert(
      fc.property(body, async (payload) => {
        const reply = await fastify.inject({
          method: 'POST',
          url: '/orders',
          headers: { 'content-type': 'application/json' },
          payload: Buffer.from(payload),
        });

        expect([200, 400, 413]).toContain(reply.statusCode);
      }),
      { numRuns: 200 },
    );
  });

  it('responds to any path with 200, 400, 404, 405 or 414', async () => {
    const fastify = app.getHttpAdapter().getInstance() as unknown as FastifyInstance;
    const segment = fc.oneof(
      fc.webSegment(),
      fc.constantFrom('products', 'tux', 'orders', '%2e%2e', '%00', '%ff', '..', '', '%', ':name', '*'),
    );

    await fc.assert(
      fc.property(
        fc.array(segment, { maxLength: 4 }),
        fc.constantFrom('GET', 'DELETE', 'PUT'),
        async (segments, method) => {
          const reply = await fastify.inject({ method: method as 'GET', url: `/${segments.join('/')}` });

          expect([200, 400, 404, 405, 414]).toContain(reply.statusCode === 500 ? 0 : reply.statusCode);
        },
      ),
      { numRuns: 200 },
    );
  });
});
