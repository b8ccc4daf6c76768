import { CronJob, type CronTime } from 'cron';
import type { Schedule } from '../calendar/schedule.js';
import { scheduleOf } from './cron-schedule.js';
import { ownCronTime } from './own-cron-time.js';

/**
 * The `SchedulerRegistry` entry of a cron job whose runs are recorded in the group's log. It has no timer of its own.
 * Instead, the group's scheduler reads its schedule and whether it is started.
 */
export class RecordedCronJob extends CronJob {
  schedule: Schedule;
  private isStarted = false;
  private isTicking = false;

  /**
   * @param like - A plain `CronJob` from which the cron time, name and threshold are copied.
   * @param fire - The function that `fireOnTick` calls.
   */
  constructor(like: CronJob, fire: () => Promise<void>) {
    super(like.cronTime.source, () => (this.isTicking ? undefined : fire()), null, false, 'UTC');
    this.cronTime = ownCronTime(like.cronTime);
    this.threshold = like.threshold;
    if (like.name !== undefined) this.name = like.name;
    this.schedule = scheduleOf(this.cronTime);
  }

  override get isActive(): boolean {
    return this.isStarted;
  }

  override start(): void {
    this.isStarted = true;
  }

  override stop(): undefined {
    this.isStarted = false;
  }

  override setTime(time: CronTime): void {
    const { isStarted } = this;
    super.setTime(ownCronTime(time));
    this.isStarted = isStarted;
    this.schedule = scheduleOf(this.cronTime);
  }

  /**
   * Called when the scheduler starts a run. It updates `lastDate` and calls the callbacks that the application has
   * added.
   */
  tick(at: Date): void {
    this.lastExecution = at;
    this.isTicking = true;
    void this.fireOnTick();
    this.isTicking = false;
  }
}
