import 'reflect-metadata';

import { setImmediate } from 'node:timers/promises';

import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import {
  All,
  Controller,
  Logger,
  Param,
  UseGuards,
  UseInterceptors,
  UsePipes,
  type INestApplication,
} from '@nestjs/common';
import { Test } from '@nestjs/testing';
import { createCache, type Cache } from 'cache-manager';
import { defer, from, mergeMap } from 'rxjs';

import { acrossTwo, inOneProcess, request, stopInstances } from '../../test/caches-in-memory.js';
import { Cached, CacheInterceptor, CoherentCache, CoherentCacheModule } from '../index.js';
import { createGate } from '../testing/gate.js';
import { ManualScheduler } from '../testing/manual-scheduler.js';
import { coherentCacheManagerOptions } from './cache-manager-options.js';

const key = 'tokens/supplier';
const managerOf = (of: CoherentCache) => createCache(coherentCacheManagerOptions(of));
let time: ManualScheduler;
let cache: CoherentCache;
let other: CoherentCache;
let manager: Cache;
let app: INestApplication | undefined;

beforeEach(async () => {
  time = new ManualScheduler();
  ({ reader: other, writer: cache } = acrossTwo(time));
  manager = managerOf(cache);
  await time.advance(100);
  await other.wrap(key, () => 'theirs');
});
afterEach(async () => {
  await app?.close();
  app = undefined;
  stopInstances();
  jest.restoreAllMocks();
});

const miss = () => manager.get(key);
const set = () => manager.set(key, 'ours');
const token = async () => (await miss()) ?? set();
const nothing = async () => 'nothing';
const wrap = (load: () => unknown, name = 'a') => cache.wrap(`pages/${name}`, load);

async function outcome(): Promise<string> {
  await cache.acknowledged();
  expect(cache.get(key)).toBe('ours');
  return other.get(key) === 'theirs' ? 'keeps' : 'removes';
}

describe('a set in a wrap function', () => {
  it.each<[string, string, () => Promise<unknown>]>([
    ['keeps', 'after a miss', () => wrap(token)],
    ['keeps', "in cache-manager's wrap", () => wrap(() => manager.wrap(key, () => 'ours'))],
    ['keeps', 'after a miss in a helper', () => wrap(() => setImmediate().then(miss).then(set))],
    ['keeps', 'after concurrent misses', () => wrap(() => Promise.all([token(), token()]))],
    ['keeps', 'that is not awaited', () => wrap(async () => void ((await miss()) ?? set()))],
    ['keeps', 'after a miss in an inner wrap', () => wrap(() => wrap(miss, 'b').then(set))],
    ['keeps', 'after a miss in an outer wrap', () => wrap(() => miss().then(() => wrap(set, 'b')))],
    ['removes', 'without a miss', () => wrap(set)],
    ['removes', 'after a miss of another key', () => wrap(() => manager.get('tokens/bank').then(set))],
    ['removes', 'after another set', () => wrap(() => token().then(set))],
    ['removes', 'after a miss outside', () => miss().then(() => wrap(set))],
    ['removes', 'after a miss in another run', () => wrap(miss, 'b').then(() => wrap(set))],
    ['removes', 'inside mutate', () => cache.mutate([], () => wrap(token)).then(() => wrap(token))],
  ])("%s another instance's value %s", async (expected, _, run) => {
    await request(run);

    expect(await outcome()).toBe(expected);
  });

  it("removes another instance's value once the function has returned", async () => {
    const gate = createGate();
    let late: unknown;
    await wrap(() => miss().then(() => void (late = gate.passed.then(set))));

    gate.open();
    await late;

    expect(await outcome()).toBe('removes');
  });

  it('still removes the local entries that have missed the key', async () => {
    await wrap(() => cache.get(key) ?? 'no token', 'b');

    await wrap(token);

    expect([cache.get('pages/a'), cache.get('pages/b')]).toEqual(['ours', undefined]);
  });

  it('does not warn of a token that changes whenever it expires', async () => {
    const warn = jest.spyOn(Logger.prototype, 'warn');

    for (let round = 0; round < 10; round++) {
      await wrap(() => manager.wrap(key, () => `token ${round}`, 50), String(round));
      await time.advance(50);
    }

    expect(warn).not.toHaveBeenCalled();
  });
});

