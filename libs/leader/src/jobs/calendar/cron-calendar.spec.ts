import { describe, expect, it } from '@jest/globals';
import { CronTime } from 'cron';
import { CronCalendar } from './cron-calendar.js';
import { lastDueTime } from './schedule.js';

function timesOf(next: (after: number) => number, from: string, count: number): number[] {
  let at = Date.parse(from);
  return Array.from({ length: count }, () => (at = next(at)));
}

describe('CronCalendar', () => {
  it.each([
    ['*/7 * * * * *', 'UTC', '2025-12-31T23:59:30.500Z'],
    ['0 0-22 * * *', 'Asia/Kolkata', '2025-01-01T14:00Z'],
    ['0 8 * * mon-fri', 'America/New_York', '2025-03-05T00:00Z'],
    ['0 0 13 * 5', 'Asia/Tokyo', '2025-01-01T00:00Z'],
    ['0 0 31 * *', 'Europe/Berlin', '2025-01-01T00:00Z'],
    ['0 0 * feb 7', 'UTC', '2025-01-01T00:00Z'],
    ['@weekly', 'Pacific/Auckland', '2025-03-20T00:00Z'],
    ['30 2 * * *', 'Europe/Berlin', '2025-03-28T00:00Z'],
    ['30 * * * *', 'Europe/Berlin', '2025-03-29T22:00Z'],
    ['30 2 * * *', 'Europe/Berlin', '2025-10-24T00:00Z'],
    ['0 * * * *', 'Europe/Berlin', '2025-10-25T22:00Z'],
  ])('computes the same due times as @nestjs/schedule for "%s" in %s from %s', (expression, zone, from) => {
    const calendar = new CronCalendar(expression, zone);
    const theirs = new CronTime(expression, zone);

    expect(timesOf((at) => calendar.next(at), from, 8)).toEqual(
      timesOf((at) => theirs.getNextDateFrom(new Date(at), zone).toMillis(), from, 8),
    );
  });

  it.each([
    ['30 2 * * *', 'Europe/Berlin', '2025-10-25T12:00Z', ['26T00:30', '27T01:30']],
    ['30 2,3 * * *', 'Europe/Berlin', '2025-10-25T12:00Z', ['26T00:30', '26T02:30', '27T01:30']],
    ['*/30 1-2 * * *', 'America/New_York', '2025-11-02T00:00Z', ['02T05:00', '02T05:30', '02T07:00', '02T07:30']],
    ['0 0-22 * * *', 'Europe/Berlin', '2025-10-25T23:30Z', ['26T00:00', '26T02:00']],
    ['0 */2 * * *', 'Europe/Berlin', '2025-10-25T23:30Z', ['26T00:00', '26T03:00']],
    ['0 0-23 * * *', 'Europe/Berlin', '2025-10-25T23:30Z', ['26T00:00', '26T01:00', '26T02:00']],
    ['45 1,2 * * *', 'Australia/Lord_Howe', '2025-04-05T00:00Z', ['05T14:45', '05T16:15']],
    ['30 23,0 * * *', 'America/Santiago', '2025-04-05T12:00Z', ['06T02:30', '06T04:30']],
    ['30 2,3 * * *', 'Europe/Berlin', '2025-03-29T12:00Z', ['30T01:00', '30T01:30', '31T00:30']],
    ['0 2,3 * * *', 'Europe/Berlin', '2025-03-29T12:00Z', ['30T01:00', '31T00:00']],
    ['0 3 * * *', 'Europe/Berlin', '2025-10-25T12:00Z', ['26T02:00', '27T02:00']],
    ['0 * * * *', 'Europe/Berlin', '2025-10-25T23:30Z', ['26T00:00', '26T01:00', '26T02:00']],
    ['*/10 * * * *', 'Australia/Sydney', '2025-04-05T15:45Z', ['05T15:50', '05T16:00', '05T16:10']],
    ['30 2 * * *', 'Australia/Sydney', '2025-10-04T00:00Z', ['04T16:00', '05T15:30']],
    ['45 1 * * *', 'Australia/Lord_Howe', '2025-04-05T00:00Z', ['05T14:45', '06T15:15']],
    ['0 0 * * *', 'America/Santiago', '2025-09-06T12:00Z', ['07T04:00', '08T03:00']],
    ['0 0 * * *', -210, '2025-09-06T12:00Z', ['07T03:30', '08T03:30']],
  ])(
    'computes the same due times for "%s" in %s around %s, regardless of when a leader starts',
    (expression, zone, from, expected) => {
      const calendar = new CronCalendar(expression, zone);
      const times = expected.map((time) => Date.parse(`${from.slice(0, 8)}${time}Z`));
      const beginnings: number[] = [];
      for (let at = Date.parse(from); at < Math.max(...times); at += 300_000) beginnings.push(at - 1, at);

      expect(beginnings.map((at) => calendar.next(at))).toEqual(beginnings.map((at) => times.find((due) => due > at)));
    },
  );

  it('finds the next February 29, and finds no due time for February 30', () => {
    const from = Date.UTC(2097, 0);

    expect(new CronCalendar('0 0 29 2 *', 0).next(from)).toBe(Date.UTC(2104, 1, 29));
    expect(new CronCalendar('0 0 30 2 *', 0).next(from)).toBe(Infinity);
  });

  it('finds the last due time in a range of ten years in a few steps', () => {
    const calendar = new CronCalendar('* * * * * *', 0);
    let steps = 0;
    const counting = { next: (after: number) => (steps++, calendar.next(after)) };

    const last = lastDueTime(counting, { first: Date.UTC(2020, 0), through: Date.UTC(2030, 0) + 999 });

    expect(last).toBe(Date.UTC(2030, 0));
    expect(steps).toBeLessThan(100);
  });
});
