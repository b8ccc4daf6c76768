import { expect, it } from '@jest/globals';
import { until } from '@toystore/harness';
import { type Instance, onEachEngine } from '../../test/jobs/job-instances.js';
import type { JobAttempt, JobRow, JobRun } from './job-views.js';
import { AroundJob } from './nest/around-job.decorator.js';
import { LeaderCron, type LeaderCronOptions } from './nest/leader-cron.decorator.js';

const retried = { retries: 1, retryDelayMs: 0 };
const serves = ({ election }: Instance): boolean => election.state().serving === true;
const isFinal = ({ outcome }: JobRow): boolean => ['done', 'failed', 'interrupted'].includes(outcome);

/** A job whose wrapper holds the first attempt until `release` is called. */
function heldJob(options: LeaderCronOptions, usesSignal: boolean) {
  const events: string[] = [];
  const { promise: released, resolve: release } = Promise.withResolvers<void>();
  class Work {
    @AroundJob()
    async hold({ attempt }: JobAttempt, next: () => Promise<void>) {
      events.push(`wrapper #${attempt}`);
      if (attempt === 1) await released;
      await next();
    }

    @LeaderCron('0 0 1 1 *', { name: 'report', disabled: true, ...options })
    report({ signal, attempt }: JobRun) {
      events.push(`method #${attempt}${usesSignal && signal.aborted ? ' aborted' : ''}`);
    }
  }
  return { events, release, setup: { providers: [Work], leaseMs: 15_000 } };
}

onEachEngine((startGroup, engine) => {
  async function hold(options: LeaderCronOptions, usesSignal: boolean) {
    const { events, release, setup } = heldJob(options, usesSignal);
    const all = await startGroup([setup, setup]);
    const leader = await until('a leader', () => all.find(serves));
    const follower = all.find((each) => each !== leader) as Instance;
    await until('the job', async () => (await follower.jobs.list().catch(() => [])).length > 0);
    await leader.jobs.run('report');
    await until('the wrapper', () => events.length > 0);
    const outcome = async (): Promise<string> => {
      const row = await until('the outcome', async () =>
        (await follower.jobs.history('report').catch(() => [])).find(isFinal),
      );
      return `${row.outcome} #${row.attempt}`;
    };
    return { events, release, leader, follower, outcome };
  }

  it.each<[string, LeaderCronOptions, boolean, string[], string]>([
    ['completes a method that ignores its signal', retried, false, ['method #1'], 'done #1'],
    ['completes a method within graceMs', { ...retried, graceMs: 120_000 }, true, ['method #1'], 'done #1'],
    ['interrupts a method that reads its signal', {}, true, ['method #1 aborted'], 'interrupted #1'],
    ['retries that method', retried, true, ['method #1 aborted', 'wrapper #2', 'method #2'], 'done #2'],
  ])('a handover while a wrapper waits %s', async (_, options, usesSignal, later, expected) => {
    const { events, release, leader, follower, outcome } = await hold(options, usesSignal);

    await leader.election.resign();
    await until('the next leader', () => serves(follower) || serves(leader));
    release();

    expect([await outcome(), events]).toEqual([expected, ['wrapper #1', ...later]]);
  });

  it('a shutdown waits for a wrapper and its method', async () => {
    const { events, release, leader, outcome } = await hold(retried, false);

    const stopped = leader.stop().then(() => events.push('stopped'));
    await until('the wait', () => leader.lines.some((line) => line.includes('The shutdown waits')));
    release();
    await stopped;

    expect(events).toEqual(['wrapper #1', 'method #1', 'stopped']);
    // One of two Raft members is no quorum, so the history cannot be read.
    if (engine !== 'embedded Raft') expect(await outcome()).toBe('done #1');
  });

  it('a timeout while a wrapper waits fails the attempt, and next() calls the method with an aborted signal', async () => {
    const { events, release, leader, outcome } = await hold({ timeoutMs: 200 }, true);

    await until('the timeout', () => leader.lines.some((line) => /^error: .* failed/.test(line)));
    release();
    await until('the method', () => events.length > 1);

    expect([await outcome(), events]).toEqual(['failed #1', ['wrapper #1', 'method #1 aborted']]);
  });
});
