import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { type RecordedResultRow, ResultTable } from './result-table.js';

function table(limits: Partial<{ resultsMax: number; resultTtlMs: number }> = {}): ResultTable {
  return new ResultTable({ resultsMax: 3, resultTtlMs: 1000, ...limits });
}

function recorded(index: number, time: number) {
  return { index, term: 1, time, outcome: { kind: 'done' as const, result: index } };
}

describe('ResultTable, which stores command results by idempotency key,', () => {
  it('remembers a result until its TTL has passed, to the millisecond', () => {
    const results = table();
    results.record('a', recorded(1, 5000));

    results.expire(5999);
    expect(results.get('a')?.index).toBe(1);
    results.expire(6000);
    expect(results.get('a')).toBeUndefined();
  });

  it('evicts the oldest results when it exceeds its limit', () => {
    const results = table();

    ['a', 'b', 'c', 'd'].forEach((key, position) => results.record(key, recorded(position + 1, position)));

    expect(results.rows().map(([key]) => key)).toEqual(['b', 'c', 'd']);
  });

  it('is the same after a round trip through a snapshot', () => {
    const results = table();
    results.record('a', recorded(1, 10));
    results.record('b', {
      ...recorded(2, 20),
      outcome: { kind: 'failed', errorName: 'RangeError', errorMessage: 'no' },
    });
    const restored = table();

    restored.replaceBy(JSON.parse(JSON.stringify(results.rows())));

    expect(restored.rows()).toEqual(results.rows());
    restored.expire(1010);
    expect(restored.rows().map(([key]) => key)).toEqual(['b']);
  });

  it('evicts the same results as a reference model for any sequence of inserts, expiry and snapshots', async () => {
    const steps = fc.array(
      fc.oneof(
        fc.record({ kind: fc.constant('record' as const), passed: fc.nat(300) }),
        fc.record({ kind: fc.constant('expire' as const), passed: fc.nat(2000) }),
        fc.record({ kind: fc.constant('restore' as const), passed: fc.constant(0) }),
      ),
      { maxLength: 200 },
    );
    await fc.assert(
      fc.property(steps, (all) => {
        const results = table({ resultsMax: 20 });
        let list: RecordedResultRow[] = [];
        let time = 0;
        for (const [index, { kind, passed }] of all.entries()) {
          time += passed;
          if (kind === 'record') {
            results.record(`k${index}`, recorded(index, time));
            list = [...list, [`k${index}`, index, 1, time, recorded(index, time).outcome] as const].slice(-20);
          } else if (kind === 'expire') {
            results.expire(time);
            list = list.filter(([, , , at]) => time - at < 1000);
          } else results.replaceBy(results.rows());
          expect(results.rows()).toEqual(list);
        }
      }),
      { seed: 7, numRuns: 200 },
    );
  });
});
