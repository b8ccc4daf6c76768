import { unreachable } from '@quorumkit/raft/internal';
import { CronCalendar } from './cron-calendar.js';

/**
 * Defines when a job is due. It is stored in the log, so a leader with a new schedule can still account for the old
 * one's due times.
 */
export type Schedule =
  /** `zone` is an IANA time zone name, or an offset in minutes ahead of UTC. */
  | { readonly kind: 'cron'; readonly expression: string; readonly zone: string | number }
  | { readonly kind: 'interval'; readonly everyMs: number }
  /** Created by the `at` option of `LeaderJobs.schedule`, or by `setTime` with a date in the `SchedulerRegistry`. */
  | { readonly kind: 'once'; readonly at: number };

/** A fixed set of due times, in ms since 1970. */
export interface Calendar {
  /** Returns the first due time after the given instant, or Infinity if there is none. */
  next(after: number): number;
}

export const neverDue: Schedule = { kind: 'once', at: 0 };

const cachedCalendarsMax = 32_768;
const commonSearchStepsMax = 32;
const cronCalendars = new Map<string, Calendar>();

/** @param anchor - For an interval schedule, any one of its due times. The others are whole intervals away from it. */
export function calendarOf(schedule: Schedule, anchor: number): Calendar {
  switch (schedule.kind) {
    case 'cron': {
      const key = `${schedule.zone} ${schedule.expression}`;
      const calendar = cronCalendars.get(key) ?? new CronCalendar(schedule.expression, schedule.zone);
      if (cronCalendars.size >= cachedCalendarsMax) cronCalendars.clear();
      cronCalendars.set(key, calendar);
      return calendar;
    }
    case 'interval':
      return { next: (after) => anchor + (Math.floor((after - anchor) / schedule.everyMs) + 1) * schedule.everyMs };
    case 'once':
      return { next: (after) => (schedule.at > after ? schedule.at : Infinity) };
    default:
      return unreachable(schedule);
  }
}

export function isSameSchedule(one: Schedule, other: Schedule): boolean {
  for (const field in one) if (one[field as keyof Schedule] !== other[field as keyof Schedule]) return false;
  return true;
}

/**
 * Returns the last due time in [first, through], where `first` is a due time. It bisects, because the range may span
 * years.
 */
export function lastDueTime(calendar: Calendar, { first, through }: { first: number; through: number }): number {
  let [last, end] = [first, through];
  while (calendar.next(last) <= end) {
    const middle = Math.floor((last + end) / 2);
    const later = calendar.next(middle);
    if (later <= end) last = later;
    else end = middle;
  }
  return last;
}

/**
 * Returns the last instant in [from, through] that is due in both calendars. Returns undefined if there is none, or if
 * none is found within `commonSearchStepsMax` steps.
 */
export function lastCommonDueTime(
  calendars: readonly [Calendar, Calendar],
  { from, through }: { from: number; through: number },
): number | undefined {
  let candidate = through;
  for (let step = 0; step < commonSearchStepsMax; step++) {
    const firsts = calendars.map((calendar) => calendar.next(from - 1));
    if (firsts.some((first) => first > candidate)) return undefined;
    const lasts = firsts.map((first, offset) =>
      lastDueTime(calendars[offset] as Calendar, { first, through: candidate }),
    );
    candidate = Math.min(...lasts);
    if (lasts[0] === lasts[1]) return candidate;
  }
  return undefined;
}
