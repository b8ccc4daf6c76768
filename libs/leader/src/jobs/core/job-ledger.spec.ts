import { describe, expect, it } from '@jest/globals';
import type { LogIndex, Term } from '@quorumkit/raft';
import { AppliedState } from '../../group/replicated-log/applied-state.js';
import { NoStateMachine } from '../../group/replicated-log/no-state-machine.js';
import { replicatedJobs } from '../replicated-jobs.js';
import { JobLedger } from './job-ledger.js';
import type { JobState, StoredRow } from './job-record.js';

const state: JobState = {
  term: 1,
  schedule: { kind: 'interval', everyMs: 1000 },
  retries: 0,
  retryDelayMs: 0,
  historyMax: 1000,
  settledAt: 0,
  nextDueAt: 1000,
  paused: false,
  open: [],
};

function rowsOf(count: number, fields: (offset: number) => Partial<StoredRow>): StoredRow[] {
  return Array.from({ length: count }, (_, dueAt) => ({ dueAt, outcome: 'failed', attempt: 1, ...fields(dueAt) }));
}

describe('JobLedger, the replicated record of job runs,', () => {
  it('limits the history to 16 MiB by trimming the jobs with the largest histories', () => {
    const ledger = new JobLedger();
    const rows = rowsOf(1000, () => ({ error: '\0'.repeat(500) }));
    const noisy = [...'abcdef'].map((name) => ({ name, state, rows }));

    ledger.apply(1, { term: 1, sequence: 1, changes: [{ name: 'quiet', state, rows: rows.slice(0, 3) }, ...noisy] });

    expect(JSON.stringify(ledger.snapshot()).length).toBeLessThan(16 * 2 ** 20);
    expect(ledger.jobs.get('quiet')?.history).toHaveLength(3);
    expect(ledger.jobs.get('a')?.history.at(-1)).toBe(rows.at(-1));
  });

  it.each([
    [3, 'done failed paused paused paused', '1 3 4'],
    [3, 'failed stopped cancelled late late', '0 3 4'],
    [3, 'done late late paused paused', '0 2 4'],
    [3, 'failed paused paused paused done', '2 3 4'],
    [3, 'failed done failed done failed', '2 3 4'],
    [2, 'paused paused paused', '1 2'],
    [1, 'failed paused paused', '0 2'],
    [1, 'done late paused paused', '0 1 3'],
    [1, 'done late paused failed', '3'],
  ])('lets no missed run evict the last outcome: with historyMax %i, %p keeps %p', (historyMax, outcomes, kept) => {
    const rows = outcomes.split(' ').map((word, dueAt) => {
      const reason = word === 'late' ? 'too late' : word;
      const hasStarted = word === 'done' || word === 'failed';
      return { dueAt, ...(hasStarted ? { outcome: word, attempt: 1 } : { outcome: 'missed', attempt: 0, reason }) };
    }) as StoredRow[];

    for (const batches of [[rows], rows.map((row) => [row])]) {
      const ledger = new JobLedger();
      const changes = batches.map((batch) => ({ name: 'a', state: { ...state, historyMax }, rows: batch }));
      ledger.apply(1, { term: 1, sequence: 1, changes });

      expect(ledger.jobs.get('a')?.history.map(({ dueAt }) => dueAt)).toEqual(kept.split(' ').map(Number));
    }
  });

  it('keeps the last run that started when missed runs exceed the size limit', () => {
    const ledger = new JobLedger();
    const rows = rowsOf(1000, (offset) => (offset === 0 ? {} : { outcome: 'missed', attempt: 0, reason: 'paused' }));
    const changes = Array.from({ length: 110 }, (_, offset) => ({ name: `job ${offset}`, state, rows }));

    ledger.apply(1, { term: 1, sequence: 1, changes });

    const { history = [] } = ledger.jobs.get('job 0') ?? {};
    expect(history.length).toBeLessThan(1000);
    expect([history[0], history.at(-1)]).toEqual([rows[0], rows.at(-1)]);
  });

  it('keeps the same rows with failure details, and at most 4 MiB of those, also across snapshots', () => {
    const [plain, detailed, restored] = [new JobLedger(), new JobLedger(), new JobLedger()];
    const stack = 's'.repeat(900);

    for (let sequence = 1; sequence <= 40; sequence++) {
      restored.restore(structuredClone(restored.snapshot()));
      for (const ledger of [plain, detailed, restored]) {
        const rows = rowsOf(sequence === 1 ? 1 : 600, () => ({
          error: 'é'.repeat(500),
          ...(ledger !== plain && { stack }),
        }));
        const changes = [{ name: `job ${sequence >> 1}`, state: sequence === 9 ? null : state, rows }];
        ledger.apply(1, { term: 1, sequence, changes });
      }
    }

    const histories = ({ jobs }: JobLedger) => [...jobs.values()].map(({ history }) => history);
    const stacksIn = (ledger: JobLedger) =>
      histories(ledger)
        .flat()
        .filter((row) => row.stack).length;
    expect(histories(detailed).map(({ length }) => length)).toEqual(histories(plain).map(({ length }) => length));
    expect(histories(detailed).every((history) => history.at(-1)?.stack === stack)).toBe(true);
    expect(Math.ceil((stacksIn(detailed) * stack.length) / 2 ** 20)).toBe(4);
    expect(stacksIn(restored)).toBe(stacksIn(detailed));
  });

  it('remembers the newest 10,000 idempotency keys, even after their history rows are gone and across a snapshot', () => {
    const [ledger, restored] = [new JobLedger(), new JobLedger()];
    const rows = rowsOf(10_001, (offset) => ({ key: `k${offset}` }));

    ledger.apply(1, { term: 1, sequence: 1, changes: [{ name: 'a', state, rows }] });
    restored.restore(ledger.snapshot());

    expect(['k0', 'k1'].map((key) => restored.dueAtOf({ job: 'a', key }))).toEqual([undefined, 1]);
    expect(restored.dueAtOf({ job: 'b', key: 'k1' })).toBeUndefined();
  });

  it('ignores an entry that the leader created in one term but that was appended in a later term', () => {
    const ledger = new JobLedger();

    ledger.apply(2, { term: 1, sequence: 1, changes: [{ name: 'a', state, rows: [] }] });

    expect(ledger.jobs.size).toBe(0);
  });

  it('adds no bytes to the snapshot of a group that records no job history', () => {
    const applied = new AppliedState(
      new NoStateMachine('main'),
      { resultsMax: 1, resultTtlMs: 1000 },
      replicatedJobs(),
    );

    applied.apply({ kind: 'noop', index: 1 as LogIndex, term: 1 as Term, data: new Uint8Array() });

    expect(applied.snapshot().toString()).not.toContain('jobs');
  });
});
