import 'reflect-metadata';

import { once } from 'node:events';
import { get as httpGet, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { inspect } from 'node:util';

import { describe, expect, it } from '@jest/globals';
import {
  Controller,
  ForbiddenException,
  Get,
  NotFoundException,
  Req,
  Res,
  UseInterceptors,
  type HttpException,
  type INestApplication,
  type NestInterceptor,
} from '@nestjs/common';
import { finalize, shareReplay, tap, type Observable } from 'rxjs';
import { until } from '@toystore/harness';

import { adapters, routeApplication } from '../../test/route-application.js';
import { createGate } from '../testing/gate.js';
import { CacheInterceptor } from './cache.interceptor.js';
import { Cached } from './cached.decorator.js';

type FirstRun = (request: IncomingMessage, response: ServerResponse) => Promise<unknown>;

describe.each(adapters)('a load whose client disconnects, on %s', (_, adapter) => {
  const startApplication = routeApplication(adapter);

  /** Starts a load, and two requests that wait for it. */
  async function start(firstRun: FirstRun, laterRun: () => unknown = () => 'later') {
    let runs = 0;
    @Controller('report')
    @UseInterceptors(CacheInterceptor)
    class Reports {
      @Get() @Cached({ inputs: () => [] }) find(
        @Req() request: { raw?: never },
        @Res({ passthrough: true }) reply: { raw?: never },
      ) {
        return ++runs === 1 ? firstRun(request.raw ?? (request as never), reply.raw ?? (reply as never)) : laterRun();
      }
    }
    let nest: INestApplication | undefined;
    const { get, cache } = await startApplication({ controllers: [Reports] }, (app) => (nest = app));
    const url = `${await nest?.getUrl()}/report`;
    const connect = () => httpGet(url, { agent: false }, (response) => response.resume()).on('error', () => undefined);
    const first = connect();
    await until(() => runs === 1);
    const waiting = Promise.all([get('/report'), get('/report')]);
    await until(() => cache.stats().collapsed === 2);
    return {
      get,
      cache,
      connect,
      server: nest?.getHttpServer() as Server,
      leave: () => first.destroy(),
      waiting,
      runs: () => runs,
    };
  }

  it.each<[string, FirstRun]>([
    [
      'an error when the response closes',
      (_, response) => once(response, 'close').then(() => Promise.reject(new Error('aborted'))),
    ],
    [
      'an error when the socket ends',
      ({ socket }) => once(socket, 'end').then(() => Promise.reject(new Error('aborted'))),
    ],
    ['a string', (_, response) => once(response, 'close').then(() => Promise.reject('the client has left'))],
  ])('lets each waiting request run the handler once if it throws %s', async (_, firstRun) => {
    const { leave, waiting, runs } = await start(firstRun);

    leave();

    expect(await waiting).toMatchObject([{ body: 'later' }, { body: 'later' }]);
    expect(runs()).toBe(3);
  });

  it('runs the handler only for the waiting requests that still have a client', async () => {
    const gate = createGate();
    const { cache, connect, server, leave, waiting, runs } = await start((_, response) =>
      Promise.all([once(response, 'close'), gate.passed]).then(() => Promise.reject(new Error('timed out'))),
    );
    let closed = 0;
    server.on('connection', (socket) => socket.once('close', () => closed++));
    const impatient = [connect(), connect(), connect()];
    await until(() => cache.stats().collapsed === 5);
    for (const request of impatient) request.destroy();
    await until(() => closed === 3);

    leave();
    gate.open();

    expect(await waiting).toMatchObject([{ body: 'later' }, { body: 'later' }]);
    expect(runs()).toBe(3);
  });

  it('runs no waiting request twice during an outage, and shares the same error again afterwards', async () => {
    const outage = new Error('The supplier is down.');
    let gate = Promise.resolve();
    const fail = () => gate.then(() => Promise.reject(outage));
    const { get, cache, leave, waiting, runs } = await start((_, response) => once(response, 'close').then(fail), fail);

    leave();
    expect([await waiting, runs()]).toMatchObject([[{ status: 500 }, { status: 500 }], 3]);

    const { passed, open } = createGate();
    gate = passed;
    const connected = Promise.all([get('/report'), get('/report')]);
    await until(() => cache.stats().collapsed === 3);
    open();
    expect([await connected, runs()]).toMatchObject([[{ status: 500 }, { status: 500 }], 4]);
  });

  it('is not stored, because it may be partial, and one waiting request takes its place', async () => {
    const { get, leave, waiting, runs } = await start((_, response) => once(response, 'close').then(() => 'partial'));

    leave();

    expect([...(await waiting), await get('/report')].map(({ body }) => body)).toEqual(['later', 'later', 'later']);
    expect(runs()).toBe(2);
  });

  it('differs from one whose client stays, which shares its failure', async () => {
    const gate = createGate();
    const { waiting, runs } = await start(() => gate.passed.then(() => Promise.reject(new Error('down'))));

    gate.open();

    expect([await waiting, runs()]).toMatchObject([[{ status: 500 }, { status: 500 }], 1]);
  });
});

describe.each(adapters)("a request that waits for another user's load and disconnects, on %s", (_, adapter) => {
  const startApplication = routeApplication(adapter);

  type Failure = (ann: { setHeader(): unknown; leave(): Promise<unknown> }) => unknown;

  /** Ann loads and Bob waits. Bob then sends his request again, and an interceptor lets both share one execution. */
  async function reloadDuring(fail: Failure) {
    const gate = createGate();
    const executions = new Map<unknown, Observable<unknown>>();
    const errors: Record<string, unknown> = {};
    const counts = { arrivals: 0, departures: 0, runs: 0 };
    const sharing: NestInterceptor = {
      intercept(context, next) {
        const user = context.switchToHttp().getRequest<IncomingMessage>().headers.authorization ?? '';
        const execution =
          executions.get(user) ??
          next.handle().pipe(
            tap({ error: (error: unknown) => (errors[user] = error) }),
            finalize(() => executions.delete(user)),
            shareReplay(1),
          );
        executions.set(user, execution);
        counts.arrivals += 1;
        return execution;
      },
    };
    @Controller('report')
    @UseInterceptors(sharing, CacheInterceptor)
    class Reports {
      @Get() @Cached({ public: true, inputs: () => [] }) async find(@Res({ passthrough: true }) reply: unknown) {
        counts.runs += 1;
        await gate.passed;
        throw await fail({
          setHeader: () => void nest.getHttpAdapter().setHeader(reply, 'x-account', 'ann'),
          leave: () => (ann.destroy(), until(() => counts.departures === 2)),
        });
      }
    }
    let nest!: INestApplication;
    const { get, cache } = await startApplication({ controllers: [Reports] }, (app) => (nest = app));
    (nest.getHttpServer() as Server).on('connection', (socket) => socket.once('close', () => counts.departures++));
    const url = `${await nest.getUrl()}/report`;
    const connect = (authorization: string) =>
      httpGet(url, { agent: false, headers: { authorization } }, (each) => each.resume()).on('error', () => undefined);

    const ann = connect('ann');
    await until(() => counts.runs === 1);
    const bob = connect('bob');
    await until(() => cache.stats().collapsed === 1);
    bob.destroy();
    await until(() => counts.departures === 1);
    const reloaded = get('/report', { authorization: 'bob' });
    await until(() => counts.arrivals === 3);
    gate.open();
    return { response: await reloaded, errors, runs: counts.runs };
  }

  const secret = 'ann@example.com is suspended';

  it.each<[string, unknown, Failure]>([
    ['is a 403', new ForbiddenException(secret), () => undefined],
    ['follows a header', new Error(secret), (ann) => ann.setHeader()],
    ['is a string that follows a header', secret, (ann) => ann.setHeader()],
    ["follows the departure of that user's client", new Error(secret), (ann) => ann.leave()],
  ])('receives a neutral 503 without running the handler if the error %s', async (_, error, prepare) => {
    const { response, errors, runs } = await reloadDuring(async (ann) => (await prepare(ann), error));

    expect([response.status, (errors['bob'] as HttpException).cause, runs]).toEqual([503, undefined, 1]);
    expect(inspect([response, errors['bob']], { depth: null, showHidden: true })).not.toContain(secret);
    expect(errors['ann']).toBe(error);
  });

  it.each([new Error('The supplier is down.'), new NotFoundException()])(
    'receives an error that has no owner: %s',
    async (error) => {
      const { errors, runs } = await reloadDuring(() => error);

      expect(errors['bob']).toStrictEqual(error);
      expect(runs).toBe(1);
    },
  );
});
