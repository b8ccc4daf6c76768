import { describe, expect, it } from '@jest/globals';
import type { OrderSeries } from '../orders/order-rounds.js';
import { orderComparisons, sideNames } from './order-comparisons.js';

function seriesOf(service: string, perSecond: number, cpuMicros: Record<string, number>): OrderSeries {
  return { service, connections: 16, rounds: [{ perSecond, p50Ms: 1, p99Ms: 2, cpuMicros, loadCpuMicros: 5 }] };
}

describe('orderComparisons (compares the order benchmark results of two checkouts)', () => {
  it('compares throughput, and CPU time for each kind of process, and excludes the load generator from the total', () => {
    const series = [
      seriesOf(sideNames[1], 1000, { frontend: 10, leader: 20 }),
      seriesOf(sideNames[0], 900, { leader: 25, frontend: 15 }),
    ];

    const comparisons = orderComparisons(series);

    expect(comparisons.map(({ name, current, baseline, budget }) => [name, current, baseline, budget?.ratio])).toEqual([
      ['orders/s at 16 connections', [900], [1000], 0.8],
      ['µs per order at 16 connections: frontend', [15], [10], undefined],
      ['µs per order at 16 connections: leader', [25], [20], undefined],
      ['µs per order at 16 connections: all five processes', [40], [30], undefined],
    ]);
  });
});
