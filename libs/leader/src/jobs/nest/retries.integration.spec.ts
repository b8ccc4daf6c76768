import { describe, expect, it } from '@jest/globals';
import {
  calls,
  clock,
  everyTenSeconds,
  finished,
  history,
  jobs,
  sleep,
  start,
  stop,
} from '../../../test/jobs/job-application.js';
import type { JobRow } from '../job-views.js';
import { NonRetryableError } from '../non-retryable-error.js';

describe('a job with retryDelayMaxMs', () => {
  it('waits twice as long for each retry, up to the bound, even across a restart', async () => {
    const options = { retries: 5, retryDelayMs: 200, retryDelayMaxMs: 1600 };
    const attemptTimes: number[] = [];
    const failing = everyTenSeconds(options, () => {
      attemptTimes.push(clock.epochMs());
      throw new Error('no paper');
    });
    await start([failing]);

    await clock.advance(10_000);
    while (attemptTimes.length < 3) await clock.advance(10);
    await stop();
    await start([failing]);
    while (attemptTimes.length < 6) await clock.advance(10);

    const delays = attemptTimes.slice(1).map((at, offset) => at - (attemptTimes[offset] as number));
    for (const [offset, shortest] of [200, 400, 800, 800, 800].entries()) {
      expect(delays[offset]).toBeGreaterThanOrEqual(shortest);
      expect(delays[offset]).toBeLessThanOrEqual(2 * shortest);
    }
    expect(await history()).toEqual(['00:00:10 failed #6']);
  });

  it.each([
    ['has retryDelayMaxMs but no retries', { retryDelayMaxMs: 5000 }],
    ['retryDelayMs (1000) must be from 1 to retryDelayMaxMs (500)', { retries: 1, retryDelayMaxMs: 500 }],
    ['retryDelayMs (0) must be from 1 to', { retries: 1, retryDelayMs: 0, retryDelayMaxMs: 500 }],
  ])('is rejected at startup: %s', async (problem, options) => {
    await expect(start([everyTenSeconds(options)])).rejects.toThrow(problem);
  });
});

class UnknownUserError extends NonRetryableError {
  override name = 'UnknownUserError';
}

it.each([NonRetryableError, UnknownUserError])(
  'a run that throws %p fails without its remaining retries, and the next due time still runs',
  async (errorClass) => {
    await start([
      everyTenSeconds({ retries: 5 }, ({ attempt }) => {
        throw attempt === 1 ? new Error('no paper') : new errorClass('no such user');
      }),
    ]);

    await clock.advance(25_000);

    expect(calls).toEqual(['00:00:10 #1', '00:00:10 #2', '00:00:20 #1', '00:00:20 #2']);
    const row = { outcome: 'failed', attempt: 2, error: expect.stringContaining('no such user') };
    expect(await finished(jobs.history('report'))).toMatchObject([row, row]);
  },
);

describe('a run whose first four attempts have thrown', () => {
  const stackOf = (attempt: number) =>
    expect.stringMatching(new RegExp(`^Error: jam ${attempt}\\n.*retries\\.integration`));

  it.each<[string, () => unknown, object, unknown]>([
    ['throws', () => Promise.reject(new Error('jam 5')), { outcome: 'failed', error: 'jam 5' }, stackOf(5)],
    ['succeeds', () => undefined, { outcome: 'done', error: null }, stackOf(4)],
    ['times out', () => sleep(1500), { outcome: 'failed' }, undefined],
  ])('keeps the details across a restart if the fifth %s', async (_, last, expected, stack) => {
    let running: unknown;
    let current: JobRow | null | undefined;
    const job = everyTenSeconds({ retries: 4, retryDelayMs: 10, timeoutMs: 1000 }, async ({ attempt }) => {
      if (attempt < 5) throw new Error(`jam ${attempt}`);
      [running] = await jobs.history('report');
      current = (await jobs.list())[0]?.current;
      return last();
    });
    await start([job]);

    await clock.advance(13_000);
    await stop();
    await start([job]);

    const [row] = await finished(jobs.history('report'));
    const earlierErrors = ['jam 2', 'jam 3', 'jam 4'];
    expect(running).toMatchObject({ outcome: 'running', error: null, stack: stackOf(4), earlierErrors });
    expect([current?.stack, current?.earlierErrors]).toEqual([stackOf(4), earlierErrors]);
    expect(JSON.stringify(current)).not.toMatch(/stack|earlierErrors/);
    expect(row).toMatchObject({ ...expected, earlierErrors });
    expect(row?.stack).toEqual(stack);
  });
});
