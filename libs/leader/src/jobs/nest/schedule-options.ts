import { inspect, types } from 'node:util';
import { stepProblem } from '../calendar/cron-steps.js';
import type { Schedule } from '../calendar/schedule.js';
import { abbreviationProblem } from '../calendar/zone-abbreviations.js';
import type { JobRequest } from '../core/job-request.js';
import type { JobLists } from '../job-lists.js';
import { InvalidJobRequestError } from '../../primitives/errors/leader-errors.js';
import { zoneCalled } from './cron-schedule.js';
import type { JobTransaction } from '../requests/transaction-call.js';

interface Common {
  /** The schedule's id, which is unique within the handler. It has 1–200 characters and no control characters. */
  readonly id: string;
  /** A value that is passed to each run as `run.data`. Its JSON encoding may have at most 4096 bytes. */
  readonly data?: unknown;
  /** The name of the handler's group. It is required only if several groups have a handler with the same name. */
  readonly group?: string | undefined;
  /**
   * An [open transaction](docs/leader/managing-jobs.md#scheduling-in-a-transaction) in the group's PostgreSQL database.
   * The request is made when that transaction commits, and never if it rolls back.
   */
  readonly transaction?: JobTransaction | undefined;
}

interface Repeating {
  /**
   * A cron expression with five fields, or six with the seconds first. It has at most 200 characters, and must match a
   * date that exists. A step must not exceed the range of its field.
   */
  readonly cron: string;
  /**
   * An IANA time zone name. An abbreviation that is not one, such as `BST`, is rejected unless the schedule already has
   * it. Default: the time zone of the calling process.
   */
  readonly timeZone?: string | undefined;
  readonly at?: undefined;
}

interface Once {
  /**
   * The time of the single run. If it is in the past, the job runs immediately.
   *
   * Scheduling the same `id` and `at` again makes a `missed` run due again. It does not repeat a run that has started,
   * as long as its history is kept. With other `data`, that call rejects.
   */
  readonly at: Date;
  readonly cron?: undefined;
  readonly timeZone?: undefined;
}

/**
 * The options of `LeaderJobs.schedule`, which describe one schedule of a `@LeaderJob` handler. Set either `cron` for a
 * recurring schedule or `at` for a single run.
 */
export type ScheduleOptions = Common & (Repeating | Once);

/**
 * Converts the options into the form that the log stores. `jobRequestProblem` validates the values later.
 *
 * @throws `InvalidJobRequestError` if an option is unknown, has the wrong type, or conflicts with another.
 */
export function parseScheduleOptions(options: ScheduleOptions): {
  readonly id: string;
  readonly schedule: Schedule;
  readonly data: string | undefined;
} {
  const { id, cron, timeZone, at, data, group: _, transaction: __, ...rest } = options;
  const [unknown] = Object.keys(rest);
  if (unknown !== undefined)
    throw new InvalidJobRequestError(
      `${inspect(unknown)} is not an option: use id, cron, timeZone, at, data, group or transaction`,
    );
  if ((cron === undefined) === (at === undefined))
    throw new InvalidJobRequestError('A schedule needs either cron or at');
  if (at !== undefined && timeZone !== undefined)
    throw new InvalidJobRequestError('timeZone applies only to cron, because at is an instant: remove it');
  if (timeZone !== undefined && (typeof timeZone !== 'string' || timeZone === ''))
    throw new InvalidJobRequestError(`timeZone must be an IANA name such as Europe/Berlin, got ${inspect(timeZone)}`);
  const problem = stepProblem(cron);
  if (problem !== undefined)
    throw new InvalidJobRequestError(
      `The cron expression ${inspect(cron, { maxStringLength: 80 })} is not valid: ${problem}, or let each run schedule the next one with at`,
    );
  const schedule: Schedule =
    cron === undefined
      ? { kind: 'once', at: instantOf('at', at) }
      : { kind: 'cron', expression: cron, zone: zoneCalled(timeZone ?? 'local') };
  return { id, schedule, data: jsonOf(data) };
}

/** Returns why a request is rejected if it gives a schedule an abbreviated time zone that the schedule lacks so far. */
export function newZoneProblem(
  request: JobRequest,
  groups: readonly { readonly jobs: { readonly lists: JobLists } }[],
): string | undefined {
  const zone = request.kind === 'schedule' && request.schedule.kind === 'cron' && request.schedule.zone;
  const problem = abbreviationProblem(zone);
  return problem && groups.some(({ jobs }) => jobs.lists.status(request)?.timeZone === zone) ? undefined : problem;
}

/**
 * Returns the time of `date` in ms since 1970.
 *
 * @throws `InvalidJobRequestError` if `date` is not a `Date`.
 */
export function instantOf(option: string, date: unknown): number {
  if (types.isDate(date)) return date.getTime();
  throw new InvalidJobRequestError(`${option} must be a Date, got ${inspect(date, { maxStringLength: 80, depth: 0 })}`);
}

function jsonOf(data: unknown): string | undefined {
  try {
    return JSON.stringify(data);
  } catch (error) {
    throw new InvalidJobRequestError(`data cannot be converted to JSON: ${(error as Error).message.split('\n')[0]}`);
  }
}
