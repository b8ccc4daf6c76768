import { CronTime } from 'cron';
import { type CronFields, cronFieldsOf } from './cron-fields.js';
import { type TimeZone, timeZoneOf } from './time-zone.js';

const secondMs = 1000;
const minuteMs = 60_000;
const hourMs = 3_600_000;
const dayMs = 86_400_000;
/** How far ahead to search for a due time. The rarest date, February 29, recurs within eight years. */
const horizonMs = 8 * 366 * dayMs;

/**
 * Computes the due times of a cron expression in a time zone.
 *
 * A time that is skipped when daylight saving time starts is due at the moment of the jump. An hour that is repeated
 * when it ends counts twice only if the expression matches all 24 hours. An expression that selects hours, whether by a
 * list, a range or a step, is due only in the first occurrence.
 *
 * The `cron` package only parses the expression. On the night when the clocks go back, its next due time depends on
 * when it is computed, so two leaders would disagree about what was due.
 */
export class CronCalendar {
  private readonly fields: CronFields;
  private readonly zone: TimeZone;
  /**
   * True if the expression restricts both the day of the month and the day of the week. A day then has to match only
   * one.
   */
  private readonly takesEitherDay: boolean;

  constructor(expression: string, zone: string | number) {
    this.fields = cronFieldsOf(new CronTime(expression, null, 0));
    this.zone = timeZoneOf(zone);
    const { dayOfMonth, dayOfWeek } = this.fields;
    this.takesEitherDay = Object.keys(dayOfMonth).length < 31 && Object.keys(dayOfWeek).length < 7;
  }

  /** Returns the first due time after an instant, or Infinity if there is none. */
  next(after: number): number {
    let from = after;
    let earliest = nextMultiple(after, secondMs);
    for (;;) {
      const offsetMs = this.zone.offsetAt(from);
      const due = this.firstMatch(earliest + offsetMs) - offsetMs;
      if (due === Infinity) return due;
      const change = this.zone.changeWithin(from, due);
      if (change !== undefined) {
        if (due < change.at + change.byMs) return change.at;
        from = earliest = change.at;
      } else if (this.isRepetition(due)) [from, earliest] = [due, due + secondMs];
      else return due;
    }
  }

  private isRepetition(instant: number): boolean {
    const change = this.zone.changeWithin(instant - dayMs, instant);
    if (change === undefined || instant >= change.at - change.byMs) return false;
    return Object.keys(this.fields.hour).length < 24;
  }

  /**
   * Returns the first matching time from `from` on. Both are local times in the zone, represented as if they were UTC.
   */
  private firstMatch(from: number): number {
    const { second, minute, hour } = this.fields;
    const date = new Date(from);
    for (let shown = from; shown < from + horizonMs; date.setTime(shown)) {
      if (!this.hasDay(date)) shown = nextMultiple(shown, dayMs);
      else if (!hour[date.getUTCHours()]) shown = nextMultiple(shown, hourMs);
      else if (!minute[date.getUTCMinutes()]) shown = nextMultiple(shown, minuteMs);
      else {
        for (let seconds = date.getUTCSeconds(); seconds < 60; seconds++, shown += secondMs)
          if (second[seconds]) return shown;
      }
    }
    return Infinity;
  }

  private hasDay(date: Date): boolean {
    const { month, dayOfMonth, dayOfWeek } = this.fields;
    const inMonth = date.getUTCDate() in dayOfMonth;
    const inWeek = date.getUTCDay() in dayOfWeek;
    return date.getUTCMonth() + 1 in month && (this.takesEitherDay ? inMonth || inWeek : inMonth && inWeek);
  }
}

function nextMultiple(after: number, step: number): number {
  return (Math.floor(after / step) + 1) * step;
}
