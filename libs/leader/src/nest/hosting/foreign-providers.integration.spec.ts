import { describe, expect, it } from '@jest/globals';
import { type DynamicModule, type Provider, Scope, type Type } from '@nestjs/common';
import type { DiscoveryService } from '@nestjs/core';
import { OnDeposed } from '../decorators/leadership-hooks.decorator.js';
import { LeaderCron } from '../../jobs/nest/leader-cron.decorator.js';
import { LeaderInterval } from '../../jobs/nest/leader-interval.decorator.js';
import { findSchedulerRegistry } from '../../jobs/nest/scheduler-registry.js';
import {
  calls,
  clock,
  everyTenSeconds,
  finished,
  jobs,
  provider,
  sleep,
  start,
  stop,
  warnings,
} from '../../../test/jobs/job-application.js';
import { mikroOrmWarning } from './mikro-orm-warning.js';

const moduleOf = (providers: Provider[], rest: Partial<DynamicModule> = {}): DynamicModule => ({
  module: class Feature {},
  providers,
  ...rest,
});
const discovering = (...instances: unknown[]): DiscoveryService =>
  ({ getProviders: () => instances.map((instance) => ({ instance })) }) as unknown as DiscoveryService;

function fail(): never {
  throw new Error('there is no request');
}

/** Returns a proxy that throws on every access, except for the properties that Nest itself reads. */
function hostileProxy(): object {
  const readByNest = /^(then|constructor|on(Module|Application)\w+|beforeApplicationShutdown)$/;
  const get = (_target: object, name: string | symbol): unknown => (readByNest.test(String(name)) ? undefined : fail());
  return new Proxy({}, new Proxy({}, { get: (_handler, trap) => (trap === 'get' ? get : fail) }));
}

describe('an unusual Nest provider that LeaderModule encounters while scanning the application', () => {
  const getters = { doesExist: { get: fail }, config: { get: fail } };

  it.each<[string, () => unknown]>([
    ['a proxy that throws', hostileProxy],
    ['an object with getters that throw', () => Object.defineProperties({}, getters)],
    ['an object without a prototype', () => Object.create(null) as object],
    ['a frozen object', () => Object.freeze(new Map())],
    ['a primitive', () => 7],
    ['null', () => null],
  ])('does not prevent the jobs of other providers from running when its value is %s', async (_what, useFactory) => {
    const providers = [
      { provide: 'singleton', useFactory },
      { provide: 'per request', useFactory, scope: Scope.REQUEST },
    ];

    await start([everyTenSeconds()], { modules: [moduleOf(providers)], hasScheduleModule: false });
    await clock.advance(10_000);

    expect(calls).toHaveLength(1);
  });

  it('is not mistaken for the SchedulerRegistry if it returns a function for every property', () => {
    expect(findSchedulerRegistry(discovering(new Proxy({}, { get: () => fail })))).toBeUndefined();
  });

  it('still has its jobs run if it is wrapped in a transparent proxy', async () => {
    const Reports = everyTenSeconds();

    await start([], { modules: [moduleOf([{ provide: Reports, useValue: new Proxy(new Reports() as object, {}) }])] });
    await clock.advance(10_000);

    expect(calls).toHaveLength(1);
  });
});

describe('an application shutdown', () => {
  class Pool {
    constructor() {
      Object.freeze(this);
    }

    onModuleDestroy(): void {
      calls.push('pool destroyed');
    }
  }

  class Reports {
    @LeaderCron('0 3 * * *', { name: 'report', graceMs: 10_000 })
    async write(): Promise<void> {
      calls.push('job started');
      await sleep(3000);
      calls.push('job ended');
    }
  }

  class Subscriptions {
    @OnDeposed()
    async close(): Promise<void> {
      await sleep(1000);
      calls.push('deposed');
    }
  }

  const places: [string, (work: Type) => [Type[], DynamicModule[]]][] = [
    ['the same module', (work) => [[], [moduleOf([work, Pool])]]],
    ['an imported module', (work) => [[work], [moduleOf([Pool])]]],
    ['a global module', (work) => [[], [moduleOf([work]), moduleOf([Pool], { global: true })]]],
    ['a sibling module', (work) => [[], [moduleOf([work]), moduleOf([Pool])]]],
    ['the root module', (work) => [[Pool], [moduleOf([work], { global: true })]]],
  ];

  it.each(places)(
    'lets a running job finish before it destroys a provider, when that provider is in %s',
    async (_place, arrange) => {
      const [providers, modules] = arrange(Reports);
      await start(providers, { modules });
      await finished(jobs.run('report'));
      await clock.until(() => calls.length > 0, 'the job has started');

      await stop();

      expect(calls).toEqual(['job started', 'job ended', 'pool destroyed']);
    },
  );

  it.each(places)(
    'lets @OnDeposed finish before it destroys a provider, when that provider is in %s',
    async (_place, arrange) => {
      const [providers, modules] = arrange(Subscriptions);
      await start(providers, { modules });

      await stop();

      expect(calls).toEqual(['deposed', 'pool destroyed']);
    },
  );
});

describe('the startup warnings', () => {
  it.each([
    [3_600_000.5, {}, 1],
    [3_599_999.5, {}, 0],
    [86_400_000, {}, 0],
    [86_400_000.5, { record: false }, 0],
  ])(
    'flag a @LeaderInterval of an hour or more that cannot be recorded, because each new leader restarts its timer (%d ms, options %j: %d warnings)',
    async (intervalMs, options, count) => {
      await start([provider(LeaderInterval(intervalMs, options))]);

      expect(warnings.filter((text) => /Reports.write cannot be recorded.*may never run/.test(text))).toHaveLength(
        count,
      );
    },
  );

  it.each([
    ['no ignoreSchema', { dbName: 'shop' }, true],
    ['another schema in ignoreSchema', { dbName: 'shop', schemaGenerator: { ignoreSchema: ['auth'] } }, true],
    ["the group's schema in ignoreSchema", { dbName: 'shop', schemaGenerator: { ignoreSchema: ['jobs'] } }, false],
    ['another database', { dbName: 'archive' }, false],
  ])(
    "recommend MikroORM's ignoreSchema option only if MikroORM would otherwise manage LeaderModule's database schema (MikroORM with %s)",
    (_what, options: Record<string, unknown>, warns) => {
      const config = { get: (name: string) => options[name], getDriver: fail, getNamingStrategy: fail };

      const warning = mikroOrmWarning(discovering(hostileProxy(), { config }), { database: 'shop', schema: 'jobs' });

      expect(warning).toEqual(warns ? expect.stringContaining('ignoreSchema: ["jobs"]') : undefined);
    },
  );
});
