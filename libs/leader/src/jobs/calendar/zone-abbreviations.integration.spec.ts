import { describe, expect, it, jest } from '@jest/globals';
import { app, finished, jobs, provider, start, warnings } from '../../../test/jobs/job-application.js';
import { LeaderGroups } from '../../nest/hosting/leader-groups.js';
import { InvalidJobRequestError } from '../../primitives/errors/leader-errors.js';
import type { GroupJobs } from '../group-jobs.js';
import type { JobDecorator } from '../nest/job-method.js';
import { LeaderCron } from '../nest/leader-cron.decorator.js';
import { LeaderJob } from '../nest/leader-job.decorator.js';
import { timeZoneOf } from './time-zone.js';
import { abbreviationProblem } from './zone-abbreviations.js';

const cron = '0 8 1 7 *';
const advice = /'BST' is an abbreviation, which Node\.js reads as Asia\/Dhaka: .* such as Europe\/London/;
const handler = provider(LeaderJob('report') as JobDecorator);

const schedule = (id: string, timeZone: string, data?: number) =>
  finished(jobs.schedule('report', { id, cron, timeZone, data }));

const groupJobs = () => app?.get(LeaderGroups).all[0]?.jobs as GroupJobs;

/** Sends the request that release 0.11.0 sends for such a schedule. */
function scheduleAsBefore(id: string, zone: string): Promise<unknown> {
  const request = { kind: 'schedule', job: 'report', id, schedule: { kind: 'cron', expression: cron, zone } } as const;
  return groupJobs().outbox.send(request);
}

describe('an abbreviation of a time zone', () => {
  it('is any name of three letters that Intl accepts and IANA lacks', () => {
    const letters = [...'ABCDEFGHIJKLMNOPQRSTUVWXYZ'];
    const names = letters.flatMap((first) =>
      letters.flatMap((second) => [...'CKT'].map((end) => first + second + end)),
    );
    const accepted = names.filter((name) => {
      try {
        return timeZoneOf(name);
      } catch {
        return false;
      }
    });

    const allowed = accepted.filter((name) => abbreviationProblem(name) === undefined);

    expect(allowed.join(' ')).toBe('CET EET EST GMT HST MET MST PRC ROC ROK UCT UTC WET');
  });

  it.each([
    ['BST', advice],
    ['ast', /America\/Anchorage: .* America\/Halifax/],
    ['JST', /such as Asia\/Tokyo/],
  ])('is rejected by schedule: %s', async (timeZone, message) => {
    await start([handler]);

    const scheduled = schedule('a', timeZone);

    await expect(scheduled).rejects.toThrow(InvalidJobRequestError);
    await expect(scheduled).rejects.toThrow(message);
    expect(await finished(jobs.list())).toHaveLength(1);
  });

  it('stays valid only for the schedule that has it', async () => {
    await start([handler]);
    await finished(scheduleAsBefore('old', 'BST'));
    await schedule('other', 'CET');

    await schedule('old', 'BST', 2);

    const [{ data, nextDueAt } = {}] = await finished(jobs.list({ search: 'old' }));
    expect([data, nextDueAt?.toISOString().slice(5, 16)]).toEqual([2, '07-01T02:00']);
    await expect(schedule('old', 'AST')).rejects.toThrow(/abbreviation/);
    await expect(schedule('other', 'BST')).rejects.toThrow(advice);
    await finished(jobs.unschedule('report', 'old'));
    await expect(schedule('old', 'BST')).rejects.toThrow(advice);
  });

  it('stays valid for a schedule that this instance has yet to read, and later calls keep their order', async () => {
    await start([handler]);
    jest.spyOn(groupJobs(), 'catchUp').mockImplementationOnce(async () => void (await scheduleAsBefore('old', 'BST')));

    const calls = [jobs.schedule('report', { id: 'old', cron, timeZone: 'BST' }), jobs.unschedule('report', 'old')];

    expect(await finished(Promise.all(calls))).toEqual([undefined, true]);
    expect(await finished(jobs.list())).toHaveLength(1);
  });

  it.each([
    ['a decorator', provider(LeaderCron(cron, { name: 'report', timeZone: 'BST' })), {}],
    ['an override', provider(LeaderCron(cron, { name: 'report' })), { overrides: { report: { timeZone: 'BST' } } }],
  ])('causes a warning in %s, and keeps its meaning', async (_, job, settings) => {
    await start([job], { settings });

    expect(warnings).toEqual([expect.stringMatching(advice)]);
    expect((await finished(jobs.list()))[0]?.nextDueAt?.getUTCHours()).toBe(2);
  });

  it('causes no warning if it is an IANA name', async () => {
    await start([provider(LeaderCron(cron, { timeZone: 'CET' }))]);

    expect(warnings).toEqual([]);
  });
});
