import { inspect } from 'node:util';
import type { JobPolicy } from '../core/decide-job.js';

/**
 * The options that `@LeaderCron` and `@LeaderInterval` share. All except `name` and `record` require a job whose runs
 * are recorded in the group's log (see `record`).
 */
export interface JobOptions {
  /**
   * The job's name in `LeaderJobs` and in the `SchedulerRegistry` of `@nestjs/schedule`. The name of a recorded job
   * must have 1–200 characters and be unique in its group. Default: `Class.method`.
   *
   * The history and the paused state are stored under this name, so a renamed job starts without them. The record of a
   * decorated job is deleted if no leader has had the job for 30 days.
   */
  readonly name?: string;
  /**
   * Whether the outcome of each due time is recorded in the group's log. Default: true for a cron job and for an
   * interval of one hour or more, and false for a shorter interval.
   *
   * An interval cannot be recorded if it is fractional or exceeds 366 days.
   */
  readonly record?: boolean;
  /**
   * If runs were missed because there was no leader, the most recent one still runs, provided it is at most this many
   * ms late. Range: 0 to 366 days. Default: no limit for a job with `retries`, an interval of one hour or more, and a
   * one-off run. Otherwise 60000.
   */
  readonly catchUpMs?: number;
  /**
   * The number of further attempts after a `failed` or `interrupted` attempt. Retries stop at the next due time, and
   * when the method throws `NonRetryableError`. Range: 0–1000. Default: 0, so a run starts at most once.
   */
  readonly retries?: number;
  /**
   * The delay before each retry, in ms. It requires `retries`, and for an interval job it must be shorter than the
   * interval. Range: 0 to 366 days. Default: 1000.
   */
  readonly retryDelayMs?: number;
  /**
   * Turns on exponential backoff, and is the longest delay before a retry, in ms. It requires `retries`. Range:
   * `retryDelayMs` to 366 days. Default: none, so every delay is `retryDelayMs`.
   *
   * The delay doubles with each retry and is randomized, so that runs that fail together are not retried together. With
   * a `retryDelayMs` of 1000, the delays are 1–2 s, 2–4 s, 4–8 s and so on, until they are between half of this bound
   * and the bound.
   */
  readonly retryDelayMaxMs?: number;
  /**
   * The time in ms after which an attempt's signal is aborted and the attempt counts as failed. Range: 1 ms to 366
   * days. Default: no timeout.
   *
   * The job does not start again until the timed-out method has returned or thrown, or leadership has moved.
   */
  readonly timeoutMs?: number;
  /**
   * How long, in ms, a run may continue after leadership has ended before its signal is aborted. A shutdown also waits
   * this long for the run. Range: 0 to 366 days. Default: the module's `jobs.graceMs`. If neither is set, the signal is
   * aborted immediately and a shutdown waits up to 25 s.
   *
   * A method counts as using its signal if it checks or listens to `run.signal`, or passes it to a function that does.
   * If such a method returns after the abort, the outcome is `interrupted`, because it may have stopped early. Copying
   * or logging `run` does not count. On Bun and Deno, every read of `run.signal` counts, also by a copy.
   */
  readonly graceMs?: number;
  /**
   * The number of history rows to keep. Range: 1–1000. Default: 50. Missed runs never evict the last run that started,
   * nor the row that `JobStatus.last` shows, so a history can have three rows even if this limit is lower.
   *
   * A group keeps 16 MiB of history, plus 1 KiB for each schedule. Above that size, the longest histories are shortened
   * first.
   */
  readonly historyMax?: number;
}

interface WithOptions {
  readonly options: JobOptions & {
    readonly disabled?: boolean;
    readonly threshold?: number;
    readonly utcOffset?: number;
  };
  /** The interval, which is absent for a cron job. */
  readonly intervalMs?: number;
}

export const yearMs = 366 * 86_400_000;
/**
 * An interval is recorded by default from this length on: one hour. An unrecorded one starts again with each leader,
 * and deployments and autoscaling commonly replace a leader hourly, but rarely every few minutes.
 */
