import { needsAttention } from '../needs-attention.js';
import type { StoredRow } from './job-record.js';

/**
 * Returns the history row that describes how a job is doing. That is its last run that started, unless that run
 * succeeded and a due time was missed unintentionally since. A deliberate skip counts only if there is nothing else.
 */
export function lastOutcomeOf(history: readonly StoredRow[]): StoredRow | undefined {
  const newest = history.at(-1);
  if (newest?.outcome !== 'missed') return newest;
  const started = history.findLast(hasStarted);
  if (needsAttention(started)) return started;
  return history.findLast((row) => !isDeliberateSkip(row)) ?? newest;
}

/**
 * Returns the offset of the oldest row that a full history may drop, or -1. The last run that started and the last
 * outcome stay. So does the newest row, by which a missed one-off run is recognized when it is scheduled again.
 */
export function evictableOffsetOf(history: readonly StoredRow[]): number {
  const kept = [history.findLast(hasStarted), lastOutcomeOf(history), history.at(-1)];
  return history.findIndex((row) => !kept.includes(row));
}

/** Whether the row is a due time that was skipped on purpose, for example during a pause. */
export function isDeliberateSkip(row: StoredRow): boolean {
  return !hasStarted(row) && !needsAttention(row);
}

function hasStarted({ outcome }: StoredRow): boolean {
  return outcome !== 'missed';
}
