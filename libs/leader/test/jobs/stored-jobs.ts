import { JobLedger } from '../../src/jobs/core/job-ledger.js';
import type { JobState, StoredRow } from '../../src/jobs/core/job-record.js';
import { JobLists } from '../../src/jobs/job-lists.js';

export type StoredJob = Partial<JobState> & { readonly history?: readonly StoredRow[] };

/**
 * Returns a `JobLists` that queries a group's stored jobs, which are given in `records`. Each key of `records` is a job
 * name, or `handler/id` for a schedule.
 */
export function listsWith(records: Readonly<Record<string, StoredJob>>, now: number, group = 'main'): JobLists {
  const blank: JobState = {
    term: 1,
    schedule: { kind: 'cron', expression: '0 3 * * *', zone: 'UTC' },
    settledAt: now,
    nextDueAt: null,
    retries: 0,
    retryDelayMs: 0,
    historyMax: 50,
    paused: false,
    open: [],
  };
  const jobs = Object.entries(records).map(([name, { history = [], ...state }]) => ({
    name: name.replace('/', '\u001f'),
    state: { ...blank, ...state },
    history,
  }));
  const ledger = new JobLedger();
  ledger.restore({ term: 1, sequence: 0, keys: [], jobs });
  return new JobLists(ledger, group, now);
}
