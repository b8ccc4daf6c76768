import { CronJob } from 'cron';
import type { ScheduledCron } from './scheduled-method.js';

/**
 * Creates the `CronJob` of a method without starting it.
 *
 * @throws `Error` if the expression or the time zone is invalid.
 */
export function cronJobOf({ name, expression, options }: ScheduledCron, run: () => void | Promise<void>): CronJob {
  const { timeZone, utcOffset, threshold } = options;
  const common = { cronTime: expression, onTick: run, start: false, name, threshold };
  if (timeZone !== undefined && utcOffset !== undefined)
    throw new RangeError('timeZone and utcOffset cannot both be set');
  return CronJob.from(utcOffset === undefined ? { ...common, timeZone } : { ...common, utcOffset });
}
