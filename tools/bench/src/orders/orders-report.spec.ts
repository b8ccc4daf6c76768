import { describe, expect, it } from '@jest/globals';
import type { OrderSeries } from './order-rounds.js';
import { orderServiceNames } from './order-service-names.js';
import { ordersReport } from './orders-report.js';

function seriesOf(service: string, rates: readonly number[]): OrderSeries[] {
  const cpuMicros = { leader: 300, followers: 200 };
  const rounds = rates.map((perSecond) => ({ perSecond, p50Ms: 2, p99Ms: 8, cpuMicros, loadCpuMicros: 100 }));
  return [1, 16, 64].map((connections) => ({ service, connections, rounds }));
}

describe('the report of the order throughput benchmark', () => {
  const store = seriesOf(orderServiceNames.store, [1000, 3000, 9000]);
  // The three ratios of `store` to `plain` are 0.5, 3 and 1. Their median is 1, but the ratio of the medians is 1.5.
  const plain = seriesOf(orderServiceNames.plain, [2000, 1000, 9000]);

  it('reports the median and range of repeated measurements, and computes ratios between services per repetition', () => {
    const [throughput] = ordersReport([...store, ...plain], '');

    expect(throughput?.rows.filter(([connections]) => connections === 16)).toEqual([
      [16, orderServiceNames.store, '3000 (1000–9000)', 2, 8, 0.6, ''],
      [16, orderServiceNames.plain, '2000 (1000–9000)', 2, 8, 0.6, '1.00 (0.50–3.00)'],
    ]);
  });

  it('decides whether each performance goal is met by the median of the repeated measurements', () => {
    const [throughput] = ordersReport([...store, ...plain], '');

    expect(throughput?.goals.map(({ met }) => met)).toEqual([true, false, true, true, false, false]);
  });

  it('says so if the PostgreSQL baseline was not measured, and omits the performance goals that are relative to that baseline', () => {
    const [throughput] = ordersReport(store, '');

    expect(throughput?.conditions).toContain('PostgreSQL is not installed');
    expect(throughput?.goals).toHaveLength(3);
  });

  it('lists the CPU time of the leader, the followers and the load generator', () => {
    const [, cpu] = ordersReport(store, '');

    expect(cpu?.rows).toEqual([
      [orderServiceNames.store, 'followers', 200, 200, 200],
      [orderServiceNames.store, 'leader', 300, 300, 300],
      [orderServiceNames.store, 'load generator', 100, 100, 100],
    ]);
  });
});
