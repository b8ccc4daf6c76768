import { type Schedule, calendarOf } from '../calendar/schedule.js';
import type { JobState, StoredRow } from './job-record.js';
import { parseJson } from '../../primitives/parse-json.js';

/** The latest valid stored time. The year 11,000 leaves room for a job's next run after any accepted date. */
const instantMax = Date.UTC(11_000, 0);
const problemLengthMax = 300;

/**
 * Returns why this process cannot evaluate a stored record, or undefined if it can. The record may come from another
 * release or another version of Node.js, which knows other time zones.
 */
export function recordProblem({ schedule, settledAt, nextDueAt, ran = [], data, open }: JobState): string | undefined {
  const hasSpans = Array.isArray(ran) && ran.every((span) => Array.isArray(span) && span.every(isInstant));
  if (!isInstant(settledAt) || !(nextDueAt === null || isInstant(nextDueAt)) || !hasSpans)
    return 'The stored due times are not valid';
  if (!isJson(data)) return 'The stored data is not valid JSON';
  return open.every(isUsableRow) ? calendarProblem(schedule) : 'A stored run has an invalid due time or invalid data';
}

export function isUsableRow({ dueAt, origin }: StoredRow): boolean {
  return isInstant(dueAt) && isJson(origin?.data);
}

export function calendarProblem(schedule: Schedule): string | undefined {
  try {
    if (!hasValidFields(schedule))
      return `The schedule ${JSON.stringify(schedule)} is not valid`.slice(0, problemLengthMax);
    calendarOf(schedule, 0);
    return undefined;
  } catch (error) {
    return `The schedule cannot be evaluated: ${(error as Error).message}`.slice(0, problemLengthMax);
  }
}

export function isInstant(value: unknown): value is number {
  return typeof value === 'number' && value >= 0 && value <= instantMax;
}

function hasValidFields(schedule: Schedule | null): boolean {
  if (schedule?.kind === 'once') return isInstant(schedule.at);
  if (schedule?.kind === 'interval') return isInstant(schedule.everyMs) && schedule.everyMs >= 1;
  if (schedule?.kind !== 'cron' || typeof schedule.expression !== 'string') return false;
  return typeof schedule.zone === 'string' || (Number.isInteger(schedule.zone) && Math.abs(schedule.zone) < 1440);
}

function isJson(data: unknown): boolean {
  return typeof data === 'string' ? parseJson(data) !== undefined : data === undefined;
}