describe('a set in a request for a cached route', () => {
  type Step = () => Promise<unknown>;
  const cached = () => Cached({ key: () => 'pages/a' }) as MethodDecorator;
  const guard = (step: Step) => UseGuards({ canActivate: () => step().then(() => true) });
  const before = (step: Step) => UseInterceptors({ intercept: (_, next) => step().then(() => next.handle()) });
  const after = (step: Step) => UseInterceptors({ intercept: (_, next) => next.handle().pipe(mergeMap(step)) });
  const wrapper =
    (step: Step): MethodDecorator =>
    (_target, _name, descriptor: PropertyDescriptor) => {
      const method = descriptor.value;
      descriptor.value = async () => (await step(), method());
    };

  async function send(decorators: MethodDecorator[], value: () => unknown, init: RequestInit): Promise<void> {
    @Controller()
    @UseInterceptors(CacheInterceptor)
    class Pages {}
    Param('name')(Pages.prototype, 'page', 0);
    const method = { value, configurable: true, writable: true };
    const decorated = Reflect.decorate([All(':name'), ...decorators], Pages.prototype, 'page', method);
    Object.defineProperty(Pages.prototype, 'page', decorated);
    const imports = [CoherentCacheModule.forRoot({ instances: 'one', metrics: false })];
    const builder = Test.createTestingModule({ imports, controllers: [Pages] });
    app = (await builder.overrideProvider(CoherentCache).useValue(cache).compile()).createNestApplication();
    await app.listen(0, '127.0.0.1');
    expect((await fetch(`${await app.getUrl()}/a`, init)).ok).toBe(true);
  }

  describe.each([
    ['loads', {}],
    ['bypasses the cache', { cookie: 'a=1' }],
  ])('that %s', (_, headers) => {
    it.each<[string, string, MethodDecorator[], () => unknown]>([
      ['keeps', 'the method', [cached()], token],
      ['keeps', 'a lazy observable', [cached()], () => defer(token)],
      ['keeps', 'an eager observable', [cached()], () => from(token())],
      ['keeps', 'a promised observable', [cached()], () => miss().then(() => defer(set))],
      ['keeps', 'a wrapped method', [wrapper(nothing), cached()], token],
      ['keeps', 'a method behind an interceptor', [before(nothing), cached()], token],
      ['keeps', 'a decorator below @Cached', [cached(), wrapper(token)], nothing],
      ['removes', 'a method without @Cached', [], () => token()],
      ['removes', 'a guard', [guard(token), cached()], nothing],
      ['removes', 'a pipe', [UsePipes({ transform: token }), cached()], nothing],
      ['removes', 'an interceptor', [before(token), cached()], nothing],
      ['removes', 'an interceptor after an observable', [after(token), cached()], () => defer(nothing)],
      ['removes', "an interceptor, after the method's miss", [after(set), cached()], () => defer(miss)],
      ['removes', 'a decorator above @Cached', [wrapper(token), cached()], nothing],
      ['removes', "the method, after a guard's miss", [guard(miss), cached()], set],
    ])("%s another instance's value in %s", async (expected, _place, decorators, method) => {
      await send(decorators, method, { headers });

      expect(await outcome()).toBe(expected);
    });
  });

  it("removes another instance's value in a POST, on which @Cached has no effect", async () => {
    await send([cached()], token, { method: 'POST' });

    expect(await outcome()).toBe('removes');
  });
});

it('warns once that the iterator is local, and only with several instances', async () => {
  const warn = jest.spyOn(Logger.prototype, 'warn').mockImplementation(() => undefined);

  for (const each of [manager, manager, managerOf(inOneProcess(time).reader)])
    await each.stores[0]?.iterator?.(undefined).next();

  expect(warn.mock.calls).toEqual([[expect.stringContaining("only this instance's entries")]]);
});
