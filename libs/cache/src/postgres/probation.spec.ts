import { describe, expect, it } from '@jest/globals';

import { Probation } from './probation.js';

describe('the probation of a route whose result has changed without a write', () => {
  it.each([
    [
      'one key that stays equal for 10 s',
      false,
      [
        [0, 4000],
        [4000, 10_000],
      ],
    ],
    [
      'many keys that stay equal for the same 4 s',
      true,
      [
        [0, 4000],
        [0, 4000],
        [0, 4000],
      ],
    ],
    [
      'equal results in quick succession, however late',
      true,
      [
        [60_000, 60_001],
        [60_001, 60_002],
        [60_002, 60_003],
      ],
    ],
  ] as const)('after %s, is running: %s', (_, isRunning, periods) => {
    const probation = new Probation();
    probation.start(0);

    for (const [loadedAt, now] of periods) probation.confirm(loadedAt, now);

    expect(probation.isRunning).toBe(isRunning);
  });

  it('lasts twice as long each time, up to five minutes', () => {
    const probation = new Probation();
    let now = 0;
    const serve = (): number => {
      for (probation.start(now); probation.isRunning; now += 1000) probation.confirm(now, now + 1000);
      return (now - probation.startedAt) / 1000;
    };

    expect(Array.from({ length: 7 }, serve)).toEqual([10, 20, 40, 80, 160, 300, 300]);
  });
});
