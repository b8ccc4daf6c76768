import { type AttemptEnd, JobDraft } from '../core/job-draft.js';
import type { JobLedger } from '../core/job-ledger.js';
import type { StoredRow } from '../core/job-record.js';
import { targetOf } from '../core/record-name.js';
import { type AttemptId, rowOf } from './attempt-report.js';

/**
 * Returns whether another attempt follows one that has ended, unless a later request prevents it. It applies the
 * leader's own rules to a draft of the record, because the process that made the attempt may no longer lead.
 */
export function willRetry(
  attempt: AttemptId & { readonly row: StoredRow },
  end: AttemptEnd,
  ledger: JobLedger,
): boolean {
  const { name, row } = attempt;
  const recorded = ledger.jobs.get(name);
  if (recorded === undefined) return false;
  const isOfRun = ({ dueAt, key }: StoredRow): boolean => dueAt === row.dueAt && key === row.key;
  const { job, id } = targetOf(name);
  const draft = new JobDraft(recorded, end.endedAt, id === undefined ? undefined : ledger.jobs.get(job)?.state);
  draft.evaluate();
  const passDueTimes = (through: number): void => draft.miss(through, draft.isPaused ? 'paused' : 'still running');
  if (rowOf(attempt, ledger) !== undefined) {
    passDueTimes(end.endedAt);
    draft.endAttempt(end, name);
  }
  // A recurring job that is due again before the retry abandons it.
  passDueTimes(draft.state.open.find(isOfRun)?.retryAt ?? -Infinity);
  return draft.state.open.some(isOfRun) || (recorded.history.findLast(isOfRun)?.attempt ?? 0) > row.attempt;
}
