import 'reflect-metadata';
import { setTimeout as sleep } from 'node:timers/promises';

import { describe, expect, it } from '@jest/globals';
import { Injectable, type DynamicModule, type Provider } from '@nestjs/common';
import { Test } from '@nestjs/testing';
import { OnDeposed } from '@quorumkit/leader';
import { LeaderTestingModule } from '@quorumkit/leader/testing';
import { Registry } from 'prom-client';

import type { InstanceOptions } from '../instances/instance-options.js';
import { CoherentCacheModule } from '../module/coherent-cache.module.js';
import { CoherentCache } from '../serving/coherent-cache.service.js';
import { acrossInstances } from './across-instances.js';

async function start(others: DynamicModule[], options: InstanceOptions = {}, providers: Provider[] = []) {
  const metrics = new Registry();
  const instances = acrossInstances({ waitMs: 600_000, ...options });
  const imports = [CoherentCacheModule.forRoot({ instances, metrics }), ...others];
  return { app: await (await Test.createTestingModule({ imports, providers }).compile()).init(), metrics };
}

describe('acrossInstances', () => {
  it('finds a group that is not global, and says why it does not cache', async () => {
    const { app, metrics } = await start([LeaderTestingModule.forGroups({ isGlobal: false })], { serve: false });
    const cache = app.get(CoherentCache);

    await cache.mutate('toys/' + 'tux', () => 12);
    const [{ because }, text] = [cache.explain('toys/tux'), await metrics.metrics()];
    await app.close();

    expect(because).toContain('serve: false');
    expect(text).toContain('cache_instance_state{cache="cache",state="tells_only"} 1');
    expect(text).toContain('cache_changes_total{cache="cache",outcome="acknowledged"} 1');
  });

  it('has a change under way confirmed before a shutdown ends the leadership, also where a hook brings that forward', async () => {
    const events: string[] = [];
    @Injectable()
    class Hooks {
      @OnDeposed()
      deposed() {
        events.push('deposed');
      }
    }
    const { app } = await start([LeaderTestingModule.forGroups()], {}, [Hooks]);
    const cache = app.get(CoherentCache);
    while (!cache.stats().leaseInForce) await sleep(1);
    const change = cache.mutate('toys/tux', async () => {
      while (cache.stats().leaseInForce) await sleep(1);
      events.push('committed');
    });

    await Promise.all([app.close(), change]);

    expect(events).toEqual(['committed', 'deposed']);
  });

  it('does not start without a LeaderModule', async () => {
    await expect(start([])).rejects.toThrow('this application has no LeaderModule');
  });

  it('asks which of several groups is meant', async () => {
    const leader = LeaderTestingModule.forGroups({ groups: ['mail', 'orders'] });

    await expect(start([leader])).rejects.toThrow('group must be one of mail, orders, got nothing');
  });
});
