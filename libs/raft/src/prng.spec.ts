import { describe, expect, it } from '@jest/globals';
import { Prng } from './prng.js';

const generate = (prng: Prng, count: number) => Array.from({ length: count }, () => prng.next());

describe('Prng', () => {
  it('gives the same sequence for the same seed', () => {
    expect(generate(new Prng(7), 20)).toEqual(generate(new Prng(7), 20));
  });

  it.each([
    [1, 2],
    [1, 1 + 2 ** 32],
    [0, -1],
  ])('gives different sequences for the seeds %i and %i', (left, right) => {
    expect(generate(new Prng(left), 5)).not.toEqual(generate(new Prng(right), 5));
  });

  it('spreads its numbers evenly over [0, 1)', () => {
    const buckets = new Array<number>(10).fill(0);
    for (const value of generate(new Prng(3), 100_000))
      buckets[Math.floor(value * 10)] = (buckets[Math.floor(value * 10)] ?? 0) + 1;

    expect(Math.min(...buckets)).toBeGreaterThan(9500);
    expect(Math.max(...buckets)).toBeLessThan(10_500);
  });

  it('generates integers that include both bounds', () => {
    const prng = new Prng(4);

    expect(new Set(Array.from({ length: 200 }, () => prng.integer(2, 5)))).toEqual(new Set([2, 3, 4, 5]));
  });

  it('forks an independent generator', () => {
    const prng = new Prng(5);
    const fork = prng.fork();

    expect(generate(fork, 5)).not.toEqual(generate(prng, 5));
  });
});
