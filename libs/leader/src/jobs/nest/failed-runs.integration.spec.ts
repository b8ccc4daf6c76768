import { afterEach, expect, it, jest } from '@jest/globals';
import { Test, type TestingModule } from '@nestjs/testing';
import { LeaderTestingModule } from '../../testing/leader-testing.module.js';
import type { JobRow } from '../job-views.js';
import { LeaderCron } from './leader-cron.decorator.js';
import { LeaderJobs } from './leader-jobs.js';

let app: TestingModule;
afterEach(() => app.close());

async function failWith(thrown: unknown): Promise<{ readonly row: JobRow; readonly logged: readonly unknown[][] }> {
  class Reports {
    @LeaderCron('0 3 29 2 *', { name: 'report', retries: 1, retryDelayMs: 0 })
    write(): void {
      throw thrown;
    }
  }
  const logger = { log: jest.fn(), warn: jest.fn(), error: jest.fn() };
  const builder = Test.createTestingModule({ imports: [LeaderTestingModule.forGroups()], providers: [Reports] });
  app = await builder.setLogger(logger).compile();
  await app.init();
  const row = await LeaderTestingModule.outcomeOf(app, 'report', await app.get(LeaderJobs).run('report'));
  return { row, logged: logger.error.mock.calls };
}

it('the failure details are in the JSON of history() and outcomeOf, and only readable in list()', async () => {
  const { row } = await failWith(new Error('jam'));

  const jobs = app.get(LeaderJobs);
  const [history, list] = await Promise.all([jobs.history('report'), jobs.list()]);

  const details = { stack: expect.stringMatching(/^Error: jam\n {4}at /), earlierErrors: ['jam'] };
  expect(JSON.parse(JSON.stringify([row, ...history]))).toMatchObject([details, details]);
  expect(list[0]?.last?.stack).toEqual(details.stack);
  expect(JSON.stringify(list)).not.toMatch(/stack|earlierErrors/);
});

it('the history and the log omit a secret that was removed from the message after the stack was read', async () => {
  const error = new TypeError('cannot open hunter2');
  expect(error.stack).toContain('hunter2');
  error.message = 'cannot open ***';

  const { row, logged } = await failWith(error);

  expect(logged[0]?.[1]).toMatch(/^TypeError: cannot open \*\*\*\n {4}at .*failed-runs/);
  expect(row.stack).toMatch(/^TypeError: cannot open \*\*\*\n {4}at .*failed-runs/);
  expect(JSON.stringify([row, logged])).not.toContain('hunter2');
});

it('each failed attempt is logged once with the frames of its cause, which are not stored', async () => {
  const readAddress = (): Error => Object.assign(new TypeError('no street'), { password: 'hunter2' });
  const cause = readAddress();
  const error = new Error('not sent', { cause });

  const { row, logged } = await failWith(error);

  const text = 'not sent; caused by: no street';
  const call = (attempt: string): string[] => [
    `Reports.write (job "report") failed on attempt ${attempt}: ${text}`,
    `${error.stack}\nCaused by: ${cause.stack}`,
    'LeaderModule',
  ];
  expect(logged).toEqual([call('1 and will be retried'), call('2 and will not be retried')]);
  expect(row.error).toBe(text);
  expect(row.stack).not.toMatch(/no street|readAddress/);
});

it.each(['name', 'message', 'stack', 'cause', 'errors'])(
  'a run is recorded as failed if the getter %s of its error and of the cause throws',
  async (field) => {
    const get = (): never => {
      throw new Error('unreadable');
    };
    const cause = Object.defineProperty(new Error('no paper'), field, { get });

    const { row, logged } = await failWith(Object.defineProperty(new Error('jam', { cause }), field, { get }));

    expect([row.outcome, logged.length]).toEqual(['failed', 2]);
  },
);
