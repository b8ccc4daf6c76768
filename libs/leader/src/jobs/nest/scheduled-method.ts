import type { JobMark, JobMethod } from './job-method.js';
import type { JobOptions } from './job-options.js';
import type { LeaderJobOptions } from './leader-job.decorator.js';
import type { LeaderCronOptions } from './leader-cron.decorator.js';

/** A provider's method that has a scheduling decorator such as `@LeaderCron`. */
export interface ScheduledMethod extends Partial<JobMark> {
  /** The name as `Class.method`, for log messages. */
  readonly name: string;
  /** The job's name in the `SchedulerRegistry`, if the decorator specifies one. */
  readonly registeredAs: string | undefined;
  readonly options: JobOptions & { readonly disabled?: boolean };
  readonly run: JobMethod;
}

export interface ScheduledInterval extends ScheduledMethod {
  readonly intervalMs: number;
}

export interface ScheduledCron extends ScheduledMethod {
  readonly expression: string;
  readonly options: LeaderCronOptions;
}

export interface ScheduledHandler extends ScheduledMethod {
  readonly options: LeaderJobOptions & ScheduledMethod['options'];
}

export interface JobsOfGroup {
  readonly handlers?: readonly ScheduledHandler[];
  readonly intervals: readonly ScheduledInterval[];
  readonly crons: readonly ScheduledCron[];
}
