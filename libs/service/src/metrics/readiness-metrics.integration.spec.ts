import { Module } from '@nestjs/common';
import { Test } from '@nestjs/testing';
import { describe, expect, it } from '@jest/globals';
import { Registry } from 'prom-client';

import { HealthModule } from '../health/health.module.js';
import { Readiness } from '../health/readiness.js';
import { createJsonLogger } from '../log/json-logger.js';
import { bootService } from '../testing/boot-service.js';

import { METRICS_REGISTRY } from './metrics.controller.js';
import { MetricsModule } from './metrics.module.js';

async function startWith(readiness: Readiness | undefined, registry: Registry) {
  @Module({
    imports: [
      MetricsModule.forRoot({ registry }),
      ...(readiness === undefined ? [] : [HealthModule.forRoot(readiness)]),
    ],
  })
  class App {}
  const app = await Test.createTestingModule({ imports: [App] }).compile();
  await app.init();
  return app;
}

const checksIn = async (registry: Registry): Promise<string[]> =>
  (await registry.metrics()).split('\n').filter((line) => line.startsWith('toystore_readiness_check{'));

describe('the toystore_readiness_check metric', () => {
  it('is 0 for each check that /health/ready reports as failing, even if the process stays ready', async () => {
    const app = await bootService({}, { kind: 'public', logger: createJsonLogger({ level: 'silent', worker: 'w' }) });
    const registry = app.get<Registry>(METRICS_REGISTRY);
    const readiness = app.get(Readiness);
    let leader: { ready: true; lacks?: string } = { ready: true };
    readiness.register('leader', () => leader);
    readiness.register('catalog', () => ({ ready: false, reason: 'no lease' }));
    await app.init();

    const before = await checksIn(registry);
    leader = { ready: true, lacks: 'there is none' };

    expect(before).toEqual([
      'toystore_readiness_check{check="leader"} 1',
      'toystore_readiness_check{check="catalog"} 0',
    ]);
    expect(await checksIn(registry)).toContain('toystore_readiness_check{check="leader"} 0');
    await app.close();
  });
});

describe('the toystore_readiness_check metric of MetricsModule', () => {
  it('reports only the current application’s checks when an earlier application used the same registry', async () => {
    const registry = new Registry();
    const [first, second] = [new Readiness(), new Readiness()];
    first.register('old', () => ({ ready: true }));
    second.register('new', () => ({ ready: true }));
    await (await startWith(first, registry)).close();

    const app = await startWith(second, registry);

    expect(await checksIn(registry)).toEqual(['toystore_readiness_check{check="new"} 1']);
    await app.close();
  });

  it('is absent in an application without health routes', async () => {
    const registry = new Registry();
    const app = await startWith(undefined, registry);

    expect(await checksIn(registry)).toEqual([]);
    await app.close();
  });
});
