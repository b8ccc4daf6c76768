import { describe, expect, it } from '@jest/globals';
import { EMPTY, NEVER, Observable, concat, defer, finalize, of, throwError } from 'rxjs';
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
import { NonRetryableError } from '../non-retryable-error.js';
import type { JobMethod } from './job-method.js';

const endless = concat(of(1), NEVER).pipe(finalize(() => calls.push('unsubscribed')));

describe('a job that returns an Observable', () => {
  it.each<[string, JobMethod, string]>([
    ['completes without a value', () => EMPTY, 'done #1'],
    ['has emitted a value and not completed', () => endless, 'running #1'],
    [
      'completes later',
      () =>
        concat(
          of(1),
          defer(() => sleep(500)),
        ),
      'done #1',
    ],
    ['fails', () => throwError(() => new Error('no paper')), 'failed #2'],
    ['fails for good', () => throwError(() => new NonRetryableError('no printer')), 'failed #1'],
    ['comes from a promise and fails', async () => throwError(() => new Error('no paper')), 'failed #2'],
    ['is only an object with a subscribe method', () => ({ subscribe: () => undefined }), 'done #1'],
  ])('which %s', async (_, method, outcome) => {
    await start([everyTenSeconds({ retries: 1 }, method)]);

    await clock.advance(15_000);

    expect(await history()).toEqual([`00:00:10 ${outcome}`]);
  });

  it.each<[string, () => Promise<unknown>, string]>([
    ['a cancellation', () => finished(jobs.cancel('report')), 'interrupted'],
    ['a shutdown', () => stop().then(() => start([everyTenSeconds()])), 'interrupted'],
    ['a timeout', () => clock.advance(3000), 'failed'],
  ])('unsubscribes at %s, and is not done', async (_, abort, outcome) => {
    await start([everyTenSeconds({ timeoutMs: 3000 }, () => endless)]);
    await clock.advance(11_000);

    await abort();
    await clock.advance(100);

    expect(calls).toEqual(['00:00:10 #1', 'unsubscribed']);
    expect(await history()).toEqual([`00:00:10 ${outcome} #1`]);
  });

  it.each<[string, JobMethod]>([
    ['does not subscribe after an abort', () => sleep(2000).then(() => endless)],
    [
      'survives a teardown that throws',
      () =>
        new Observable(() => () => {
          throw new Error('no socket');
        }),
    ],
  ])('%s', async (_, method) => {
    await start([everyTenSeconds({}, method)]);
    await clock.advance(11_000);

    await finished(jobs.cancel('report'));
    await clock.advance(3000);

    expect([calls, await history()]).toEqual([['00:00:10 #1'], ['00:00:10 interrupted #1']]);
  });
});
