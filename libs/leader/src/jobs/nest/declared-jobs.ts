import { inspect } from 'node:util';
import { type Found, marksOf } from '../../nest/decorators/method-marks.js';
import { CronCalendar } from '../calendar/cron-calendar.js';
import { stepProblem } from '../calendar/cron-steps.js';
import { abbreviationProblem } from '../calendar/zone-abbreviations.js';
import { cronJobOf } from './cron-job.js';
import { signatureProblem } from './job-method.js';
import { type JobOptions, jobOptionProblems, longIntervalWarning } from './job-options.js';
import { type JobSettings, withSettings } from './job-settings.js';
import { type LeaderCronMetadata, leaderCronMetadata } from './leader-cron.decorator.js';
import { type LeaderIntervalMetadata, leaderIntervalMetadata } from './leader-interval.decorator.js';
import { type LeaderJobMetadata, handlerProblems, leaderJobMetadata } from './leader-job.decorator.js';
import type { ScheduledCron, ScheduledHandler, ScheduledInterval, ScheduledMethod } from './scheduled-method.js';

export const jobDecorators: readonly (readonly [metadata: symbol, decorator: string])[] = [
  [leaderIntervalMetadata, '@LeaderInterval'],
  [leaderCronMetadata, '@LeaderCron'],
  [leaderJobMetadata, '@LeaderJob'],
];

/** Collects and validates the jobs that the application's providers declare. */
export class DeclaredJobs {
  readonly intervals: Found<ScheduledInterval>[] = [];
  readonly crons: Found<ScheduledCron>[] = [];
  readonly handlers: Found<ScheduledHandler>[] = [];
  /** The `Class.method` name of each job, by provider. */
  readonly byProvider = new Map<object, string[]>();

  constructor(private readonly settings: JobSettings) {}

  get all(): readonly Found<ScheduledMethod>[] {
    return [...this.intervals, ...this.crons, ...this.handlers];
  }

  /** The names of all jobs, which are the valid keys of the `jobs.overrides` option. */
  get names(): readonly string[] {
    return this.all.map(({ value }) => value.registeredAs ?? value.name);
  }

  get warnings(): readonly string[] {
    return [...messagesOf(this.intervals, longIntervalWarning), ...messagesOf(this.crons, zoneWarning)];
  }

  get problems(): readonly string[] {
    return [
      ...messagesOf(this.all, signatureProblem),
      ...messagesOf(this.intervals, intervalProblem),
      ...messagesOf(this.crons, cronProblem),
      ...messagesOf(this.all, jobOptionProblems),
      ...messagesOf(this.handlers, handlerProblems),
    ];
  }

  /** Adds the jobs of one method, and returns the problems of applying the module's `jobs` option to them. */
  collect(instance: object, name: string, where: string, run: ScheduledMethod['run']): readonly string[] {
    this.byProvider.getOrInsert(instance, []).push(where);
    const method = { name: where, run };
    const allProblems: string[] = [];
    const found = <M extends { readonly group: string | undefined; readonly options: JobOptions }>(
      metadata: symbol,
      decorator: string,
    ): Found<ScheduledMethod & Omit<M, 'group'>>[] =>
      marksOf<M>(metadata, instance, name).map(({ group, ...timing }) => {
        const declared = { ...method, ...timing, registeredAs: timing.options.name } as ScheduledMethod &
          Omit<M, 'group'>;
        const { job, problems } = withSettings(declared, this.settings);
        allProblems.push(...problems.map((problem) => `${decorator} on ${where} ${problem}`));
        const isOverridden = this.settings.overrides?.[declared.registeredAs ?? where] !== undefined;
        return { where: `${decorator} on ${where}${isOverridden ? ', with jobs.overrides,' : ''}`, group, value: job };
      });
    this.intervals.push(...found<LeaderIntervalMetadata>(leaderIntervalMetadata, '@LeaderInterval'));
    this.crons.push(...found<LeaderCronMetadata>(leaderCronMetadata, '@LeaderCron'));
    this.handlers.push(...found<LeaderJobMetadata>(leaderJobMetadata, '@LeaderJob'));
    return allProblems;
  }
}

function messagesOf<T>(jobs: readonly Found<T>[], check: (job: T) => readonly string[] | string | undefined): string[] {
  return jobs.flatMap(({ where, value }) => [check(value) ?? []].flat().map((message) => `${where} ${message}`));
}

function intervalProblem({ intervalMs }: ScheduledInterval): string | undefined {
  if (Number.isFinite(intervalMs) && intervalMs > 0) return undefined;
  return `needs a number of milliseconds above 0, got ${inspect(intervalMs)}`;
}

function zoneWarning({ options }: ScheduledCron): string | undefined {
  const problem = abbreviationProblem(options.timeZone);
  return problem && `may run at unintended times, because ${problem}`;
}

function cronProblem(cron: ScheduledCron): string | undefined {
  try {
    cronJobOf(cron, () => undefined);
    const problem = stepProblem(cron.expression);
    if (problem !== undefined) return `cannot be scheduled: ${inspect(cron.expression)}: ${problem}`;
    const isNeverDue = typeof cron.expression === 'string' && new CronCalendar(cron.expression, 0).next(0) === Infinity;
    if (!isNeverDue || cron.options.disabled === true) return undefined;
    return `cannot be scheduled: ${inspect(cron.expression)} names a date that does not exist. For a job that runs only on request, set disabled: true`;
  } catch (error) {
    return `cannot be scheduled: ${inspect(cron.expression)}: ${(error as Error).message}`;
  }
}
