import type { CronJob } from 'cron';
import type { SchedulerRegistry } from './scheduler-registry.js';

/** The longest delay that Node's timers support, in ms. */
const longestTimerMs = 2 ** 31 - 1;

/** Adds jobs to the `SchedulerRegistry`, and checks whether the application has deleted them there. */
export class RegisteredJobs {
  constructor(private readonly registry: SchedulerRegistry | undefined) {}

  /**
   * Registers an interval job. The returned function reports whether this replica still has the job.
   * `deleteInterval` and `clearInterval` end it for good, as they end any timer.
   */
  addInterval(job: { readonly name: string; readonly registeredAs: string | undefined }): () => boolean {
    const { registry } = this;
    if (registry === undefined) return () => true;
    const name = this.nameOf('interval', job);
    // This handle is only a placeholder. The job's real timers are created and cancelled as leadership changes.
    const handle = setInterval(() => undefined, longestTimerMs);
    handle.unref();
    registry.addInterval(name, handle);
    return () => !isCleared(handle) && registry.doesExist('interval', name) && registry.getInterval(name) === handle;
  }

  /**
   * Registers a cron job. The returned function reports whether this replica has the job. After `deleteCronJob`, it
   * does not until the application adds or starts the same `CronJob` again.
   */
  addCronJob(job: { readonly name: string; readonly registeredAs: string | undefined }, cron: CronJob): () => boolean {
    const { registry } = this;
    if (registry === undefined) return () => true;
    const name = this.nameOf('cron', job);
    registry.addCronJob(name, cron);
    return () => cron.isActive || (registry.doesExist('cron', name) && registry.getCronJob(name) === cron);
  }

  // The registry rejects an explicit name that is already taken. A default name gets a numeric suffix instead, so that
  // two providers of the same class have distinct names.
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

/** Reads a private property, because Node has no documented way to check whether a timer was cleared. */
function isCleared(timer: NodeJS.Timeout): boolean {
  return (timer as { readonly _destroyed?: boolean })._destroyed === true;
}
