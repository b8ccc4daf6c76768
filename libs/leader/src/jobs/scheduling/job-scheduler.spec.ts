import { describe, expect, it } from '@jest/globals';
import { VirtualClock } from '@quorumkit/raft/internal/testing';
import type { Clock } from '../../primitives/clock.js';
import { type Schedule, neverDue } from '../calendar/schedule.js';
import type { HandlerPolicy } from '../core/decide-job.js';
import { JobLedger } from '../core/job-ledger.js';
import type { JobState } from '../core/job-record.js';
import type { JobResponse, JobRequest } from '../core/job-request.js';
import { recordName } from '../core/record-name.js';
import { scheduleLimitOf } from '../core/schedule-limit.js';
import { JobRuntime } from '../job-runtime.js';
import type { RunnableJob } from '../ownership/own-attempts.js';

const origin = Date.parse('2030-10-27T00:59:50Z');
const target = { job: 'mail', id: 'a' };
const name = recordName(target);
const everySecond: Schedule = { kind: 'cron', expression: '* * * * * *', zone: 'UTC' };
const once = (ms: number): Schedule => ({ kind: 'once', at: origin + ms });
const policy = {
  catchUpMs: 60_000,
  lateMsMax: 60_000,
  retries: 0,
  retryDelayMs: 0,
  timeoutMs: undefined,
  historyMax: 50,
};

interface GroupOptions {
  readonly commitMs?: number;
  readonly limits?: Partial<HandlerPolicy>;
}

/** A group of one member with the handlers `mail` and `other`. Each call of `lead` begins a term. */
function group(stored?: object, { commitMs = 0, limits }: GroupOptions = {}) {
  const time = new VirtualClock();
  const clock: Clock = {
    now: () => time.now,
    epochMs: () => origin + time.now,
    defer: (run) => time.after(0, run),
    setTimer(at, fire) {
      let isCancelled = false;
      time.schedule(at, () => isCancelled || fire());
      return { cancel: () => (isCancelled = true) };
    },
  };
  const ledger = new JobLedger();
  const calls: (string | undefined)[] = [];
  const warnings: string[] = [];
  const blank = { ...policy, term: 0, settledAt: origin, paused: false, open: [] };
  const handler: JobState = { ...blank, schedule: neverDue, nextDueAt: null, isHandler: true };
  const state: JobState = { ...blank, schedule: everySecond, nextDueAt: origin + 1000, ...stored };
  const jobs = [
    { name: 'mail', state: handler, history: [] },
    { name, state, history: [] },
  ];
  if (stored !== undefined) ledger.restore({ term: 0, sequence: 0, jobs, keys: [] });
  const advance = (ms: number): void => time.runUntil(time.now + ms);
  let runtime: JobRuntime | undefined;
  let term = 0;

  const lead = (role: 'serving' | 'notServing' | 'withoutHandler'): void => {
    const electedAt = time.now;
    const method: RunnableJob = {
      schedule: neverDue,
      policy,
      handler: { concurrency: 8, alwaysRunsOnce: true, ...limits },
      isStopped: false,
      get servedMs() {
        return role === 'serving' ? time.now - electedAt : undefined;
      },
      call: ({ data }, settled) => {
        calls.push(data);
        settled({ outcome: 'done' });
        return () => undefined;
      },
    };
    const unused = () => undefined;
    runtime?.follow(undefined);
    runtime = new JobRuntime({
      requests: undefined,
      rejected: () => undefined,
      instance: 'A',
      owner: { bootId: 'A', url: 'A' },
      clock,
      ledger,
      limit: scheduleLimitOf(30_000),
      unrecorded: new Set(),
      send: unused,
      probeOwner: unused,
      recorded: unused,
      lost: unused,
      outcomeIgnored: unused,
      holdsLease: () => true,
      jobs: new Map(role === 'withoutHandler' ? [] : ['mail', 'other'].map((job) => [job, method])),
      warn: (text) => void warnings.push(text),
      append: (entry, settled) => {
        ledger.apply(entry.term, entry);
        time.after(commitMs, settled);
      },
    });
    runtime.lead(++term);
  };
  const request = (requested: JobRequest): JobResponse | undefined => {
    let response: JobResponse | undefined;
    runtime?.scheduler?.request(requested, (given) => (response = given));
    advance(1);
    return response;
  };
  return {
    advance,
    lead,
    request,
    calls,
    warnings,
    record: (id = target.id) => ledger.jobs.get(recordName({ ...target, id })),
  };
}

