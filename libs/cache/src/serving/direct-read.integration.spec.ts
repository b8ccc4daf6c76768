import 'reflect-metadata';

import { describe, expect, it } from '@jest/globals';
import { CacheModule } from '@nestjs/cache-manager';
import { Controller, Get, UseGuards, UseInterceptors } from '@nestjs/common';

import { request } from '../../test/caches-in-memory.js';
import { adapters, routeApplication } from '../../test/route-application.js';
import { coherentCacheManagerOptions } from '../cache-manager/cache-manager-options.js';
import { CacheInterceptor } from '../interceptor/cache.interceptor.js';
import { Cached } from '../interceptor/cached.decorator.js';
import { CoherentCache } from './coherent-cache.service.js';

const key = 'toys/tux';

@Controller()
@UseInterceptors(CacheInterceptor)
class Toys {
  constructor(private readonly cache: CoherentCache) {}
  @Get('open') @Cached({ key: () => key, public: true }) open() {
    return 'found';
  }
  @Get('guarded') @UseGuards({ canActivate: () => true }) @Cached({ key: () => key }) guarded() {
    return 'found';
  }
  @Get('private') @Cached({ key: () => key, scope: 'private', user: () => 'ada' }) own() {
    return 'found';
  }
  @Get(key) @Cached() byPath() {
    return 'found';
  }
  @Get('peek') peek() {
    return this.cache.get(key) ?? 'missed';
  }
  @Get('load') load() {
    return this.cache.wrap('quotes/tux', () => this.peek());
  }
}

const [english, german, dealer] = [{ 'accept-language': 'en' }, { 'accept-language': 'de' }, { 'x-api-key': 'dealer' }];
const admin = { authorization: 'admin' };

describe.each(adapters)("get of a route's key on %s", (_, adapter) => {
  const start = routeApplication(adapter);
  const bridge = CacheModule.registerAsync({ inject: [CoherentCache], useFactory: coherentCacheManagerOptions });
  const shop = { controllers: [Toys], cache: { isGlobal: true } as object };

  it.each([
    ['/open', english, '/peek', english, 'found', 'found'],
    ['/open', english, '/peek', german, 'missed', 'missed'],
    ['/open', {}, '/peek', dealer, 'missed', 'missed'],
    ['/open', dealer, '/peek', {}, 'missed', 'missed'],
    ['/open', dealer, '/peek', dealer, 'found', 'missed'],
    ['/open', dealer, '/load', dealer, 'missed', 'missed'],
    ['/open', admin, '/peek', {}, 'missed', 'missed'],
    ['/open', { host: 'north' }, '/peek', { host: 'south' }, 'missed', 'missed'],
    ['/guarded', {}, '/peek', {}, 'missed', 'missed'],
    ['/private', {}, '/peek', {}, 'missed', 'missed'],
    ['/toys/tux', {}, '/peek', {}, 'missed', 'missed'],
  ])('after %s %j, in %s %j, is %s with a bridge and %s without', async (route, first, path, second, ...expected) => {
    const bodies = [];

    for (const imports of [[bridge], []]) {
      const { get } = await start({ ...shop, imports });
      await get(route, first);
      bodies.push((await get(path, second)).body);
    }

    expect(bodies).toEqual(expected);
  });

  it.each([
    [[english, german], 'found'],
    [[dealer], undefined],
    [[admin], undefined],
    [[{ host: 'north' }, { host: 'south' }], undefined],
  ])('outside a request, after requests with %j, returns %s', async (clients, expected) => {
    const { get, cache } = await start(shop);
    for (const headers of clients) await get('/open', headers);

    expect(await request(async () => cache.get(key))).toBe(expected);
    expect(cache.stats().keys).toHaveLength(expected === undefined ? 0 : clients.length);
  });

  it('misses in a request that a global guard might reject on the route', async () => {
    const { get } = await start({ ...shop, imports: [bridge] }, (app) =>
      app.useGlobalGuards({ canActivate: () => true }),
    );
    await get('/open');

    expect((await get('/peek')).body).toBe('missed');
  });

  it('lists keys that invalidate their entries', async () => {
    const { get, cache } = await start(shop);
    for (const headers of [english, german]) await get('/open', headers);
    const [first = '', second] = cache.stats().keys;

    cache.invalidate(first);

    expect(cache.stats().keys).toEqual([second]);
  });
});
