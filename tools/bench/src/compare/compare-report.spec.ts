import { describe, expect, it } from '@jest/globals';
import { compareReport } from './compare-report.js';
import { budgets, type Comparison } from './comparison.js';

describe('compareReport, which compares benchmark results with a baseline', () => {
  const rates: Comparison = { name: 'orders/s', current: [100, 300, 900], baseline: [200, 100, 900], digits: 0 };

  it('reports the median of each side, and the median and range of their ratio across benchmark repetitions', () => {
    const tables = compareReport([{ ...rates, budget: budgets.orders }], '');

    expect(tables.map(({ rows }) => rows)).toEqual([[['orders/s', '300', '200', '1.00 (0.50–3.00)', 'at least 0.8']]]);
  });

  it.each([
    ['orders', 800, true],
    ['orders', 799, false],
    ['reads', 950, true],
    ['reads', 949, false],
    ['startup', 1500, true],
    ['startup', 1501, false],
    ['restart', 1500, true],
    ['restart', 1501, false],
    ['failover', 1200, true],
    ['failover', 1201, false],
    ['failover', Number.NaN, false],
  ] as const)(
    "passes a metric only if its regression is within that metric's budget (%s: %p against a baseline of 1000, passes: %p)",
    (name, value, met) => {
      const [table] = compareReport(
        [{ name, current: [value], baseline: [1000], digits: 0, budget: budgets[name] }],
        '',
      );

      expect(table?.goals.map((goal) => goal.met)).toEqual([met]);
    },
  );

  it('lists a metric that has no performance budget in a second table, without a pass or fail result', () => {
    const cpu: Comparison = { name: 'µs', current: [30], baseline: [10], digits: 1 };

    const [, table] = compareReport([{ ...rates, budget: budgets.orders }, cpu], '');

    expect(table).toMatchObject({ rows: [['µs', '30.0', '10.0', '3.00 (3.00–3.00)']], goals: [] });
  });
});