describe('a stored job schedule that the leader cannot interpret', () => {
  const broken: [string, object][] = [
    ['an unknown time zone', { schedule: { ...everySecond, zone: 'Mars/Olympus' } }],
    ['an invalid expression', { schedule: { ...everySecond, expression: '61 * * * *' } }],
    ['an unknown kind', { schedule: { kind: 'lunar' } }],
    ['no schedule', { schedule: null }],
    ['an interval of 0', { schedule: { kind: 'interval', everyMs: 0 } }],
    ['broken data', { data: '{' }],
    ['an absurd due time', { nextDueAt: -1e300 }],
    ['an absurd settled time', { settledAt: 1e300 }],
    ['a run with broken data', { open: [{ dueAt: origin, outcome: 'failed', attempt: 0, origin: { data: '{' } }] }],
  ];

  it.each(broken)('stays stored until it is replaced, and is warned about only once (cause: %s)', (_, stored) => {
    const { advance, lead, request, calls, warnings, record } = group(stored);
    lead('serving');
    advance(90_000);
    const before = record()?.state;

    request({ kind: 'schedule', ...target, schedule: once(91_000), data: '1' });
    advance(2000);

    expect(before).toMatchObject({ ...stored, problem: expect.any(String) });
    expect(warnings).toEqual([expect.stringContaining('1 schedule(s) of job "mail" cannot run')]);
    expect([calls, record()?.state.problem]).toEqual([['1'], undefined]);
  });

  it.each(broken)('can still be paused, resumed and removed (cause: %s)', (_, stored) => {
    const { advance, lead, request, record } = group(stored);
    lead('serving');
    advance(5000);

    for (const kind of ['pause', 'resume', 'unschedule'] as const) request({ kind, ...target });

    expect([record()?.state.isUnscheduled, record()?.state.problem]).toEqual([true, undefined]);
  });

  it('runs once a later leader is able to interpret it', () => {
    const { advance, lead, calls, record } = group({ problem: 'Unknown time zone', nextDueAt: null });

    lead('serving');
    advance(2500);

    expect([calls.length, record()?.state.problem]).toEqual([2, undefined]);
  });
});

it('the scheduler stores a schedule whose handler the current leader lacks, and a later leader runs it', () => {
  const { advance, lead, request, calls } = group();
  const scheduling = { kind: 'schedule', ...target, schedule: once(10), data: '1' } as const;
  lead('withoutHandler');

  const responses = [request(scheduling), request({ ...scheduling, caller: { declaresHandler: true } })];
  advance(5000);
  lead('serving');
  advance(10);

  expect([responses, calls]).toMatchObject([[{ why: 'unknown' }, { kind: 'recorded' }], ['1']]);
});

describe('the job scheduler of a leader that is elected but not serving yet', () => {
  it.each<JobRequest>([
    { kind: 'schedule', ...target, schedule: once(900_000) },
    { kind: 'unschedule', ...target },
  ])('cancels an overdue one-off run when its schedule is replaced or removed (request: $kind)', (requested) => {
    const { advance, lead, request, calls, record } = group({ schedule: once(1000) });
    advance(5000);
    lead('notServing');

    request(requested);
    lead('serving');
    advance(10);

    expect([calls, record()?.history]).toMatchObject([[], [{ dueAt: origin + 1000, reason: 'cancelled' }]]);
  });

  it.each([true, undefined] as const)(
    'runs an overdue one-off job once when it starts serving, even if the job was paused and restored before (hold: %p)',
    (hold) => {
      const { advance, lead, request, calls } = group({ schedule: once(1000) });
      advance(5000);
      lead('notServing');

      request({ kind: 'pause', job: 'mail', hold });
      request({ kind: 'resume', job: 'mail' });
      if (!hold) request({ kind: 'schedule', ...target, schedule: once(1000) });
      lead('serving');
      advance(10);

      expect(calls).toHaveLength(1);
    },
  );
});

