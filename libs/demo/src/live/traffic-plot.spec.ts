import { describe, expect, it } from '@jest/globals';
import { areaPath, ceiling, latencyHeight, linePath, placeLabels, smoothed } from './traffic-plot.js';

describe('the plot of what shoppers see', () => {
  it('draws the latest figure at the right edge, with gaps where there is none', () => {
    expect(linePath([10, null, 20, 30])).toBe('M297 10.0M299 20.0L300 30.0');
    expect(areaPath([10, 20])).toBe('M299 10.0L300 20.0L300 100L299 100Z');
    expect(areaPath([])).toBe('');
  });

  it('smooths single ticks and ends at a round number', () => {
    expect(smoothed([0, 3, 0], 1)).toEqual([1.5, 1, 1.5]);
    expect([3, 10, 41, 180].map(ceiling)).toEqual([3, 10, 50, 200]);
  });

  it('gives ten times the latency the same step each time, within its edges', () => {
    const [ten, hundred, thousand] = [10, 100, 1_000].map(latencyHeight) as [number, number, number];

    expect(ten - hundred).toBeCloseTo(hundred - thousand);
    expect(latencyHeight(60_000)).toBe(0);
  });

  it('puts labels that would cover each other into rows, and leaves out what has no room', () => {
    const label = (at: number) => ({ at, width: 0.3 });

    expect(placeLabels([label(0.1), label(0.2), label(0.25), label(0.9)], 2)).toEqual([
      { left: 0.1, row: 0 },
      { left: 0.2, row: 1 },
      undefined,
      { left: 0.7, row: 0 },
    ]);
  });
});
