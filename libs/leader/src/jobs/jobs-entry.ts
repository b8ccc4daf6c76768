import type { Entry } from '@quorumkit/raft';
import { neverDue } from './calendar/schedule.js';
import { positionRecord } from './core/job-ledger.js';
import type { JobChange, JobsEntry, RequestPosition } from './core/job-record.js';

const prefix = '{"jobs":';

/**
 * Encodes changes to the state of scheduled jobs as the data of a `noop` log entry. Earlier releases that do not
 * persist job state then store and replicate the entry without applying it.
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
 * Stores how far the queue of job requests (`RequestLog`) has been applied, in a form that survives release 0.2.0. That
 * release ignores an entry's `requests` field, so after its snapshot the next leader would apply requests again. It
 * does keep idempotency keys, so the returned changes create and delete a dummy job whose key encodes the position.
 * `JobLedger.restore` reads it back.
 */
function positionAsKey({ log, slot }: RequestPosition): readonly JobChange[] {
  const counts = { term: 0, retries: 0, retryDelayMs: 0, historyMax: 0, settledAt: 0 };
  const state = { ...counts, schedule: neverDue, nextDueAt: null, paused: false, open: [] };
  return [
    { name: positionRecord, state, rows: [{ key: log, dueAt: slot, outcome: 'done', attempt: 0 }] },
    { name: positionRecord, state: null, rows: [] },
  ];
}
