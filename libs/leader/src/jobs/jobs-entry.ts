import type { Entry } from '@quorumkit/raft';
import type { GroupProposal } from '../group/runtime/group-driver.js';
import type { GroupReplica } from '../group/runtime/group-replica.js';
import type { TakenRows } from '../log-store/inbox.js';
import { positionRecord } from './core/job-ledger.js';
import type { JobsEntry } from './core/job-record.js';

const prefix = '{"jobs":';

/** Encodes changes to the state of scheduled jobs as the data of a `noop` log entry. */
export function encodeJobsEntry(entry: JobsEntry): Uint8Array {
  return Buffer.from(JSON.stringify({ jobs: entry }));
}

/**
 * Resolves to true if the entry was not appended because one of the `taken` rows is gone. Every earlier copy of the
 * entry that is in the log has been applied by then.
 */
export async function appendJobsEntry(
  replica: GroupReplica,
  entry: JobsEntry,
  { taken, isAwaited }: { readonly taken: TakenRows | undefined; readonly isAwaited: boolean },
): Promise<boolean> {
  if (replica.storeCondition !== 'writable') return false;
  const deadline = replica.ports.clock.now() + replica.config.limits.deadlineMs;
  const { running, flights } = replica;
  const { id, outcome } = flights.begin(undefined, deadline, { isInternal: true });
  const isQuiet = !isAwaited && (entry.requests ?? entry.coverage) === undefined;
  let isGone = false;
  const options = { taken, onGone: () => (isGone = true), isQuiet };
  const proposal: GroupProposal = { id, data: encodeJobsEntry(entry), kind: 'noop', options };
  running.submit({ kind: 'propose', proposals: [proposal] });
  await outcome.catch(() => (isGone ? replica.applied(running.status().commitIndex, deadline) : undefined));
  return isGone;
}

/** Returns the job changes in a log entry, or undefined if it is any other kind of entry. */
export function jobsEntryIn({ kind, data }: Entry): JobsEntry | undefined {
  if (kind !== 'noop' || data.length === 0) return undefined;
  const text = Buffer.from(data.buffer, data.byteOffset, data.byteLength).toString();
  if (!text.startsWith(prefix)) return undefined;
  const { jobs } = JSON.parse(text) as { readonly jobs: JobsEntry };
  if (jobs.requests === undefined) return jobs;
  // Entries that release 0.3.0 has stored repeat the position in `requests` as changes that create and delete a fake
  // job.
  return { ...jobs, changes: jobs.changes.filter(({ name }) => name !== positionRecord) };
}
