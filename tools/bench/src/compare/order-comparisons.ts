import { sum } from '../harness/figures.js';
import type { OrderRound, OrderSeries } from '../orders/order-rounds.js';
import { connectionsText, ratesOf, rolesIn, roundsOf } from '../orders/orders-report.js';
import { budgets, type Comparison } from './comparison.js';

export const sideNames = ['this checkout', 'the baseline'] as const;

/** Orders/s at each number of connections, and the CPU time per order of each process role and of all together. */
export function orderComparisons(series: readonly OrderSeries[]): readonly Comparison[] {
  const counts = [...new Set(series.map(({ connections }) => connections))];
  return counts.flatMap((count) => {
    const current = roundsOf(series, sideNames[0], count);
    const baseline = roundsOf(series, sideNames[1], count);
    const cpu = (role: string, microsOf: (round: OrderRound) => number): Comparison => ({
      name: `µs per order at ${connectionsText(count)}: ${role}`,
      current: current.map(microsOf),
      baseline: baseline.map(microsOf),
      digits: 0,
    });
    return [
      {
        name: `orders/s at ${connectionsText(count)}`,
        current: ratesOf(current),
        baseline: ratesOf(baseline),
        digits: 0,
        budget: budgets.orders,
      },
      ...rolesIn([...current, ...baseline]).map((role) => cpu(role, ({ cpuMicros }) => cpuMicros[role] ?? 0)),
      cpu('all five processes', ({ cpuMicros }) => sum(Object.values(cpuMicros))),
    ];
  });
}
