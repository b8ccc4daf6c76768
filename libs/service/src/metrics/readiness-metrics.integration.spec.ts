import { describe, expect, it } from '@jest/globals';
import type { Registry } from 'prom-client';

import { Readiness } from '../health/readiness.js';
import { createJsonLogger } from '../log/json-logger.js';
import { bootService } from '../testing/boot-service.js';

import { METRICS_REGISTRY } from './metrics.controller.js';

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
