import { CronTime } from 'cron';
import { stepProblem } from '../calendar/cron-steps.js';
import { calendarOf } from '../calendar/schedule.js';
import { scheduleOf } from './cron-schedule.js';

type DateTime = ReturnType<CronTime['getNextDateFrom']>;

/**
 * A `CronTime` whose due times come from this package's `calendarOf`. Those of the `cron` package differ when daylight
 * saving time ends, and depend on when they are computed, so a new leader could repeat a run.
 */
class CalendarCronTime extends CronTime {
  override getNextDateFrom(...[start, zone]: Parameters<CronTime['getNextDateFrom']>): DateTime {
    // Call the base class to get a Luxon `DateTime` in the right zone without importing Luxon.
    const inherited = super.getNextDateFrom(start, zone);
    if (this.realDate || (zone ?? this.timeZone) !== this.timeZone) return inherited;
    const dueAt = calendarOf(scheduleOf(this), 0).next(start.valueOf());
    return dueAt === Infinity ? inherited : inherited.plus(dueAt - inherited.toMillis());
  }
}

/**
 * Converts a `CronTime` into a `CalendarCronTime`. The argument may come from another copy of `cron`, which
 * `CronJob.setTime` would reject. `@nestjs/schedule` pins an exact version of `cron`, so an application often has two
 * copies.
 *
 * @throws `RangeError` if a step of the expression exceeds its field.
 */
export function ownCronTime(time: CronTime): CronTime {
  // A value that is not a `CronTime` at all is returned unchanged, so that `setTime` reports the error.
  if ((time as Partial<CronTime> | undefined)?.source === undefined) return time;
  const { source, timeZone, utcOffset } = time;
  const problem = stepProblem(source);
  if (problem !== undefined) throw new RangeError(`The schedule was not changed, because ${problem}.`);
  const when = typeof source === 'string' ? source : new Date(source.toMillis());
  return utcOffset === undefined ? new CalendarCronTime(when, timeZone) : new CalendarCronTime(when, null, utcOffset);
}