const longIntervalMs = 3_600_000;
const nameLengthMax = 200;
/** A run may always start this many ms late without being skipped, because timers never fire exactly on time. */
const thresholdMsMin = 250;
const ranges = [
  ['catchUpMs', 0, yearMs],
  ['retries', 0, 1000],
  ['retryDelayMs', 0, yearMs],
  ['retryDelayMaxMs', 1, yearMs],
  ['timeoutMs', 1, yearMs],
  ['graceMs', 0, yearMs],
  ['historyMax', 1, 1000],
] as const;

export function isRecorded({ options, intervalMs }: WithOptions): boolean {
  if (intervalMs === undefined) return options.record ?? true;
  return options.record ?? (isWholeWithin(intervalMs, longIntervalMs, yearMs) && isRecordableName(options.name));
}

export function policyOf({ options, intervalMs = 0 }: WithOptions): JobPolicy {
  const { retries = 0, retryDelayMs = 1000, timeoutMs, historyMax = 50, threshold } = options;
  const { catchUpMs = retries > 0 || intervalMs >= longIntervalMs ? Infinity : 60_000 } = options;
  const lateMsMax = Math.max(catchUpMs, threshold || 0, thresholdMsMin);
  return {
    catchUpMs,
    lateMsMax,
    retries,
    retryDelayMs,
    retryDelayMaxMs: options.retryDelayMaxMs,
    timeoutMs,
    historyMax,
  };
}

/** Validates a job's options. The caller prefixes each returned problem with the decorator and its method. */
export function jobOptionProblems(job: WithOptions): readonly string[] {
  const { options, intervalMs } = job;
  const { name, record = false, retries = 0, retryDelayMaxMs } = options;
  const delayMs = policyOf(job).retryDelayMs;
  if (typeof record !== 'boolean') return [`needs record to be true or false, got ${inspect(record)}`];
  const given = ranges.filter(([option]) => options[option] !== undefined);
  if (!isRecorded(job)) return given.map(([option]) => `has ${option}, which needs record: true`);
  const problems = given
    .filter(([option, min, max]) => !isWholeWithin(options[option], min, max))
    .map(
      ([option, min, max]) => `needs ${option} to be an integer from ${min} to ${max}, got ${inspect(options[option])}`,
    );
  if (!isRecordableName(name)) problems.push(`needs a name of 1–${nameLengthMax} characters, got ${inspect(name)}`);
  for (const option of ['retryDelayMs', 'retryDelayMaxMs'] as const)
    if (options[option] !== undefined && retries === 0) problems.push(`has ${option} but no retries: set retries too`);
  if (retryDelayMaxMs !== undefined && (delayMs === 0 || delayMs > retryDelayMaxMs))
    problems.push(
      `doubles its delay, so retryDelayMs (${delayMs}) must be from 1 to retryDelayMaxMs (${retryDelayMaxMs})`,
    );
  if (!isWholeWithin(Number(options.utcOffset ?? 0), -1439, 1439))
    problems.push(
      `needs utcOffset to be a whole number of minutes from -1439 to 1439, got ${inspect(options.utcOffset)}`,
    );
  if (intervalMs === undefined) return problems;
  if (!isWholeWithin(intervalMs, 1, yearMs))
    problems.push(`is recorded, so its interval must be an integer from 1 to ${yearMs}, got ${inspect(intervalMs)}`);
  if (retries > 0 && delayMs >= intervalMs)
    problems.push(`would never retry: it is due every ${intervalMs} ms, so retryDelayMs (${delayMs}) must be less`);
  return problems;
}

/** Returns a warning for a long interval that cannot be recorded. The caller prefixes the decorator and its method. */
export function longIntervalWarning(job: WithOptions): string | undefined {
  const { options, intervalMs = 0 } = job;
  if (intervalMs < longIntervalMs || isRecorded(job) || options.record === false || options.disabled === true)
    return undefined;
  return `cannot be recorded, so its interval of ${intervalMs} ms starts again under each leader, and it may never run. A recorded job needs a whole interval of at most ${yearMs} ms, and a name of 1–${nameLengthMax} characters. To silence this warning, set record: false`;
}

function isRecordableName(name: unknown): boolean {
  return name === undefined || (typeof name === 'string' && isWholeWithin(name.length, 1, nameLengthMax));
}

export function isWholeWithin(value: number | undefined, min: number, max: number): boolean {
  return value !== undefined && Number.isInteger(value) && value >= min && value <= max;
}
