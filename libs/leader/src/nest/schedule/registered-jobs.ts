import type { CronJob } from 'cron';
import type { SchedulerRegistry } from './scheduler-registry.js';

/** The longest that a timer of Node waits. */
const longestTimerMs = 2 ** 31 - 1;

/** Enters jobs into the `SchedulerRegistry`, and asks there whether the application has ended them. */
export class RegisteredJobs {
  constructor(private readonly registry: SchedulerRegistry | undefined) {}

  /** Returns whether the interval is still wanted: `deleteInterval` and `clearInterval` end it on this replica. */
  addInterval(job: { readonly name: string; readonly registeredAs: string | undefined }): () => boolean {
    const { registry } = this;
    if (registry === undefined) return () => true;
    const name = this.nameOf('interval', job);
    // Only stands for the job, whose own timers come and go with leadership.
    const handle = setInterval(() => undefined, longestTimerMs);
    handle.unref();
    registry.addInterval(name, handle);
    return () => !isCleared(handle) && registry.doesExist('interval', name) && registry.getInterval(name) === handle;
  }

  /** `deleteCronJob` stops the job on this replica. */
  addCronJob(job: { readonly name: string; readonly registeredAs: string | undefined }, cron: CronJob): void {
    this.registry?.addCronJob(this.nameOf('cron', job), cron);
  }

  // A given name that is taken is refused by the registry. Two providers of one class have a name each.
  private nameOf(
    type: 'cron' | 'interval',
    { name, registeredAs }: { readonly name: string; readonly registeredAs: string | undefined },
  ): string {
    if (registeredAs !== undefined) return registeredAs;
    let free = name;
    for (let count = 2; this.registry?.doesExist(type, free) === true; count++) free = `${name} ${count}`;
    return free;
  }
}

/** Node has no documented way to ask whether a timer was cleared. */
function isCleared(timer: NodeJS.Timeout): boolean {
  return (timer as { readonly _destroyed?: boolean })._destroyed === true;
}
