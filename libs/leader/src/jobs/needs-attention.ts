import type { StoredRow } from './core/job-record.js';
import type { JobRow } from './job-views.js';

/** Whether a job's run failed, was interrupted or was missed. Runs that were skipped deliberately do not count. */
export function needsAttention(row: JobRow | StoredRow | null | undefined): boolean {
  if (row?.outcome === 'missed')
    return row.reason !== 'paused' && row.reason !== 'stopped' && row.reason !== 'cancelled';
  return row?.outcome === 'failed' || row?.outcome === 'interrupted';
}