it.each<JobRequest>([
  { kind: 'unschedule', ...target },
  { kind: 'schedule', ...target, schedule: once(900_000) },
])('a one-off run that has left the history is not repeated when its time is restored after $kind', (change) => {
  const { advance, lead, request, calls } = group({ schedule: once(1000) });
  lead('serving');
  advance(2000);
  for (let key = 0; key < policy.historyMax; key++) request({ kind: 'run', ...target, key: String(key) });

  request(change);
  request({ kind: 'schedule', ...target, schedule: once(1000) });
  advance(2000);

  expect(calls.length).toBe(1 + policy.historyMax);
});

describe('many schedules that are due together', () => {
  const daily: Schedule = { kind: 'cron', expression: '50 59 1 * * *', zone: 0 };

  /** Creates the schedules, and advances to 1 s before they are due. */
  function burst(count: number, options: GroupOptions, schedule: Schedule = daily) {
    const member = group(undefined, options);
    member.lead('serving');
    for (let id = 0; id < count; id++) member.request({ kind: 'schedule', job: 'mail', id: String(id), schedule });
    member.advance(3_599_000 - count);
    return member;
  }

  it('delay the run of another handler by at most two log entries', () => {
    const { advance, request, calls } = burst(20_000, { commitMs: 400 });
    request({ kind: 'schedule', job: 'other', id: 'a', schedule: once(3_601_000), data: '1' });

    advance(2000 + 2 * 400);

    expect(calls).toContain('1');
  });

  it.each([
    ['without catchUpMs', { alwaysRunsOnce: true }],
    ['with catchUpMs', { alwaysRunsOnce: false, concurrency: 1000 }],
  ])('all run although recording them takes more than a minute (%s)', (_, limits) => {
    const { advance, calls } = burst(1000, { commitMs: 10_000, limits });

    advance(3_000_000);

    expect(calls.length).toBe(1000);
  });

  it.each([
    [59_000, 1000],
    [61_000, 0],
  ])('are caught up according to when the leader began to serve (%i ms late: %i runs)', (lateMs, count) => {
    const { advance, lead, calls } = burst(1000, { commitMs: 1000 });
    lead('notServing');
    advance(1000 + lateMs);

    lead('serving');
    advance(300_000);

    expect(calls.length).toBe(count);
  });

  it.each([
    [5000, false],
    [61_000, true],
  ])('count only the time without a leader if they are still queued at a failover (%i ms)', (gapMs, isAnyMissed) => {
    const { advance, lead, record } = burst(1000, { commitMs: 10_000 });
    advance(75_000);
    lead('notServing');
    advance(gapMs);

    lead('serving');
    advance(3_000_000);

    const outcomes = Array.from({ length: 1000 }, (_, id) => record(String(id))?.history[0]?.outcome);
    expect(outcomes.includes('missed')).toBe(isAnyMissed);
  });

  it('all run after a pause with hold, although starting them takes longer than catchUpMs', () => {
    const limits = { alwaysRunsOnce: false, concurrency: 1000 };
    const { advance, request, calls } = burst(1000, { commitMs: 10_000, limits }, once(3_600_000));
    request({ kind: 'pause', job: 'mail', hold: true });
    advance(300_000);

    request({ kind: 'resume', job: 'mail' });
    advance(300_000);

    expect(calls.length).toBe(1000);
  });
});
