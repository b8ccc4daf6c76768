import { describe, expect, it } from '@jest/globals';
import { calls, clock, finished, jobs, provider, sleep, start, stop } from '../../test/jobs/job-application.js';
import type { JobDecorator, JobMethod } from './nest/job-method.js';
import { LeaderJob, type LeaderJobOptions } from './nest/leader-job.decorator.js';

const at = (ms: number): Date => new Date(Date.UTC(2030, 0, 1) + ms);
const handler = (options: LeaderJobOptions, method: JobMethod) =>
  provider(LeaderJob('report', options) as JobDecorator, method);
const schedule = (data: unknown, { id = 'a', ms = 1000 } = {}) => jobs.schedule('report', { id, at: at(ms), data });
const original = { to: 'ann', lines: [{ toy: 'kite', count: 1 }, 2] };
const reordered = { lines: [{ count: 1, toy: 'kite' }, 2], to: 'ann' };
const corrected = { ...original, to: 'bob' };
const rejection = { name: 'InvalidJobRequestError', message: expect.stringContaining('change id or at') };
const fail = (): never => {
  throw new Error('no such address');
};

describe.each<[string, LeaderJobOptions, () => unknown]>([
  ['is running', {}, () => sleep(5000)],
  ['waits for a retry', { retries: 1, retryDelayMs: 5000 }, fail],
  ['has failed', {}, fail],
  ['is done', {}, () => undefined],
])('a one-off run that %s', (_, options, work) => {
  const meanwhile: [string, () => Promise<unknown>][] = [
    ['nothing else', () => Promise.resolve()],
    ['unschedule', () => jobs.unschedule('report', 'a')],
    ['a move to another time', () => schedule('later', { ms: 86_400_000 })],
    ['a move to a cron expression', () => jobs.schedule('report', { id: 'a', cron: '0 3 29 2 *' })],
  ];

  it.each(meanwhile)('accepts equal data and rejects other data after %s, and never starts twice', async (_, act) => {
    const seen: unknown[] = [];
    await start([handler(options, ({ data, attempt }) => (attempt === 1 && seen.push(data), work()))]);
    await finished(schedule(original));
    await clock.advance(2000);

    // The second call is made before the first has taken effect, so only the leader can compare the data.
    const [, result] = await finished(Promise.allSettled([act(), schedule(corrected)]));
    const before = await finished(jobs.list());
    await expect(finished(schedule(corrected))).rejects.toMatchObject(rejection);
    const after = await finished(jobs.list());
    await finished(schedule(reordered));
    await expect(finished(schedule(corrected))).rejects.toMatchObject(rejection);
    await clock.advance(20_000);

    expect(result).toMatchObject({ reason: rejection });
    expect(after).toEqual(before);
    expect(seen).toEqual([original]);
  });
});

describe('corrected data for a one-off run', () => {
  let seen: unknown[];
  const noting = (options: LeaderJobOptions = {}) => {
    seen = [];
    return [handler(options, ({ data }) => void seen.push(data))];
  };
  const nested = (leaf: number): unknown => JSON.parse(`${'['.repeat(2000)}${leaf}${']'.repeat(2000)}`);

  it.each<[string, unknown, unknown]>([
    ['no data and an empty object', undefined, {}],
    ['a number and its text', 1, '1'],
    ['the order of an array', [1, 2], [2, 1]],
    ['an array and an object', [], {}],
    ['the depth of a value', { a: { b: 1 }, b: {} }, { a: {}, b: { b: 1 } }],
    ['a value that is nested as deeply as possible', nested(1), nested(2)],
  ])('is rejected if it differs only by %s', async (_, first, second) => {
    await start(noting());
    await finished(schedule(first));
    await clock.advance(2000);

    await finished(schedule(first));
    await expect(finished(schedule(second))).rejects.toMatchObject(rejection);
  });

  it('is still rejected after a restart, when the run has left the history and its schedule is removed', async () => {
    const providers = noting({ historyMax: 1 });
    await start(providers);
    for (const ms of [1000, 3000]) {
      await finished(schedule(original, { ms }));
      await clock.advance(2000);
    }
    await finished(jobs.unschedule('report', 'a'));
    await stop();
    await start(providers);

    await expect(finished(schedule(corrected))).rejects.toMatchObject(rejection);
    await finished(schedule(reordered));
  });

  it.each([{ id: 'b' }, { ms: 1001 }])('runs with another id or time, as the error advises (%j)', async (change) => {
    await start(noting());
    await finished(schedule(original));
    await clock.advance(2000);

    await finished(schedule(corrected, change));
    await clock.advance(100);

    expect(seen).toEqual([original, corrected]);
  });

  it.each([true, false])('runs if a pause has held or dropped the run (hold: %p)', async (hold) => {
    await start(noting());
    await finished(schedule(original));
    await finished(jobs.pause('report', { hold }));
    await clock.advance(2000);

    await finished(hold ? schedule(corrected) : jobs.resume('report'));
    await finished(hold ? jobs.resume('report') : schedule(corrected));
    await clock.advance(100);

    expect(seen).toEqual([corrected]);
    await expect(finished(schedule(original))).rejects.toMatchObject(rejection);
  });

  it('is accepted if only a manual run with that due time has started', async () => {
    await start(noting());
    await finished(schedule(original, { ms: 30_000 }));
    await finished(jobs.run('report', { id: 'a', dueAt: at(30_000) }));
    await clock.until(() => calls.length === 1, 'the manual run has started', 1000);

    await expect(finished(schedule(corrected, { ms: 30_000 }))).resolves.toBeUndefined();
    await clock.advance(31_000);

    expect(seen).toEqual([original, corrected]);
  });
});
