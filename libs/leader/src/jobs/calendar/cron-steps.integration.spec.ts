import { describe, expect, it } from '@jest/globals';
import { SchedulerRegistry } from '@nestjs/schedule';
import { CronTime } from 'cron';
import { app, everyTenSeconds, finished, jobs, provider, start } from '../../../test/jobs/job-application.js';
import { InvalidJobRequestError } from '../../primitives/errors/leader-errors.js';
import type { JobDecorator } from '../nest/job-method.js';
import { LeaderCron } from '../nest/leader-cron.decorator.js';
import { LeaderJob } from '../nest/leader-job.decorator.js';
import { jobRequestProblem } from '../request-rules.js';
import { stepProblem } from './cron-steps.js';
import { calendarOf } from './schedule.js';

const cron = '*/90 * * * *';
const advice = /the step 90 exceeds .*@LeaderInterval/;

describe('a step that exceeds its field', () => {
  it.each([
    '*/61 * * * * *',
    '*/61 * * * *',
    '0 */25 * * *',
    '0 0 0 */32 * *',
    '0 0 1 */13 *',
    '0 0 * * */8',
    ' 5,10-50/90  * * * * ',
  ])('is found in %j', (expression) => {
    expect(stepProblem(expression)).toContain('@LeaderInterval');
  });

  it.each([
    '*/60 * * * * *',
    '*/60 * * * *',
    '0 */24 * * *',
    '0 0 0 */31 * *',
    '0 0 1 */12 *',
    '0 0 * * */7',
    '0-30/45 * * * *',
    '@daily',
  ])('is not found in %j', (expression) => {
    expect(stepProblem(expression)).toBeUndefined();
  });

  it('fails the startup, in a decorator or in an override', async () => {
    await expect(start([provider(LeaderCron(cron))])).rejects.toThrow(advice);
    await expect(start([everyTenSeconds()], { settings: { overrides: { report: { cron } } } })).rejects.toThrow(advice);
  });

  it('is rejected by schedule', async () => {
    await start([provider(LeaderJob('report') as JobDecorator)]);

    const scheduled = finished(jobs.schedule('report', { id: 'a', cron }));

    await expect(scheduled).rejects.toThrow(InvalidJobRequestError);
    await expect(scheduled).rejects.toThrow(advice);
  });

  it.each([true, false])('is rejected by setTime (record: %p)', async (record) => {
    await start([everyTenSeconds({ record })]);
    const job = app?.get(SchedulerRegistry).getCronJob('report');

    expect(() => job?.setTime(new CronTime(cron) as never)).toThrow(advice);
    expect([job?.cronTime.source, job?.isActive]).toEqual(['*/10 * * * * *', true]);
  });

  it('stays valid in a schedule that an earlier release has stored or sends', () => {
    const schedule = { kind: 'cron', expression: cron, zone: 0 } as const;

    expect(jobRequestProblem({ kind: 'schedule', job: 'report', id: 'a', schedule, data: undefined })).toBeUndefined();
    expect(calendarOf(schedule, 0).next(0)).toBe(3_600_000);
  });
});
