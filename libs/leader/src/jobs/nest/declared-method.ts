import type { Schedule } from '../calendar/schedule.js';
import type { HandlerPolicy, JobPolicy } from '../core/decide-job.js';
import type { AttemptAbort, RunnableJob } from '../ownership/own-attempts.js';
import type { Declaration } from '../placement/job-declarations.js';
import type { JobRunner } from './job-runner.js';

/** The state of a job that the application can read and change through the `SchedulerRegistry`. */
interface Timing {
  readonly schedule: Schedule;
  readonly isActive: boolean;
  tick?(at: Date): void;
}

/** A job's method as the group sees it. The group's scheduler calls it only if its runs are recorded. */
export class DeclaredMethod implements Declaration {
  constructor(
    private readonly job: JobRunner,
    readonly policy: JobPolicy,
    private readonly timing: Timing,
    private readonly isRegistered: () => boolean,
    readonly handler?: HandlerPolicy,
  ) {}

  get schedule(): Schedule {
    return this.timing.schedule;
  }

  get isDeleted(): boolean {
    return !this.isRegistered();
  }

  get isStopped(): boolean {
    return !this.timing.isActive && !this.isDeleted;
  }

  /** Undefined as soon as the job is deleted, so that its due times stay open for an instance that has it. */
  get servedMs(): number | undefined {
    return this.isDeleted ? undefined : this.job.servedMs;
  }

  get isFired(): boolean {
    return this.job.isFired;
  }

  call(...[started, settled, willRetry]: Parameters<RunnableJob['call']>): (abort: AttemptAbort) => void {
    const { attempt, key, startedAt, dueAt } = started.row;
    if (attempt === 1 && key === undefined) this.timing.tick?.(new Date(startedAt ?? dueAt));
    return this.job.attempt(started, settled, willRetry);
  }
}
