import { describe, expect, it } from '@jest/globals';
import { barrierReport, logSizeReport } from './change-log-report.js';

describe('logSizeReport, which measures a change log’s size in seconds of writes', () => {
  it.each([
    { log: 'is trimmed', secondsHeld: 20, measured: '20 s', met: true },
    { log: 'is never trimmed', secondsHeld: Infinity, measured: '60 s', met: false },
  ])(
    'meets its goal only if the log holds at most 30 s of writes: a log that $log holds $measured',
    ({ secondsHeld, measured, met }) => {
      const samples = Array.from({ length: 60 }, (_, offset) => ({
        writes: 100 * (offset + 1),
        rows: 100 * Math.min(offset + 1, secondsHeld),
        bytes: 0,
      }));

      const { goals } = logSizeReport([{ name: 'log', samples }], '');

      expect(goals).toMatchObject([{ measured, met }]);
    },
  );
});

describe('barrierReport, which reports how long a cache hit waits for its poll of the change log', () => {
  it('judges each benchmark scenario by the median ratio of its latency to that of the first scenario, which is the baseline', () => {
    const scenario = (name: string, values: readonly number[]) => ({
      name,
      rounds: values.map((micros) => ({ micros, calls: 1, misses: 0 })),
    });

    const { goals } = barrierReport([scenario('a', [1, 2, 4]), scenario('b', [9, 2, 4]), scenario('c', [3, 6, 4])], '');

    expect(goals).toMatchObject([
      { measured: '1.00 (1.00–9.00)', met: true },
      { measured: '3.00 (1.00–3.00)', met: false },
    ]);
  });
});
