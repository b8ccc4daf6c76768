import type { StoredRow } from './core/job-record.js';
import type { JobRow } from './job-views.js';

/** Returns whether the row needs an operator's attention. A due time that was skipped deliberately does not. */
export function needsAttention(row: JobRow | StoredRow | null | undefined): boolean {
  if (row?.outcome === 'missed')
    return row.reason !== 'paused' && row.reason !== 'stopped' && row.reason !== 'cancelled';
  return row?.outcome === 'failed' || row?.outcome === 'interrupted';
}
