import { type JobDecorator, markJob } from './job-method.js';
import type { JobOptions } from './job-options.js';

export const leaderCronMetadata = Symbol.for('@quorumkit/leader:leader-cron');

/**
 * The options of `@LeaderCron`. `timeZone`, `utcOffset`, `disabled` and `threshold` correspond to the options of
 * `@Cron` in `@nestjs/schedule`.
 */
export interface LeaderCronOptions extends JobOptions {
  /**
   * An IANA time zone name, such as `Europe/Berlin`. An abbreviation that is not one, such as `BST`, causes a warning.
   * The option cannot be combined with `utcOffset`. Default: the time zone of the process.
   */
  readonly timeZone?: string;
  /** A fixed offset from UTC in minutes, as an alternative to `timeZone`. */
  readonly utcOffset?: number;
  /**
   * If true, the job does not run on its schedule until it is started through the `SchedulerRegistry`. Default: false.
   */
  readonly disabled?: boolean;
  /** A run is skipped if a busy process is late for it by more than both this many ms and `catchUpMs`. Default: 250. */
  readonly threshold?: number;
}

export interface LeaderCronMetadata {
  readonly group: string | undefined;
  readonly expression: string;
  readonly options: LeaderCronOptions;
}

/**
 * Calls a provider's method on the serving leader, at the times given by a cron expression. The expression has five
 * fields, or six with the seconds first. A step must not exceed the range of its field, so use `@LeaderInterval` for a
 * period such as 90 minutes.
 *
 * Runs do not overlap: if the previous run is still in progress, the due time is skipped and logged. If the method
 * throws, the error is logged and the job runs again at its next due time. `@Cron`'s `waitForCompletion: true` is
 * accepted and changes nothing, and `false` is a compile error.
 *
 * The method receives a `JobRun` with the due time, the attempt number, an abort signal and the fencing token.
 *
 * Each due time gets exactly one outcome in the group's log, which you can read with `LeaderJobs`. An attempt belongs
 * to the process that started it. No other attempt starts until it has ended, or until its process has died or has been
 * silent for 30 s.
 *
 * When clocks move forward for daylight saving time, a job that was due in the skipped hour runs at the moment of the
 * change. When clocks move back, a job whose expression matches all 24 hours runs in both occurrences of the repeated
 * hour, and any other job runs only in the first. This also holds if the leader changes during that hour.
 *
 * A method can have several job decorators, above or below a decorator that wraps it. Each declares a separate job, so
 * their runs can overlap. Without a `name`, the second job is named `Class.method 2`.
 *
 * If the application uses `@nestjs/schedule`, the job appears in its `SchedulerRegistry`. There, `start()` and `stop()`
 * affect only this instance, until it restarts. `fireOnTick()` calls the method without recording a run, and
 * `setTime()` changes the recorded schedule.
 *
 * A job that an instance deletes from the `SchedulerRegistry` counts as undeclared there, which affects
 * [which instance leads](docs/leader/deploy.md#which-instance-runs-the-jobs). A job that is only stopped or `disabled`
 * stays declared, so it runs only on request while that instance leads.
 *
 * The application fails to start if two modules provide the job's class, or if the expression matches only dates that
 * do not exist. For a job that runs only on request, set `disabled: true`.
 *
 * @example
 * ```ts
 * @LeaderCron('0 3 * * *', { name: 'nightly', retries: 3 })
 * async nightly(run: JobRun) {
 *   await this.reports.write(run.dueAt, { signal: run.signal });
 * }
 * ```
 */
export function LeaderCron(
  expression: string,
  options?: LeaderCronOptions | (LeaderCronOptions & { readonly waitForCompletion: true }),
): JobDecorator;
/** Declares a cron job that runs on the leader of the named group. Use this form if several groups are configured. */
export function LeaderCron(
  group: string,
  expression: string,
  options?: LeaderCronOptions | (LeaderCronOptions & { readonly waitForCompletion: true }),
): JobDecorator;
export function LeaderCron(
  ...parts: [string, LeaderCronOptions?] | [string, string, LeaderCronOptions?]
): JobDecorator {
  const [group, expression, options = {}] = (typeof parts[1] === 'string' ? parts : [undefined, ...parts]) as [
    string | undefined,
    string,
    LeaderCronOptions?,
  ];
  return markJob(leaderCronMetadata, { group, expression, options } satisfies LeaderCronMetadata);
}
