import 'reflect-metadata';

import { EventEmitter } from 'node:events';
import { Readable } from 'node:stream';
import { setImmediate } from 'node:timers/promises';

import { describe, expect, it } from '@jest/globals';
import {
  NotFoundException,
  StreamableFile,
  UseFilters,
  UseInterceptors,
  type ExceptionFilter,
  type HttpException,
} from '@nestjs/common';

import { inOneProcess } from '../../../test/caches-in-memory.js';
import { after, isHit, oneRoute, requestOf } from '../../../test/one-route.js';
import { adapters, routeApplication } from '../../../test/route-application.js';
import { CacheInterceptor } from '../../interceptor/cache.interceptor.js';
import { Cached } from '../../interceptor/cached.decorator.js';
import { createGate } from '../../testing/gate.js';
import { ManualScheduler } from '../../testing/manual-scheduler.js';

class Report extends StreamableFile {
  readonly labels = ['prices'];
  override getHeaders() {
    return { ...super.getHeaders(), disposition: this.labels.join() };
  }
}

class PrivateReport extends StreamableFile {
  readonly #label = 'prices';
  override getHeaders() {
    return { ...super.getHeaders(), disposition: this.#label };
  }
}

class LoudReport extends StreamableFile {
  override getStream() {
    return Readable.from(super.getStream().map((chunk) => `${String(chunk)}!`));
  }
}

describe.each(adapters)('the callers of a cached route, on %s,', (_, adapter) => {
  const start = routeApplication(adapter);
  const options = () => ({ disposition: 'prices' });
  const source = () => Readable.from([Buffer.from('tux')]);

  it.each([
    ['a file', () => new StreamableFile(source(), options()), 'tux', true],
    ['a subclass', () => new Report(source()), 'tux', true],
    ['a subclass that is too long to store', () => new Report(Readable.from(['tux', 'foxes'])), 'tuxfoxes', false],
    ['a subclass with a private field', () => new PrivateReport(source()), 'tux', false],
    ['a subclass that transforms its source', () => new LoudReport(source(), options()), 'tux!', false],
  ])('each receive their own instance of %s', async (_, download, body, isStored) => {
    let calls = 0;
    const nameFirst = after((file: Report) => {
      if (++calls > 1) return file;
      file.options.disposition = 'for Ada';
      file.labels?.push('for Ada');
      return file;
    });
    const route = oneRoute([UseInterceptors(nameFirst, CacheInterceptor), Cached()], async () => download());
    const { get } = await start({ controllers: [route], cache: { streamBytesMax: 5 } });
    const first = await get('/toys');

    const second = await get('/toys');

    expect([first.body, second.body]).toEqual([body, body]);
    expect([second.headers['content-disposition'], isHit(second)]).toEqual(['prices', isStored]);
  });

  it('each receive their own exception from one load', async () => {
    const gate = createGate();
    let loads = 0;
    const filter: ExceptionFilter<HttpException> = {
      catch(error, host) {
        const body = error.getResponse() as { id?: unknown };
        body.id ??= requestOf(host as never).headers['x-request-id'];
        host.switchToHttp().getResponse().status(error.getStatus()).send(JSON.stringify(body));
      },
    };
    const route = oneRoute([UseFilters(filter), UseInterceptors(CacheInterceptor), Cached()], async () => {
      loads += 1;
      await gate.passed;
      throw new NotFoundException();
    });
    const { get, cache } = await start({ controllers: [route], cache: { fillTimeoutMs: 60_000 } });

    const responses = Promise.all(['a', 'b', 'c'].map((id) => get('/toys', { 'x-request-id': id })));
    while (cache.stats().collapsed < 2) await setImmediate();
    gate.open();

    expect((await responses).map(({ status, body }) => `${status} ${JSON.parse(body).id}`)).toEqual([
      '404 a',
      '404 b',
      '404 c',
    ]);
    expect(loads).toBe(1);
  });
});

describe('the callers of wrap that share a failed load', () => {
  class SupplierError extends Error {
    readonly #supplier = 'Acme';
    get supplier() {
      return this.#supplier;
    }
  }

  async function fail(create: () => unknown) {
    const { reader } = inOneProcess(new ManualScheduler());
    const thrown: unknown[] = [];
    const load = () => setImmediate().then(() => Promise.reject(thrown[thrown.push(create()) - 1]));
    const call = () => reader.wrap('toys/tux', load).catch((error: unknown) => error);
    return { errors: (await Promise.all([call(), call(), call()])) as Record<string, object>[], thrown };
  }

  it.each<[string, () => object]>([
    ['an HttpException', () => new NotFoundException({ details: [] }, { cause: new Error('No row.') })],
    ['a body with a part that cannot be copied', () => new NotFoundException({ socket: new EventEmitter() })],
    [
      'an error with a socket',
      () => Object.assign(new TypeError('Down.'), { socket: new EventEmitter(), response: {} }),
    ],
    ['a DOMException', () => Object.assign(new DOMException('Late.', 'TimeoutError'), { response: {} })],
    ['a plain object', () => ({ statusCode: 404, response: {} })],
  ])('each receive an equal error of their own, for %s', async (_, create) => {
    const { errors, thrown } = await fail(create);

    const describeError = (error: Record<string, unknown>) => [
      Object.getPrototypeOf(error),
      { ...error },
      ...['name', 'message', 'stack', 'cause'].map((name) => error[name]),
    ];
    expect([thrown.length, errors[0] === thrown[0]]).toEqual([1, true]);
    expect(errors.map(describeError)).toEqual(Array(3).fill(describeError(thrown[0] as never)));
    expect(new Set(errors.flatMap((error) => [error, error['response']])).size).toBe(6);
  });

  it.each<[string, (cause: Error) => unknown, (held: never) => unknown]>([
    ['an error', (cause) => cause, (cause) => cause],
    ['the cause of a cause', (cause) => new Error('No toy.', { cause }), ({ cause }) => cause],
    ['one of several errors', (cause) => new AggregateError([cause]), ({ errors }) => errors[0]],
    ['an error that refers to itself', (cause) => Object.assign(cause, { cause }), ({ cause }) => cause],
  ])('each receive their own cause, with the same socket, if it is %s', async (_, wrap, unwrap) => {
    const socket = new EventEmitter();
    const create = () => new Error('Failed.', { cause: wrap(Object.assign(new TypeError('Down.'), { socket })) });

    const causes = (await fail(create)).errors.map(({ cause }) => unwrap(cause as never) as Record<string, unknown>);

    expect(new Set(causes).size).toBe(3);
    expect(causes.map((cause) => [String(cause), cause['socket'] === socket])).toEqual(
      Array(3).fill(['TypeError: Down.', true]),
    );
  });

  it('each run their own load if the error has private fields', async () => {
    const { errors } = await fail(() => new SupplierError());

    expect([new Set(errors).size, errors.map((error) => error['supplier'])]).toEqual([3, Array(3).fill('Acme')]);
  });
});
