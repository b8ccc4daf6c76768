import { describe, expect, it } from '@jest/globals';
import { areaPath, ceiling, latencyHeight, linePath, placeLabels, smoothed } from './traffic-plot.js';

describe('the traffic plot', () => {
  it('draws the latest value at the right edge, with gaps for missing values', () => {
    expect(linePath([10, null, 20, 30])).toBe('M297 10.0M299 20.0L300 30.0');
    expect(areaPath([10, 20])).toBe('M299 10.0L300 20.0L300 100L299 100Z');
    expect(areaPath([])).toBe('');
  });

  it('smooths values with a moving average, and ends the axis at a round number', () => {
    expect(smoothed([0, 3, 0], 1)).toEqual([1.5, 1, 1.5]);
    expect([3, 10, 41, 180].map(ceiling)).toEqual([3, 10, 50, 200]);
  });

  it('uses a logarithmic latency scale that is clamped to the plot', () => {
    const [ten, hundred, thousand] = [10, 100, 1_000].map(latencyHeight) as [number, number, number];

    expect(ten - hundred).toBeCloseTo(hundred - thousand);
    expect(latencyHeight(60_000)).toBe(0);
  });

  it('moves overlapping labels to other rows, and omits those that do not fit', () => {
    const label = (at: number) => ({ at, width: 0.3 });

    expect(placeLabels([label(0.1), label(0.2), label(0.25), label(0.9)], 2)).toEqual([
      { left: 0.1, row: 0 },
      { left: 0.2, row: 1 },
      undefined,
      { left: 0.7, row: 0 },
    ]);
  });
});
