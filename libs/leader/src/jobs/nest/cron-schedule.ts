import type { CronTime } from 'cron';
import type { Schedule } from '../calendar/schedule.js';

export function scheduleOf({ source, timeZone = 'UTC', utcOffset }: CronTime): Schedule {
  if (typeof source !== 'string') return { kind: 'once', at: source.toMillis() };
  return {
    kind: 'cron',
    expression: source,
    zone: utcOffset === undefined ? zoneCalled(timeZone) : Number(utcOffset) || 0,
  };
}

/**
 * Converts a time zone name into an IANA name or an offset in minutes. The `cron` package accepts some names that
 * `Intl` does not.
 */
export function zoneCalled(name: string): string | number {
  if (/^(local|system|default|Etc\/Unknown|)$/i.test(name)) {
    const { timeZone = 'Etc/Unknown' } = new Intl.DateTimeFormat().resolvedOptions();
    return timeZone === 'Etc/Unknown' ? 0 : timeZone;
  }
  const fixed = /^utc(?:([+-])(\d{1,2})(?::(\d{2}))?)?$/i.exec(name);
  if (fixed === null) return name;
  const [, sign, hours = 0, minutes = 0] = fixed;
  return (sign === '-' ? -1 : 1) * (Number(hours) * 60 + Number(minutes));
}
