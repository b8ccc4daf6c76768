import type { Schedule } from '../../group/jobs/calendar/schedule.js';
import type { JobPolicy } from '../../group/jobs/core/decide-job.js';
import type { RunnableJob } from '../../group/jobs/job-scheduler.js';
import type { LeaderJob } from './leader-job.js';

/** What the application can change and see through the `SchedulerRegistry`. */
interface Timing {
  readonly schedule: Schedule;
  readonly isActive: boolean;
  tick?(at: Date): void;
}

/** A decorated method as the group's scheduler sees it. */
export class RecordedMethod implements RunnableJob {
  constructor(
    private readonly job: LeaderJob,
    readonly policy: JobPolicy,
    private readonly timing: Timing,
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

  get isBusy(): boolean {
    return this.job.isBusy;
  }

  call(...[run, settled]: Parameters<RunnableJob['call']>): (why: string) => void {
    if (run.attempt === 1 && run.key === undefined) this.timing.tick?.(new Date(run.startedAt ?? run.dueAt));
    return this.job.attempt(run, settled);
  }
}
