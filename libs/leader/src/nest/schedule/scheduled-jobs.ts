import type { LoggerService } from '@nestjs/common';
import type { Fence } from '../../group/election/election.js';
import type { JobRow } from '../../group/jobs/job-views.js';
import { InvalidOptionsError } from '../../primitives/errors/leader-errors.js';
import { cronJobOf } from './cron-job.js';
import { isRecorded, policyOf } from './job-options.js';
import { type IntervalMethod, LeaderIntervals } from './leader-intervals.js';
import { type JobHost, LeaderJob } from './leader-job.js';
import { RecordedCronJob } from './recorded-cron-job.js';
import { RecordedMethod } from './recorded-method.js';
import { RegisteredJobs } from './registered-jobs.js';
import type { JobsOfGroup, ScheduledCron, ScheduledInterval } from './scheduled-method.js';
import type { SchedulerRegistry } from './scheduler-registry.js';
import { UnrecordedCronJob } from './unrecorded-cron-job.js';

/** Everything of some providers that runs by itself while this replica serves as leader of one group. */
export class ScheduledJobs {
  private readonly jobs: LeaderJob[] = [];
  private readonly recorded = new Map<string, LeaderJob>();
  private readonly registered: RegisteredJobs;
  private readonly intervals: LeaderIntervals;
  private readonly crons: readonly UnrecordedCronJob[];

  /** @throws InvalidOptionsError when the group has a recorded job of one of these names already */
  constructor(
    methods: JobsOfGroup,
    private readonly host: JobHost,
    registry: SchedulerRegistry | undefined,
    private readonly logger: LoggerService,
  ) {
    this.refuseTakenNames(methods);
    this.registered = new RegisteredJobs(registry);
    this.intervals = new LeaderIntervals(
      methods.intervals.flatMap((method) => this.addInterval(method) ?? []),
      host.clock,
      (name, error) => logger.error(`${name} failed: ${String(error)}`),
    );
    this.crons = methods.crons.flatMap((method) => this.addCron(method) ?? []);
    if (this.recorded.size > 0) host.jobs.observe({ recorded: (name, row) => this.logMissed(name, row) });
  }

  /** Before the `@OnElected` methods, which may take long or fail: the next leader must see that this one records. */
  prepare({ term }: Fence): void {
    this.host.jobs.lead(term);
  }

  /** Serving has begun: jobs are run until the signal is aborted. */
  begin(fence: Fence, signal: AbortSignal): void {
    if (signal.aborted) return;
    for (const job of this.jobs) job.enter(fence, signal);
    this.intervals.setServing(true);
    for (const cron of this.crons) cron.setServing(true);
    this.host.jobs.lead(fence.term);
    signal.addEventListener('abort', () => this.stop(), { once: true });
  }

  /** Resolves when the runs of the ended term have ended and their outcomes are recorded, or after `patienceMs`. */
  async ended(patienceMs: number): Promise<void> {
    const { clock, jobs } = this.host;
    const runs = this.jobs.flatMap((job) => job.unfinished ?? []);
    if (runs.length === 0 && this.recorded.size === 0) return;
    await new Promise<void>((resolve) => {
      const timer = clock.setTimer(clock.now() + patienceMs, () => {
        const names = this.jobs.filter(({ unfinished }) => unfinished !== undefined).map(({ name }) => name);
        if (names.length > 0)
          this.logger.warn(
            `${names.join(', ')} still ${names.length === 1 ? 'runs' : 'run'} ${patienceMs} ms after leadership ended, and may run beside the next leader's: end a run when its signal is aborted`,
          );
        resolve();
      });
      void Promise.all(runs)
        .then(() => jobs.flush())
        .then(() => {
          timer.cancel();
          resolve();
        });
    });
  }

  private stop(): void {
    this.intervals.setServing(false);
    for (const cron of this.crons) cron.setServing(false);
    for (const job of this.jobs) job.leave();
  }

  /** Returns what needs a timer of its own. */
  private addInterval(method: ScheduledInterval): IntervalMethod | undefined {
    const { name, intervalMs } = method;
    const job = this.add(method);
    const isWanted = this.registered.addInterval(method);
    if (!isRecorded(method)) return { name, intervalMs, run: async () => (isWanted() ? job.run() : undefined) };
    const timing = {
      schedule: { kind: 'interval', everyMs: intervalMs } as const,
      get isActive() {
        return isWanted();
      },
    };
    this.host.jobs.declare(job.publicName, new RecordedMethod(job, policyOf(method), timing));
    return undefined;
  }

  /** Returns what needs a timer of its own. */
  private addCron(method: ScheduledCron): UnrecordedCronJob | undefined {
    const job = this.add(method);
    const fire = (): Promise<void> => job.run();
    const like = cronJobOf(method, fire);
    const cron = isRecorded(method) ? new RecordedCronJob(like, fire) : new UnrecordedCronJob(like, fire);
    this.registered.addCronJob(method, cron);
    // As with @Cron, only the application starts or stops it from now on.
    if (method.options.disabled !== true) cron.start();
    if (cron instanceof UnrecordedCronJob) return cron;
    this.host.jobs.declare(job.publicName, new RecordedMethod(job, policyOf(method), cron));
    return undefined;
  }

  private add(method: ScheduledCron | ScheduledInterval): LeaderJob {
    const wished = method.registeredAs ?? method.name;
    // Two providers of one class have a name each.
    let name = wished;
    for (let count = 2; this.host.jobs.declares(name); count++) name = `${wished} ${count}`;
    const job = new LeaderJob(method, name, this.host, this.logger);
    this.jobs.push(job);
    if (isRecorded(method)) this.recorded.set(name, job);
    return job;
  }

  private refuseTakenNames({ intervals, crons }: JobsOfGroup): void {
    const given = new Set<string>();
    const problems: string[] = [];
    for (const { name, registeredAs } of [...intervals, ...crons].filter(isRecorded)) {
      if (registeredAs === undefined) continue;
      if (given.has(registeredAs) || this.host.jobs.declares(registeredAs))
        problems.push(`${name} is named '${registeredAs}', like another recorded job of its group: rename one`);
      given.add(registeredAs);
    }
    if (problems.length > 0) throw new InvalidOptionsError('LeaderModule', problems);
  }

  private logMissed(name: string, { reason, dueAt, lastDueAt }: JobRow): void {
    const job = this.recorded.get(name);
    if (job === undefined || reason === null || reason === 'paused' || reason === 'stopped') return;
    if (reason === 'still running') return job.leftOut();
    const through = lastDueAt === null ? '' : ` through ${lastDueAt.toISOString()}`;
    this.logger.warn(`${job.name} missed ${dueAt.toISOString()}${through}: ${reason}`);
  }
}
