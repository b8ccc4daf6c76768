import { expect, it } from '@jest/globals';
import { retryDelayMsOf } from './retry-delay.js';

const runs = Array.from({ length: 1000 }, (_, number) => `mail user-${number} 1893456000000`);

it.each([
  [1000, undefined, 7, 1000, 1000],
  [0, undefined, 1000, 0, 0],
  [1000, 1000, 3, 1000, 1000],
  [1000, 1500, 1, 1000, 1500],
  [1000, 10_000, 1, 1000, 2000],
  [1000, 10_000, 3, 4000, 8000],
  [1000, 10_000, 4, 5000, 10_000],
  [1000, 10_000, 1000, 5000, 10_000],
])(
  'with retryDelayMs %p and retryDelayMaxMs %p, the delays after attempt %p spread evenly from %p to %p ms',
  (retryDelayMs, retryDelayMaxMs, attempt, shortest, longest) => {
    const delays = runs.map((run) => retryDelayMsOf({ retryDelayMs, retryDelayMaxMs }, attempt, run));

    delays.sort((one, other) => one - other);
    const deviations = delays.map((delay, rank) => Math.abs(delay - shortest - ((longest - shortest) * rank) / 1000));
    expect(delays[0]).toBeGreaterThanOrEqual(shortest);
    expect(delays.at(-1)).toBeLessThanOrEqual(longest);
    expect(Math.max(...deviations)).toBeLessThanOrEqual((longest - shortest) / 20);
  },
);
