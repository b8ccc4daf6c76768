import 'reflect-metadata';

import { AsyncLocalStorage } from 'node:async_hooks';
import { once } from 'node:events';
import { request as httpRequest, ServerResponse, type IncomingMessage } from 'node:http';

import { afterEach, describe, expect, it } from '@jest/globals';
import { All, Controller, Res, UseInterceptors, type INestApplication } from '@nestjs/common';
import { Test } from '@nestjs/testing';

import { acrossTwo, stopInstances } from '../../test/caches-in-memory.js';
import { isHit, oneRoute } from '../../test/one-route.js';
import { adapters, routeApplication } from '../../test/route-application.js';
import { CacheInterceptor } from '../interceptor/cache.interceptor.js';
import { Cached } from '../interceptor/cached.decorator.js';
import { nodeRequestOf } from '../interceptor/node-request.js';
import { CacheInvalidationModule } from '../invalidation/cache-invalidation.module.js';
import { CoherentCacheModule } from '../module/coherent-cache.module.js';
import { createGate } from '../testing/gate.js';
import { ManualScheduler } from '../testing/manual-scheduler.js';
import { CoherentCache } from './coherent-cache.service.js';
import { enterRequest } from './request-writes.js';

const invalidations: Record<string, (cache: CoherentCache) => unknown> = {
  mutate: (cache) => cache.mutate('toys/index', () => undefined),
  'a nested mutate': (cache) => cache.mutate([], () => cache.mutate('toys/index', () => undefined)),
  'a mutate that throws': (cache) => cache.mutate('toys/index', () => Promise.reject(new Error())).catch(() => 0),
  invalidate: (cache) => cache.invalidate('toys/index'),
  clear: (cache) => cache.clear(),
};

function writeController(work: (response: ServerResponse) => unknown) {
  @Controller()
  class Writes {
    @All('write')
    async write(@Res({ passthrough: true }) response: object) {
      await work(nodeRequestOf(response) as ServerResponse);
    }
  }
  return Writes;
}

describe.each(adapters)('a request that invalidates a key inside its transaction, on %s', (_, adapter) => {
  const start = routeApplication(adapter);

  async function startShop(work: (response: ServerResponse) => unknown) {
    const row = { price: 10 };
    let app: INestApplication | undefined;
    const toys = oneRoute([UseInterceptors(CacheInterceptor), Cached()], async () => row.price);
    const shop = await start({ controllers: [toys, writeController(work)] }, (started) => (app = started));
    const url = `${await app?.getUrl()}/write`;
    const body = { headers: { 'content-type': 'application/json' }, body: '{}' };
    const send = (method = 'POST') => fetch(url, { method, ...(method !== 'GET' && body) });
    const read = async () => {
      const response = await shop.get('/toys');
      return [response.body, isHit(response)];
    };
    return { ...shop, row, url, send, read };
  }

  it.each(Object.entries(invalidations))('leaves no value from before the commit, with %s', async (_, invalidate) => {
    const { cache, row, send, read } = await startShop(async () => {
      await invalidate(cache);
      await read();
      row.price = 12;
    });

    await send();

    expect([await read(), await read()]).toEqual([
      ['12', false],
      ['12', true],
    ]);
  });

  it('does so even if its client has left before the commit', async () => {
    const [invalidated, responded] = [createGate(), createGate()];
    const { cache, row, url, read } = await startShop(async (response) => {
      cache.invalidate('toys/index');
      const closed = once(response, 'close');
      invalidated.open();
      await closed;
      await read();
      row.price = 12;
      const end = response.end.bind(response) as (...parameters: unknown[]) => ServerResponse;
      response.end = (...parameters: unknown[]) => (responded.open(), end(...parameters));
    });
    const client = httpRequest(url, { method: 'POST', agent: false }).on('error', () => undefined);

    client.end();
    await invalidated.passed;
    client.destroy();
    await responded.passed;

    expect(await read()).toEqual(['12', false]);
  });

  it('neither receives a hit nor stores an uncommitted row, once it has invalidated a key', async () => {
    const seen: unknown[] = [];
    const { cache, send } = await startShop(async () => {
      seen.push(await cache.wrap('rates/eur', () => 2));
      await cache.mutate('prices/tux', () => undefined);
      seen.push(await cache.wrap('rates/eur', () => 3), await cache.wrap('totals/all', () => 99));
    });
    await cache.wrap('rates/eur', () => 1);

    await send();

    expect([...seen, cache.get('rates/eur'), cache.get('totals/all')]).toEqual([1, 3, 99, 1, undefined]);
  });

  it.each([
    ['PUT', false],
    ['DELETE', false],
    ['GET', true],
  ])('invalidates again unless it is a read (%s; the entry remains: %s)', async (method, remains) => {
    const { cache, send, read } = await startShop(() => (cache.invalidate('toys/index'), read()));

    await send(method);

    expect(await read()).toEqual(['10', remains]);
  });

  it('does not affect the work that it leaves behind', async () => {
    const responded = createGate();
    let later: Promise<unknown> | undefined;
    const { cache, send } = await startShop(() => {
      cache.invalidate('toys/index');
      later = responded.passed.then(() => cache.wrap('rates/eur', () => 1));
    });

    await send();
    responded.open();
    await later;

    expect(cache.get('rates/eur')).toBe(1);
  });

  it('is covered in a testing module, where the cache starts before the adapter', async () => {
    const imports = [CoherentCacheModule.forRoot({ instances: 'one', metrics: false })];
    const controllers = [writeController(() => (cache.invalidate('toys/tux'), cache.wrap('toys/tux', () => 99)))];
    const app = (await Test.createTestingModule({ imports, controllers }).compile()).createNestApplication(adapter());
    const cache: CoherentCache = app.get(CoherentCache);
    await app.listen(0, '127.0.0.1');

    await fetch(`${await app.getUrl()}/write`, { method: 'POST' });
    const held = cache.get('toys/tux');
    await app.close();

    expect(held).toBeUndefined();
  });

  it('is not a request that delivers an invalidation', async () => {
    let app: INestApplication | undefined;
    const imports = [
      CacheInvalidationModule.forRootAsync({
        inject: [CoherentCache],
        useFactory: (cache: CoherentCache) => ({ cache, auth: 'none' }),
      }),
    ];
    const { cache } = await start({ imports, cache: { isGlobal: true } as object }, (started) => (app = started));

    const { status } = await fetch(`${await app?.getUrl()}/cache/toys/tux`, { method: 'DELETE' });

    expect([status, cache.runtime.invalidations.of('manual', 'unchanged')]).toEqual([204, 1]);
  });
});

