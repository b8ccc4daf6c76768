import { describe, expect, it } from '@jest/globals';
import { type Entry, toLogIndex, toTerm } from '@quorumkit/raft';
import { JobLedger } from './core/job-ledger.js';
import { jobsEntryIn } from './jobs-entry.js';

const fakeJob = '\u001f';
const positionKey = `3fa9c2d1 ${fakeJob}`;

describe('the position in the request log, which release 0.3.0 repeats as an idempotency key of a fake job,', () => {
  it('is read from a log entry, and leaves neither a job nor a second key behind', () => {
    const changes = [
      { name: fakeJob, state: { historyMax: 0, open: [] }, rows: [{ key: '3fa9c2d1', dueAt: 7, outcome: 'done' }] },
      { name: fakeJob, state: null, rows: [] },
    ];
    const jobs = { term: 1, sequence: 1, changes, requests: { log: '3fa9c2d1', slot: 7, results: [] } };
    const entry: Entry = {
      kind: 'noop',
      index: toLogIndex(1),
      term: toTerm(1),
      data: Buffer.from(JSON.stringify({ jobs })),
    };
    const ledger = new JobLedger();

    ledger.apply(1, jobsEntryIn(entry));

    expect(ledger.lastAppliedSlot('3fa9c2d1')).toBe(7);
    expect(ledger.snapshot()).toMatchObject({ jobs: [], keys: [[positionKey, 7]] });
  });

  it('is read from a snapshot', () => {
    const ledger = new JobLedger();

    ledger.restore({ term: 1, sequence: 1, jobs: [], keys: [[positionKey, 7]] });

    expect(ledger.lastAppliedSlot('3fa9c2d1')).toBe(7);
  });
});
