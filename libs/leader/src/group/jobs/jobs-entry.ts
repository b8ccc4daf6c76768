import type { Entry } from '@quorumkit/raft';
import type { JobsEntry } from './core/job-record.js';

const prefix = '{"jobs":';

/** The data of a `noop`. Releases that record no jobs store such an entry, pass it on, and skip it. */
export function encodeJobsEntry(jobs: JobsEntry): Uint8Array {
  return Buffer.from(JSON.stringify({ jobs }));
}

/** Undefined for every other entry. */
export function jobsEntryIn({ kind, data }: Entry): JobsEntry | undefined {
  if (kind !== 'noop' || data.length === 0) return undefined;
  const text = Buffer.from(data.buffer, data.byteOffset, data.byteLength).toString();
  return text.startsWith(prefix) ? (JSON.parse(text) as { readonly jobs: JobsEntry }).jobs : undefined;
}
