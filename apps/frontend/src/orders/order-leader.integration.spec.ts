import { afterAll, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import { Controller, Get, Query } from '@nestjs/common';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import { Test } from '@nestjs/testing';
import { type Attempt, BackpressureError, type CallOptions, type Leader } from '@quorumkit/leader';
import { OrderClient, OrderView, type ProblemCode, problemDetails, problemTypeUri } from '@toystore/contracts';
import { MemoryTransport, type PeerAnswer } from '@toystore/contracts/testing';
import { ScriptedOrderGroup } from '@toystore/domain/testing';
import { JsonLogger } from '@toystore/service';
import type { LightMyRequestResponse } from 'fastify';
import { AppModule } from '../app.module.js';
import { publicApp } from '../testing/public-app.js';
import { OrderLeader } from './order-leader.js';
import { OrdersModule } from './orders.module.js';

@Controller('read')
class ReadController {
  constructor(private readonly leader: OrderLeader) {}

  @Get()
  read(@Query('path') path: string): Promise<OrderView> {
    return this.leader.read(OrderView, path);
  }
}

/** A group whose real client receives one scripted HTTP response per attempt. */
class RespondingGroup extends ScriptedOrderGroup {
  readonly paths: string[] = [];
  isFull = false;
  private responses: PeerAnswer[] = [];

  respond(responses: readonly PeerAnswer[]): void {
    this.responses = [...responses];
    // The base class retries as long as its own script has an entry, and each attempt consumes one.
    this.play({ lookups: responses.map(() => ({ kind: 'absent' })) });
  }

  override call<T>(fn: (leader: Leader, attempt: Attempt) => Promise<T>, options?: CallOptions): Promise<T> {
    return this.isFull ? Promise.reject(new BackpressureError('callsMax', 1)) : super.call(fn, options);
  }

  override replica(): OrderClient {
    const respond = async ({ path }: { readonly path: string }): Promise<PeerAnswer> => {
      this.paths.push(path);
      await super.replica().getOrder(0);
      return this.responses.shift() as PeerAnswer;
    };
    return new OrderClient(new MemoryTransport(respond, this.leader.id, { answerBytesMax: 1_000 }), this.leader.id);
  }
}

const group = new RespondingGroup();
const warnings: string[] = [];
let application: NestFastifyApplication;

beforeAll(async () => {
  const sink = { write: (line: string): void => void warnings.push(line), flush: (): void => undefined };
  application = await publicApp({
    group,
    logger: new JsonLogger({ level: 'warn', worker: 'test', sink }),
    env: { ORDER_DEADLINE_MS: '60s' },
    builder: Test.createTestingModule({ imports: [AppModule, OrdersModule], controllers: [ReadController] }),
  });
});

beforeEach(() => {
  group.isFull = false;
  group.paths.length = warnings.length = 0;
});

afterAll(() => application.close());

const order = { number: 0, name: 'fox', quantity: 3 };
const json = (status: number, body: unknown): PeerAnswer => ({ kind: 'answer', status, json: body });
const found = json(200, order);

function problem(code: ProblemCode, detail: string, extensions: Record<string, unknown> = {}): PeerAnswer {
  const body = problemDetails(code, detail, { extensions });
  return json(body.status, body);
}

/** An error response of `LeaderErrorFilter`. */
const leaderError = (status: number): PeerAnswer => json(status, { type: 'about:blank', status, detail: 'No.' });

function read(responses: readonly PeerAnswer[], path = '/orders/last/fox'): Promise<LightMyRequestResponse> {
  group.respond(responses);
  return application.inject({ url: '/read', query: { path } });
}

describe('OrderLeader', () => {
  it('returns the body without the fields that its DTO does not declare', async () => {
    const response = await read([json(200, { ...order, secret: 1 })]);

    expect(response.json()).toEqual(order);
  });

  it.each<[string, PeerAnswer]>([
    ['a refused connection', { kind: 'refuse_connection' }],
    ['a broken connection', { kind: 'break_answer' }],
    ['a timeout', { kind: 'stay_silent' }],
    ['the 421 of a follower', leaderError(421)],
    ['the 503 of a stopping replica', leaderError(503)],
    ['the 504 of a leader without a quorum', leaderError(504)],
    ['the 408 of an idle connection', { kind: 'answer', status: 408 }],
    ['the 502 of a proxy', { kind: 'answer', status: 502 }],
    ['the 401 for a duplicated call', problem('unauthenticated', 'Seen before.', { reason: 'replayed' })],
  ])('retries after %s', async (_, failure) => {
    expect((await read([failure, found])).json()).toEqual(order);
  });

  it('responds with 503 if no leader has responded by the deadline', async () => {
    const response = await read([leaderError(421), { kind: 'stay_silent' }]);

    expect(response.json()).toMatchObject({ status: 503, type: problemTypeUri('no-leader') });
    expect(response.headers['retry-after']).toBe('1');
  });

  it.each(['this frontend', 'the order leader'])('responds with 429 if %s is overloaded', async (place) => {
    group.isFull = place === 'this frontend';

    const response = await read([leaderError(429), found]);

    expect(response.json()).toMatchObject({ status: 429, detail: expect.stringContaining(place) });
    expect(response.headers['retry-after']).toBe('1');
  });

  it.each<ProblemCode>(['not-found', 'unknown-product', 'bad-request', 'forbidden'])(
    'passes on the route’s own %s without a retry or a warning',
    async (code) => {
      const response = await read([problem(code, 'Not this toy.'), found]);

      expect(response.json()).toMatchObject({ type: problemTypeUri(code), detail: 'Not this toy.', instance: '/read' });
      expect(warnings).toEqual([]);
    },
  );

  it.each([
    problem('not-found', 'No route matches this path.'),
    problem('method-not-allowed', 'This path accepts only POST.'),
  ])('responds with 502 and logs the remedy if the leader lacks the route ($status)', async (missing) => {
    const response = await read([missing, found]);

    expect(response.json()).toMatchObject({ status: 502, detail: expect.stringContaining('does not have this route') });
    expect(warnings).toEqual([expect.stringContaining('Upgrade the order replicas')]);
  });

  it.each<[string, PeerAnswer, number]>([
    ['/quantity', json(200, { ...order, quantity: 'three' }), 502],
    ['not JSON', { kind: 'answer', status: 200, body: Buffer.from('<html>') }, 502],
    ['longer than', json(200, 'x'.repeat(2_000)), 502],
    ['status 500', problem('internal', 'The server failed.'), 502],
    ['wrong secret', problem('unauthenticated', 'It has the wrong secret.', { reason: 'bad-signature' }), 503],
  ])('does not retry an unusable response, and only logs the reason: %s', async (reason, unusable, status) => {
    const response = await read([unusable, found]);

    expect(response.statusCode).toBe(status);
    expect(response.body).not.toContain(reason);
    expect(warnings).toEqual([expect.stringContaining(reason)]);
  });

  it.each(['ball/bat', '../../audit', 'a?b#c', '100%', '%2e%2e', '...', "Lego® kid's car"])(
    'sends the escaped name %s unchanged',
    async (name) => {
      const path = `/orders/last/${encodeURIComponent(name)}`;

      await read([found], path);

      expect(group.paths).toEqual([path]);
    },
  );

  it('escapes an apostrophe in a query as the HTTP client would, so that the signature matches', async () => {
    await read([found], "/orders/last/fox?by=o'brien&in=/../");

    expect(group.paths).toEqual(['/orders/last/fox?by=o%27brien&in=/../']);
  });

  it.each([
    ['/orders/last/..', 404],
    ['/orders/last/%2E%2e?all', 404],
    ['/orders/./last', 404],
    ['/orders/last/', 404],
    ['/orders/last/red car', 500],
    ['/orders/last/a\\b', 500],
    ['/orders/last/fox?by=a#b', 500],
    ['orders/last/fox', 500],
  ])('does not send %s, which could select something else, and responds with %d', async (path, status) => {
    const response = await read([found], path);

    expect([response.statusCode, group.paths]).toEqual([status, []]);
  });
});
