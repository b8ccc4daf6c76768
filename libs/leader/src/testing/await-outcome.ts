import type { JobRow } from '../jobs/job-views.js';
import type { RunOptions } from '../jobs/nest/leader-jobs.js';
import type { HostedGroup } from '../nest/hosting/hosted-group.js';

/** Resolves to the final row of the selected run. It sets no timer, so it also works with fake timers. */
export function awaitOutcome({ jobs }: HostedGroup, job: string, { id, key, dueAt }: RunOptions): Promise<JobRow> {
  const isSelected = (row: JobRow): boolean =>
    row.id === (id ?? row.id) &&
    row.key === (key ?? row.key) &&
    // A due time that is skipped during a run has its outcome before that run.
    (dueAt === undefined ? row.reason !== 'still running' : row.dueAt.getTime() === dueAt.getTime());
  const [latest] = jobs.lists.history({ job, id })?.filter(isSelected) ?? [];
  if (latest !== undefined && latest.outcome !== 'running' && latest.outcome !== 'waiting')
    return Promise.resolve(latest);
  const isAwaited = (row: JobRow): boolean =>
    isSelected(row) && (latest === undefined || (row.id === latest.id && row.key === latest.key));
  return new Promise((resolve) =>
    jobs.observe({ recorded: (name, row) => name === job && isAwaited(row) && resolve(row) }),
  );
}
