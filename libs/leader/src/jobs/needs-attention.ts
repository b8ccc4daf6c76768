import type { StoredRow } from './core/job-record.js';
import type { JobRow } from './job-views.js';

/** A run whose data came too late has its own row. */
const harmless: readonly unknown[] = ['paused', 'stopped', 'cancelled', 'data came too late'];

/** Whether a job's run failed, was interrupted or was missed. Runs that were skipped deliberately do not count. */
export function needsAttention(row: JobRow | StoredRow | null | undefined): boolean {
  if (row?.outcome === 'missed') return !harmless.includes(row.reason);
  return row?.outcome === 'failed' || row?.outcome === 'interrupted';
}
