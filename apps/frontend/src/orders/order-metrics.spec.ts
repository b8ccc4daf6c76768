import { expect, it } from '@jest/globals';
import { Registry } from 'prom-client';
import { OrderMetrics } from './order-metrics.js';

it('OrderMetrics exports each order outcome as 0 at startup, so that the first rejection shows as an increase', async () => {
  const registry = new Registry();
  const metrics = new OrderMetrics(registry);
  const counts = async (): Promise<string[]> =>
    (await registry.metrics()).split('\n').filter((line) => line.includes('order_seconds_count'));

  const before = await counts();
  metrics.record({ outcome: { kind: 'no_leader', detail: '' }, attempts: 2, leader: undefined }, 10_000);

  expect(before).toContain('toystore_frontend_order_seconds_count{outcome="no_leader"} 0');
  expect(await counts()).toHaveLength(before.length);
  expect(await counts()).toContain('toystore_frontend_order_seconds_count{outcome="no_leader"} 1');
});
