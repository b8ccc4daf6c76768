import type { Entry } from '@quorumkit/raft';
import { neverDue } from './calendar/schedule.js';
import { positionRecord } from './core/job-ledger.js';
import type { JobChange, JobsEntry, RequestPosition } from './core/job-record.js';

const prefix = '{"jobs":';

/**
 * Encodes job changes as the data of a `noop` entry. Releases without job records store and replicate such an entry,
 * but skip it.
 */
export function encodeJobsEntry(entry: JobsEntry): Uint8Array {
  const { changes, requests } = entry;
  const jobs = requests === undefined ? entry : { ...entry, changes: [...changes, ...positionAsKey(requests)] };
  return Buffer.from(JSON.stringify({ jobs }));
}

/** Returns the job changes in a log entry, or undefined if it is any other kind of entry. */
export function jobsEntryIn({ kind, data }: Entry): JobsEntry | undefined {
  if (kind !== 'noop' || data.length === 0) return undefined;
  const text = Buffer.from(data.buffer, data.byteOffset, data.byteLength).toString();
  if (!text.startsWith(prefix)) return undefined;
  const { jobs } = JSON.parse(text) as { readonly jobs: JobsEntry };
  if (jobs.requests === undefined) return jobs;
  return { ...jobs, changes: jobs.changes.filter(({ name }) => name !== positionRecord) };
}

/**
 * Encodes the position in the request log as an idempotency key. A member on release 0.2.0 ignores an entry's
 * `requests` field, so its snapshot would lack the position, and the next leader would apply requests again. The
 * returned changes create and delete a record, which leaves only the key behind. `JobLedger.restore` reads the position
 * from it.
 */
function positionAsKey({ log, slot }: RequestPosition): readonly JobChange[] {
  const counts = { term: 0, retries: 0, retryDelayMs: 0, historyMax: 0, settledAt: 0 };
  const state = { ...counts, schedule: neverDue, nextDueAt: null, paused: false, open: [] };
  return [
    { name: positionRecord, state, rows: [{ key: log, dueAt: slot, outcome: 'done', attempt: 0 }] },
    { name: positionRecord, state: null, rows: [] },
  ];
}
