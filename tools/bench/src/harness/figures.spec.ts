import { describe, expect, it } from '@jest/globals';
import { median, medianAndRange, quantile, ratiosByRound, spread } from './figures.js';

describe('quantile', () => {
  const oneToHundred = Array.from({ length: 100 }, (_, offset) => 100 - offset);

  it.each([
    [0.5, 50],
    [0.99, 99],
    [1, 100],
    [0, 1],
  ])('returns the sample at the given fraction of the sorted samples: quantile %p of 1..100 is %p', (q, expected) => {
    expect(quantile(oneToHundred, q)).toBe(expected);
  });

  it('is NaN without samples', () => {
    expect(median([])).toBeNaN();
  });
});

describe('median', () => {
  it.each([
    [[3, 1, 2], 2],
    [[10, 1, 2, 3], 2.5],
  ])('returns the middle sample, or the mean of the two middle samples: %p gives %p', (samples, expected) => {
    expect(median(samples)).toBe(expected);
  });
});

describe('ratiosByRound', () => {
  it('divides two series of benchmark results element by element', () => {
    expect(ratiosByRound([10, 40, 30], { to: [20, 10, 30] })).toEqual([0.5, 4, 1]);
  });

  it('rejects series of different lengths', () => {
    expect(() => ratiosByRound([1, 2], { to: [1] })).toThrow('they have 2 and 1');
  });
});

describe('medianAndRange', () => {
  it('includes outliers in the range', () => {
    expect(medianAndRange([1, 9, 0.1, 1.1, 0.9], 2)).toBe('1.00 (0.10–9.00)');
  });
});

describe('spread', () => {
  it('formats the median with the quartiles', () => {
    expect(spread([4, 1, 3, 2, 5])).toBe('3.00 (2.00–4.00)');
  });
});
