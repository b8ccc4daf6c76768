import { describe, expect, it } from '@jest/globals';
import type { DynamicModule, Provider, Type } from '@nestjs/common';
import { LazyModuleLoader } from '@nestjs/core';
import { createObserveModule } from '@nestjs/observe';
import { OnElected } from '../decorators/leadership-hooks.decorator.js';
import { LeaderInterval } from '../../jobs/nest/leader-interval.decorator.js';
import { app, calls, clock, everyTenSeconds, finished, start } from '../../../test/jobs/job-application.js';

// Only ObserveModule sends telemetry, and no application here imports it.
const { ObserveInstrument: instrument } = createObserveModule();

class Mailer {
  @OnElected()
  elected(): void {
    calls.push('elected');
  }

  @LeaderInterval(10_000)
  send(): void {
    calls.push('sent');
  }
}

const moduleOf = (providers: Provider[], rest: Partial<DynamicModule> = {}): DynamicModule => ({
  module: class Feature {},
  providers,
  ...rest,
});
const secondToken = (type: Type): Provider => ({ provide: 'second', inject: [type], useFactory: (same) => same });
const values = (...instances: object[]): Provider[] =>
  instances.map((useValue, position) => ({ provide: `value ${position}`, useValue }));

async function callsWith(providers: Provider[], options: Parameters<typeof start>[1] = { instrument }) {
  await start([], { modules: [moduleOf(providers)], ...options });
  await clock.advance(15_000);
  return calls.toSorted();
}

describe("an application whose providers Nest's instrument option replaces with proxies", () => {
  it.each<[string, Provider[]]>([
    ['one token', [Mailer]],
    ['a factory that returns it', [Mailer, secondToken(Mailer)]],
    ['such a factory that comes first', [secondToken(Mailer), Mailer]],
    ['an alias', [Mailer, { provide: 'alias', useExisting: Mailer }]],
    ['two values', values(...Array<object>(2).fill(new Mailer()))],
  ])('runs the hooks and intervals of an instance once if it has %s', async (_, providers) => {
    expect(await callsWith(providers)).toEqual(['elected', 'sent']);
  });

  it('runs them once if a lazily loaded module provides the instance again', async () => {
    await start([], { modules: [moduleOf([Mailer], { global: true, exports: [Mailer] })], instrument });

    await finished(app?.get(LazyModuleLoader).load(() => moduleOf([secondToken(Mailer)])) as Promise<unknown>);
    await clock.advance(15_000);

    expect(calls).toEqual(['elected', 'sent']);
  });

  it.each<[string, (first: Mailer) => object]>([
    ['of one class', () => new Mailer()],
    ['of which one is frozen', () => Object.freeze(new Mailer())],
  ])('runs them for each of two instances %s', async (_, createSecond) => {
    const first = new Mailer();

    expect(await callsWith(values(first, createSecond(first)))).toEqual(['elected', 'elected', 'sent', 'sent']);
  });

  it.each([Object.freeze, Object.seal])('rejects an instance with two tokens after %p', async (lock) => {
    const mailer = lock(new Mailer());

    await expect(callsWith(values(mailer, mailer))).rejects.toThrow('Mailer is frozen or sealed');
  });

  it('runs them once for a frozen instance with an alias', async () => {
    const providers = [...values(Object.freeze(new Mailer())), { provide: 'alias', useExisting: 'value 0' }];

    expect(await callsWith(providers)).toEqual(['elected', 'sent']);
  });

  it('runs them for each of two frozen instances that differ', async () => {
    const mailers = ['a', 'b'].map((tenant) => Object.freeze(Object.assign(new Mailer(), { tenant })));

    expect(await callsWith(values(...mailers))).toEqual(['elected', 'elected', 'sent', 'sent']);
  });

  it('leaves no property on a provider, and writes none to a provider without hooks or jobs', async () => {
    const written: unknown[] = [];
    const other = new Proxy(new (class Other {})(), { defineProperty: (_, name) => written.push(name) > 0 });
    const mailer = new Mailer();

    await callsWith(values(mailer, mailer, other));

    expect([Reflect.ownKeys(mailer), written]).toEqual([[], []]);
  });

  it('still rejects a class with jobs that two modules provide', async () => {
    const Reports = everyTenSeconds();
    const modules = [0, 1].map(() => moduleOf([secondToken(Reports), Reports]));

    await expect(start([], { modules, instrument })).rejects.toThrow('would run 2 times');
  });
});

it('without the instrument option, two proxies of one object both run, and nothing is written to it', async () => {
  const written: unknown[] = [];
  const mailer = new Mailer();
  const proxy = () => new Proxy(mailer, { defineProperty: (_, name) => written.push(name) > 0 });

  const found = await callsWith(values(proxy(), proxy()), { instrument: undefined });

  expect([found, written]).toEqual([['elected', 'elected', 'sent', 'sent'], []]);
});
