import { inspect } from 'node:util';
import { isRecorded, isWholeWithin, yearMs } from './job-options.js';
import type { ScheduledCron, ScheduledMethod } from './scheduled-method.js';

/** Overrides the options in a job's decorator. An undefined value keeps the decorator's value. */
export interface JobOverride {
  /** Replaces the cron expression. It is valid only for a `@LeaderCron` job. */
  readonly cron?: string | undefined;
  /** Replaces both `timeZone` and `utcOffset`. It is valid only for a `@LeaderCron` job. */
  readonly timeZone?: string | undefined;
  readonly disabled?: boolean | undefined;
}

/** The `jobs` option of `LeaderModule`. */
export interface JobSettings {
  /** The default of `JobOptions.graceMs`: how long, in ms, a recorded run may continue after leadership has ended. */
  readonly graceMs?: number | undefined;
  /**
   * The maximum number of schedules that `LeaderJobs.schedule` may create in one group. Range: 1–250000. Default: 20000.
   * On PostgreSQL, the default is 250000 schedules or 128 MiB of their `data`, whichever is reached first.
   *
   * The limit exists because every instance holds all schedules in memory. At 80 %, the leader logs a warning. On
   * PostgreSQL, the limit is approximate, because callers check it before the leader applies their requests.
   *
   * Finished one-off runs and removed schedules do not count. Their history is kept for 30 days, and the oldest are
   * deleted earlier if there are more than this option allows, or 20000 if it is not set.
   */
  readonly schedulesMax?: number | undefined;
  /**
   * Overrides for individual jobs, keyed by job name. The name is `Class.method` unless the decorator specifies one.
   *
   * An override can set `cron`, `timeZone` and `disabled`. An undefined value keeps the decorator's value. Give all
   * instances the same overrides, because those of the leader apply. If a cron expression changes while the application
   * is down, a missed due time is still caught up if it matches both expressions.
   */
  readonly overrides?: Readonly<Record<string, JobOverride>> | undefined;
}

export function jobSettingsProblems({ graceMs = 0, schedulesMax = 1, overrides = {} }: JobSettings): readonly string[] {
  const problems: string[] = [];
  if (!isWholeWithin(graceMs, 0, yearMs))
    problems.push(`jobs.graceMs: must be an integer from 0 to ${yearMs}, got ${inspect(graceMs)}`);
  if (!isWholeWithin(schedulesMax, 1, 250_000))
    problems.push(`jobs.schedulesMax: must be an integer from 1 to 250000, got ${inspect(schedulesMax)}`);
  const types: Readonly<Record<string, string>> = { cron: 'string', timeZone: 'string', disabled: 'boolean' };
  for (const [name, override] of Object.entries(overrides))
    for (const [option, value] of Object.entries(override) as [string, unknown][]) {
      const where = `jobs.overrides[${inspect(name)}].${option}`;
      if (types[option] === undefined) problems.push(`${where}: only cron, timeZone and disabled can be overridden`);
      else if (value !== undefined && typeof value !== types[option])
        problems.push(`${where}: must be a ${types[option]}, got ${inspect(value)}`);
    }
  return problems;
}

/** Applies the module's `jobs` option to a job. The returned `problems` are errors that do not yet name the job. */
export function withSettings<M extends ScheduledMethod>(
  declared: M,
  { graceMs, overrides = {} }: JobSettings,
): { readonly job: M; readonly problems: readonly string[] } {
  const { cron, timeZone, disabled } = overrides[declared.registeredAs ?? declared.name] ?? {};
  const { expression } = declared as Partial<ScheduledCron>;
  const options = {
    ...declared.options,
    ...(isRecorded(declared) && { graceMs: declared.options.graceMs ?? graceMs }),
    ...(timeZone !== undefined && { timeZone, utcOffset: undefined }),
    ...(disabled !== undefined && { disabled }),
  };
  const isMisplaced = expression === undefined && (cron ?? timeZone) !== undefined;
  return {
    job: { ...declared, options, ...(cron !== undefined && { expression: cron }) },
    problems: isMisplaced ? ['has no cron expression, so jobs.overrides cannot set its cron or timeZone'] : [],
  };
}
