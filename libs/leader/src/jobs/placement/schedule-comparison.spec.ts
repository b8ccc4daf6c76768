import { expect, it } from '@jest/globals';
import { JobLedger } from '../core/job-ledger.js';
import { type Declaration, JobDeclarations } from './job-declarations.js';
import { type CoverageWithSchedules, ScheduleComparison } from './schedule-comparison.js';

it.each([
  ['once, however often the leader changes it', [2, 2, 2, 3, 3, 3], 1],
  ['not if it lasts only a moment', [1, 2, 1, 2, 1], 0],
])("a follower logs a difference from the leader's schedule %s", (_, intervals, count) => {
  const [ledger, declarations] = [new JobLedger(), new JobDeclarations(() => false)];
  const warnings: string[] = [];
  const comparison = new ScheduleComparison(ledger, declarations, (text) => warnings.push(text));
  declarations.add('poll', { schedule: { kind: 'interval', everyMs: 1 } } as Declaration, { isRecorded: false });

  for (const [offset, everyMs] of intervals.entries()) {
    const schedules = [['poll', { kind: 'interval', everyMs }]] as const;
    const coverage: CoverageWithSchedules = { has: ['poll'], lacks: [], schedules };
    ledger.apply(1, { term: 1, sequence: offset + 1, changes: [], coverage });
    comparison.compareWith('a', 1);
  }

  expect(warnings).toHaveLength(count);
});
