import { inspect } from 'node:util';
import { isIdempotencyKey } from '../group/replicated-log/command-envelope.js';
import { type Schedule, calendarOf } from './calendar/schedule.js';
import { timeZoneOf } from './calendar/time-zone.js';
import type { JobRequest } from './core/job-request.js';
import { dataBytesMax } from './core/schedule-limit.js';

const kinds = ['run', 'pause', 'resume', 'cancel', 'schedule', 'unschedule', 'remove'];
const textLengthMax = 200;
/** The latest time for which a job can be scheduled: 9999-12-31, in ms since the Unix epoch. */
const instantMax = 253_402_214_400_000;

/** Whether the text can be the id of a schedule or the name of a handler. */
export function isJobId(text: unknown): boolean {
  return typeof text === 'string' && text.length <= textLengthMax && /^[^\p{Cc}\p{Cs}]+$/u.test(text);
}

/**
 * Returns what is wrong with a request to run or manage a job, or undefined if it is valid. Both the caller and the
 * leader validate it, because a stored schedule that cannot be evaluated would stop all jobs.
 */
export function jobRequestProblem(request: JobRequest): string | undefined {
  const { kind, job, id } = request;
  if (!kinds.includes(kind)) return `The kind must be one of ${kinds.join(', ')}`;
  if (typeof job !== 'string' || job.includes('\u001f')) return `The job's name is not valid: ${shown(job)}`;
  if ((id !== undefined || kind === 'schedule' || kind === 'unschedule') && !isJobId(id))
    return `An id must be a string of 1–${textLengthMax} characters without control characters, got ${shown(id)}`;
  if (request.kind === 'schedule') return scheduleProblem(request.schedule) ?? dataProblem(request.data);
  if (request.kind === 'pause' && request.hold !== undefined && request.hold !== true)
    return `hold must be a boolean, got ${shown(request.hold)}`;
  if (request.kind === 'remove' && id !== undefined) return 'Use unschedule to remove a schedule';
  if (request.kind !== 'run' && request.kind !== 'cancel') return undefined;
  const { key, dueAt } = request;
  if ((key !== undefined || kind === 'run') && !(typeof key === 'string' && isIdempotencyKey(key)))
    return 'A key must have 1–255 visible ASCII characters';
  return (dueAt !== undefined || kind === 'cancel') && !isInstant(dueAt) ? instantProblem('dueAt') : undefined;
}

function scheduleProblem(schedule: Schedule | undefined): string | undefined {
  if (schedule?.kind === 'once') return isInstant(schedule.at) ? undefined : instantProblem('at');
  const { expression, zone } = schedule?.kind === 'cron' ? schedule : { expression: undefined, zone: undefined };
  if (typeof expression !== 'string' || expression.length > textLengthMax)
    return `cron must be an expression of at most ${textLengthMax} characters, got ${shown(expression)}`;
  if (!isZone(zone)) return `timeZone must be an IANA name such as Europe/Berlin, got ${shown(zone)}`;
  try {
    const isDue = calendarOf({ kind: 'cron', expression, zone }, 0).next(Date.now()) !== Infinity;
    return isDue ? undefined : `The cron expression ${shown(expression)} names a date that does not exist`;
  } catch (error) {
    return `The cron expression ${shown(expression)} is not valid: ${(error as Error).message.replace(/[.!]$/, '')}`;
  }
}

function dataProblem(data: unknown): string | undefined {
  if (data === undefined) return undefined;
  const bytes = typeof data === 'string' ? Buffer.byteLength(data) : 0;
  if (bytes > dataBytesMax)
    return `data takes ${bytes} bytes as JSON, and the limit is ${dataBytesMax}: store an id, and load the rest in the job`;
  return typeof data === 'string' && succeeds(() => JSON.parse(data)) ? undefined : 'data must be JSON';
}

function isZone(zone: unknown): zone is string | number {
  if (typeof zone === 'number') return Number.isInteger(zone) && Math.abs(zone) < 1440;
  return typeof zone === 'string' && succeeds(() => timeZoneOf(zone));
}

function isInstant(value: unknown): boolean {
  return Number.isInteger(value) && (value as number) > 0 && (value as number) <= instantMax;
}

function instantProblem(name: string): string {
  return `${name} must be a valid Date between the years 1970 and 9999`;
}

function succeeds(attempt: () => unknown): boolean {
  try {
    attempt();
    return true;
  } catch {
    return false;
  }
}

function shown(value: unknown): string {
  return inspect(value, { maxStringLength: 80, depth: 0 });
}
