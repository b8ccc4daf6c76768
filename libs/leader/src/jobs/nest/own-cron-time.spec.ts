import { describe, expect, it } from '@jest/globals';
import { CronJob, CronTime } from 'cron';
import { RecordedCronJob } from './recorded-cron-job.js';
import { StartupContext } from '../startup-context.js';
import { UnrecordedCronJob } from './unrecorded-cron-job.js';

/** Has the fields of a `CronTime` but not its class, like one from another copy of `cron`. */
const foreign = (time: CronTime): CronTime => ({ ...time }) as CronTime;

describe.each([RecordedCronJob, UnrecordedCronJob])('setTime() of the CronJob subclass %p', (Job) => {
  const job = (): CronJob =>
    new Job(new CronJob('0 0 * * *', () => undefined), () => Promise.resolve(), new StartupContext());

  it.each([
    ['a time zone', new CronTime('0 0 7 1 1 *', 'Asia/Tokyo')],
    ['an offset', new CronTime('0 0 7 1 1 *', null, 90)],
    ['a date', new CronTime(new Date('2999-01-01T00:00:00Z'))],
  ])('accepts a CronTime with %s from another installed copy of the cron package', (_what, time) => {
    const cron = job();

    cron.setTime(foreign(time));

    expect(cron.nextDate().toMillis()).toBe(time.sendAt().toMillis());
  });

  it('rejects a value that is not a CronTime', () => {
    expect(() => job().setTime('* * * * *' as unknown as CronTime)).toThrow(/instance of CronTime/);
  });
});
