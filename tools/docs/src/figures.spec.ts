import { describe, expect, it } from '@jest/globals';
import { read } from './repository-files.js';

const performance = 'docs/internals/store-performance.md';

/** Returns the numbers that the pattern captures in a file. */
function figuresIn(path: string, pattern: RegExp): number[] {
  const match = pattern.exec(read(path));
  if (match === null) throw new Error(`${path} has no text that matches ${String(pattern)}.`);
  return match.slice(1).map((figure) => Number(figure.replaceAll(',', '')));
}

describe('the figures that other pages take from the page on performance', () => {
  it('are the measured ratios of the order throughput in the README', () => {
    const charted = [1, 64].flatMap((connections) =>
      figuresIn('docs/internals/orders.svg', new RegExp(`>${connections}: a plain service.*>([\\d.]+) \\(`)),
    );

    expect(figuresIn(performance, /reaches ([\d.]+), [\d.]+ and ([\d.]+) times the throughput/)).toEqual(charted);
    expect(figuresIn('README.md', /reaches ([\d.]+) times .* 1 connection, and ([\d.]+) times at 64/)).toEqual(charted);
  });

  it('are the measured failover time in the README, rounded to 0.1 s', () => {
    const [measuredMs = NaN] = figuresIn(performance, /acknowledged no order for (\d+) ms/);

    expect(figuresIn('README.md', /orders pause for about ([\d.]+) s/)).toEqual([Math.round(measuredMs / 100) / 10]);
  });
});
