import 'reflect-metadata';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

import { describe, expect, it } from '@jest/globals';
import { Injectable, type DynamicModule, type Provider } from '@nestjs/common';
import { Test } from '@nestjs/testing';
import { LeaderModule, OnDeposed, sharedSecret } from '@quorumkit/leader';
import { freePort, LeaderTestingModule } from '@quorumkit/leader/testing';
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

describe('acrossInstances, which keeps the caches of several instances coherent through an elected leader', () => {
  it('works with a non-global LeaderModule, and explain() reports when caching is turned off with serve: false', async () => {
    const { app, metrics } = await start([LeaderTestingModule.forGroups({ isGlobal: false })], { serve: false });
    const cache = app.get(CoherentCache);

    await cache.mutate('toys/' + 'tux', () => 12);
    const [{ because }, text] = [cache.explain('toys/tux'), await metrics.metrics()];
    await app.close();

    expect(because).toContain('serve: false');
    expect(text).toContain('cache_instance_state{cache="cache",state="tells_only"} 1');
    expect(text).toContain('cache_changes_total{cache="cache",outcome="acknowledged"} 1');
  });

  it('caches and invalidates in a sole member without a secret, whose routes are closed', async () => {
    const dataDir = await mkdtemp(join(tmpdir(), 'sole-'));
    const members = [{ id: 'a', url: `http://127.0.0.1:${await freePort()}` }];
    const { app } = await start([LeaderModule.forRoot({ members, dataDir, metrics: false })]);
    const cache = app.get(CoherentCache);
    const read = (price: number) => cache.wrap('toys/tux', () => Promise.resolve(price));

    while ((await read(10)) !== (await read(11))) await sleep(20);
    await cache.mutate('toys/tux', () => undefined);
    const price = await read(12);
    await app.close();
    await rm(dataDir, { recursive: true });

    expect(price).toBe(12);
  });

  it('lets a write in flight commit during a shutdown, before the leader steps down and its @OnDeposed hook runs', async () => {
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

  it('leaves no stale entry on any of three instances, whichever of them writes', async () => {
    const folder = await mkdtemp(join(tmpdir(), 'instances-'));
    const ports = [await freePort(), await freePort(), await freePort()];
    const members = ports.map((port) => ({ id: `m${port}`, url: `http://127.0.0.1:${port}` }));
    const three = await Promise.all(
      ports.map(async (port) => {
        const group = {
          members,
          nodeId: `m${port}`,
          dataDir: join(folder, `${port}`),
          auth: sharedSecret('known-to-three-instances'),
        };
        const instances = acrossInstances({ waitMs: 600_000 });
        const imports = [
          LeaderModule.forRoot({ ...group, metrics: false }),
          CoherentCacheModule.forRoot({ instances, metrics: false }),
        ];
        const app = (await Test.createTestingModule({ imports }).compile()).createNestApplication();
        await app.listen(port, '127.0.0.1');
        return { app, cache: app.get(CoherentCache) };
      }),
    );
    const held: unknown[] = [];

    for (const writer of three) {
      for (const { cache } of three)
        while ((await cache.wrap('toys/tux', () => 10)) !== cache.get('toys/tux')) await sleep(20);
      await writer.cache.mutate('toys/tux', () => 12);
      held.push(...three.map(({ cache }) => cache.get('toys/tux')));
    }
    await Promise.all(three.map(({ app }) => app.close()));
    await rm(folder, { recursive: true });

    expect(held).not.toContain(10);
  });

  it('does not start without a LeaderModule', async () => {
    await expect(start([])).rejects.toThrow('this application has no LeaderModule');
  });

  it('requires the group option when the application has several leader election groups', async () => {
    const leader = LeaderTestingModule.forGroups({ groups: ['mail', 'orders'] });

    await expect(start([leader])).rejects.toThrow('group must be one of mail, orders, got nothing');
  });
});
