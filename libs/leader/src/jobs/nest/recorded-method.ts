import type { Schedule } from '../calendar/schedule.js';
import type { HandlerPolicy, JobPolicy } from '../core/decide-job.js';
import type { AttemptAbort, RunnableJob } from '../ownership/own-attempts.js';
import type { JobRunner } from './job-runner.js';

/** The state of a job that the application can read and change through the `SchedulerRegistry`. */
interface Timing {
  readonly schedule: Schedule;
  readonly isActive: boolean;
  tick?(at: Date): void;
}

export class RecordedMethod implements RunnableJob {
  constructor(
    private readonly job: JobRunner,
    readonly policy: JobPolicy,
    private readonly timing: Timing,
    readonly handler?: HandlerPolicy,
  ) {}

  get schedule(): Schedule {
    return this.timing.schedule;
  }

  get isStopped(): boolean {
    return !this.timing.isActive;
  }

  get servedMs(): number | undefined {
    return this.job.servedMs;
  }

  get isFired(): boolean {
    return this.job.isFired;
  }

  call(...[started, settled]: Parameters<RunnableJob['call']>): (abort: AttemptAbort) => void {
    const { attempt, key, startedAt, dueAt } = started.row;
    if (attempt === 1 && key === undefined) this.timing.tick?.(new Date(startedAt ?? dueAt));
    return this.job.attempt(started, settled);
  }
}
