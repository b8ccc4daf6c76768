import 'reflect-metadata';

import { describe, expect, it } from '@jest/globals';
import { Controller, Get, Header, UseInterceptors, Version, VersioningType, type Type } from '@nestjs/common';

import { adapters, routeApplication } from '../../test/route-application.js';
import { CacheInterceptor } from '../interceptor/cache.interceptor.js';
import { Cached } from '../interceptor/cached.decorator.js';

function Wrapped(metadata: 'copied' | 'lost'): MethodDecorator {
  return (_target, _name, descriptor: PropertyDescriptor): PropertyDescriptor => {
    const original = descriptor.value as () => unknown;
    function wrapper(this: unknown): unknown {
      return original.call(this);
    }
    for (const key of metadata === 'copied' ? Reflect.getMetadataKeys(original) : [])
      Reflect.defineMetadata(key, Reflect.getMetadata(key, original), wrapper);
    return { ...descriptor, value: wrapper };
  };
}

function controllerWith(decorators: MethodDecorator[], result: () => object): Type {
  @Controller('toys')
  @UseInterceptors(CacheInterceptor)
  class Toys {
    async find() {
      return result();
    }
  }
  const descriptor = Object.getOwnPropertyDescriptor(Toys.prototype, 'find');
  Object.defineProperty(Toys.prototype, 'find', Reflect.decorate(decorators, Toys.prototype, 'find', descriptor));
  return Toys;
}

describe.each(adapters)('the order of decorators on %s', (_, adapter) => {
  const start = routeApplication(adapter);

  it.each([
    ['Get, copying wrapper, Cached', [Get(':name'), Wrapped('copied'), Cached()]],
    ['Get, plain wrapper, Cached', [Get(':name'), Wrapped('lost'), Cached()]],
    ['Get, Cached, plain wrapper', [Get(':name'), Cached(), Wrapped('lost')]],
    ['copying wrapper, Get, Cached', [Wrapped('copied'), Get(':name'), Cached()]],
    ['Cached, copying wrapper, Get', [Cached(), Wrapped('copied'), Get(':name')]],
  ])('caches under the key of the path with %s', async (_order, decorators) => {
    let loads = 0;
    const toys = controllerWith(decorators as MethodDecorator[], () => ({ load: ++loads }));
    const { get, cache, warnings } = await start({ controllers: [toys] });

    const before = [await get('/toys/tux'), await get('/toys/tux')];
    await cache.mutate('toys/tux', () => undefined);
    const after = await get('/toys/tux');

    expect([...before, after].map(({ body }) => body)).toEqual(['{"load":1}', '{"load":1}', '{"load":2}']);
    expect(warnings).toEqual([]);
  });

  it.each([
    ['below a wrapper that copies metadata', [Get(), Wrapped('copied'), Cached({ public: true })]],
    ['above a plain wrapper', [Get(), Cached({ public: true }), Wrapped('lost')]],
  ])('caches authenticated requests with @Cached %s', async (_order, decorators) => {
    const { get, warnings } = await start({ controllers: [controllerWith(decorators as MethodDecorator[], () => [])] });
    await get('/toys', { authorization: 'ada' });

    const { headers } = await get('/toys', { authorization: 'bob' });

    expect([headers['cache-status'], warnings]).toEqual([expect.stringContaining('; hit'), []]);
  });

  it.each(['copied', 'lost'] as const)('sees @Version and @Header above a wrapper (metadata %s)', async (metadata) => {
    const controllers = ['1', '2'].map((version) =>
      controllerWith(
        [
          Get(),
          Version(version),
          Header('Vary', 'Origin'),
          Wrapped(metadata),
          Cached({ ignoreHeaders: ['version', 'origin'] }) as MethodDecorator,
        ],
        () => [version],
      ),
    );
    const { get, cache } = await start({ controllers }, (app) =>
      app.enableVersioning({ type: VersioningType.HEADER, header: 'version' }),
    );

    await get('/toys', { version: '1', origin: 'a' });
    await get('/toys', { version: '1', origin: 'b' });
    const { body } = await get('/toys', { version: '2', origin: 'a' });

    expect([body, cache.stats().keys.length]).toEqual(['["2"]', 3]);
  });

  it('caches a wrapped handler that is inherited, but not a method that overrides it', async () => {
    let loads = 0;
    @UseInterceptors(CacheInterceptor)
    class Base {
      @Get() @Wrapped('lost') @Cached({ key: () => 'toys/all' }) async list() {
        return [++loads];
      }
    }
    @Controller('inherits')
    class Inherits extends Base {}
    @Controller('overrides')
    class Overrides extends Base {
      @Get() override list() {
        return super.list();
      }
    }
    const { get } = await start({ controllers: [Inherits, Overrides] });

    const bodies: string[] = [];
    for (const path of ['/inherits', '/inherits', '/overrides', '/overrides']) bodies.push((await get(path)).body);

    expect(bodies).toEqual(['[1]', '[1]', '[2]', '[3]']);
  });

  it.each(['copied', 'lost'] as const)(
    'starts with a wrapped route whose path cannot be a key, and does not cache it (metadata %s)',
    async (metadata) => {
      let loads = 0;
      const toys = controllerWith([Get(['new', 'latest']), Wrapped(metadata), Cached() as MethodDecorator], () => [
        ++loads,
      ]);
      const { get, warnings } = await start({ controllers: [toys] });

      expect([(await get('/toys/new')).body, (await get('/toys/new')).body]).toEqual(['[1]', '[2]']);
      expect(warnings).toEqual([expect.stringMatching(/^Toys\.find is not cached.*Give @Cached a key/)]);
    },
  );
});