describe('the second invalidation of a request on one of several instances', () => {
  afterEach(stopInstances);

  async function begin() {
    const time = new ManualScheduler();
    const { reader, writer } = acrossTwo(time);
    await time.advance(100);
    const response = new ServerResponse({ method: 'POST' } as IncomingMessage);
    const inRequest = await new Promise<ReturnType<typeof AsyncLocalStorage.snapshot>>((resolve) =>
      enterRequest(writer.runtime, response.req, response, () => resolve(AsyncLocalStorage.snapshot())),
    );
    await inRequest(() => writer.mutate('toys/tux', () => undefined));
    const isRemovedBy = async (step: () => unknown): Promise<boolean> => {
      expect([await reader.wrap('toys/tux', () => 10), reader.get('toys/tux')]).toEqual([10, 10]);
      await step();
      await time.advance(1);
      return reader.get('toys/tux') === undefined;
    };
    return { time, writer, response, inRequest, isRemovedBy };
  }

  it('reaches the others with the first part and the end of a streamed response', async () => {
    const { response, isRemovedBy } = await begin();
    const write = () => response.write('part');

    expect([await isRemovedBy(write), await isRemovedBy(write), await isRemovedBy(() => response.end())]).toEqual([
      true,
      false,
      true,
    ]);
  });

  it('costs a request that streams its progress no more than one invalidation for each key and part', async () => {
    const { writer, response, inRequest } = await begin();
    const count = () => writer.runtime.invalidations.of('manual', 'unchanged');
    const before = count();

    for (let row = 0; row < 100; row++) {
      await inRequest(async () => writer.invalidate(`rows/${row}`));
      response.write('part');
    }

    expect(count() - before).toBeLessThan(210);
  });

  it('happens a minute after the client has left, if the application never responds', async () => {
    const { time, writer, response, inRequest, isRemovedBy } = await begin();
    response.emit('close');
    await time.advance(59_990);

    expect(await isRemovedBy(() => time.advance(10))).toBe(true);
    await inRequest(() => writer.wrap('rates/eur', () => 1));
    expect(writer.get('rates/eur')).toBe(1);
  });
});
