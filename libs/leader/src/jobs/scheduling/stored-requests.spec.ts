import { describe, expect, it } from '@jest/globals';
import { VirtualClock } from '@quorumkit/raft/internal/testing';
import type { Clock } from '../../primitives/clock.js';
import { type Schedule, neverDue } from '../calendar/schedule.js';
import { JobLedger } from '../core/job-ledger.js';
import type { JobState } from '../core/job-record.js';
import type { JobRequest } from '../core/job-request.js';
import { recordName, targetOf } from '../core/record-name.js';
import { scheduleLimitOf } from '../core/schedule-limit.js';
import { JobRuntime } from '../job-runtime.js';
import type { RunnableJob } from '../ownership/own-attempts.js';
import type { StoredBatch } from '../requests/request-batch.js';

const origin = Date.parse('2030-01-01T00:00:00Z');
const hourMs = 3_600_000;
const everyTenSeconds: Schedule = { kind: 'cron', expression: '*/10 * * * * *', zone: 'UTC' };
const policy = { catchUpMs: 60_000, lateMsMax: 60_000, retries: 1, retryDelayMs: 30_000, historyMax: 50 };

const target = { job: 'mail', id: 'a' };
const once = (seconds: number, id = 'a', data?: string): JobRequest => ({
  kind: 'schedule',
  job: 'mail',
  id,
  schedule: { kind: 'once', at: origin + 1000 * seconds },
  data,
});
const recurring: JobRequest = { kind: 'schedule', ...target, schedule: everyTenSeconds };
const pause: JobRequest = { kind: 'pause', job: 'mail' };
const hold: JobRequest = { kind: 'pause', job: 'mail', hold: true };
const resume: JobRequest = { kind: 'resume', job: 'mail' };

/** A group with the handler `mail` and a log of stored requests. Each query and each commit takes 1 ms. */
function group({ hasCronJob = false } = {}) {
  const time = new VirtualClock();
  const ledger = new JobLedger();
  const stored: StoredBatch[] = [];
  const calls: string[] = [];
  const hooks = { committing: (): void => undefined, called: (_: string): 'done' | 'failed' => 'done' };
  /** `blockedMs` is the time that passed while a method blocked the event loop. */
  const state = { frozenUntil: 0, blockedMs: 0, term: 0, queries: 0 };
  let runtime: JobRuntime | undefined;
  let wake: (() => void) | undefined;
  const clock: Clock = {
    now: () => time.now + state.blockedMs,
    epochMs: () => origin + clock.now(),
    defer: (run) => void clock.setTimer(clock.now(), run),
    setTimer(at, fire) {
      let isCancelled = false;
      const run = () => (time.now < state.frozenUntil ? time.schedule(state.frozenUntil, run) : isCancelled || fire());
      time.schedule(Math.max(time.now, at - state.blockedMs), run);
      return { cancel: () => (isCancelled = true) };
    },
  };
  const soon = (run: () => void): void => void clock.setTimer(clock.now() + 1, run);
  const query = (run: () => void): void => (state.queries++, soon(run));

  const lead = (): void => {
    const since = clock.now();
    const method = (schedule: Schedule, handler?: RunnableJob['handler']): RunnableJob => ({
      schedule,
      handler,
      policy: { ...policy, timeoutMs: undefined },
      isStopped: false,
      get servedMs() {
        return clock.now() - since;
      },
      call: ({ name, row, data = '' }, settled) => {
        const { job, id = job } = targetOf(name);
        calls.push(`${id} ${(row.dueAt - origin) / 1000} #${row.attempt} ${data}`.trim());
        settled({ outcome: hooks.called(id) });
        return () => undefined;
      },
    });
    const jobs = new Map([['mail', method(neverDue, { concurrency: 8, alwaysRunsOnce: true })]]);
    if (hasCronJob) jobs.set('report', method(everyTenSeconds));
    const unused = () => undefined;
    runtime = new JobRuntime({
      instance: 'A',
      owner: { bootId: 'A', url: 'A' },
      clock,
      ledger,
      jobs,
      limit: scheduleLimitOf(10),
      send: unused,
      probeOwner: unused,
      recorded: unused,
      lost: unused,
      outcomeIgnored: unused,
      rejected: unused,
      warn: unused,
      unrecorded: new Set(),
      holdsLease: () => true,
      requests: {
        watch: (given) => (wake = given),
        last: (callback) => query(() => callback({ log: 'log', slot: stored.length })),
        read: (from, callback) => query(() => callback(stored.slice(from - 1))),
        applied: unused,
      },
      append: (entry, settled) => {
        if (entry.changes.some((change) => change.state?.open[0]?.outcome === 'running')) hooks.committing();
        ledger.apply(entry.term, entry);
        soon(settled);
      },
    });
    runtime.lead(++state.term);
  };
  const store = (request: JobRequest, { skewMs = 0 } = {}): void => {
    const slot = stored.length + 1;
    stored.push({ log: 'log', slot, id: `log-${slot}`, requests: [request], storedAt: clock.epochMs() + skewMs });
    clock.defer(() => wake?.());
  };
  const rows = (name = recordName(target)): string[] =>
    (ledger.jobs.get(name)?.history ?? []).map(
      ({ dueAt, outcome, reason, attempt }) => `${(dueAt - origin) / 1000} ${reason ?? `${outcome} #${attempt}`}`,
    );
  const at = (seconds: number): void => time.runUntil(1000 * seconds);
  lead();
  at(0.5);
  return { ledger, calls, hooks, state, store, rows, at, lead, stop: () => runtime?.follow(undefined) };
}

type Timeline = readonly (readonly [seconds: number, JobRequest])[];

describe.each(['absent', 'frozen'] as const)('requests that are stored while the leader is %s', (fault) => {
  /** The leader is away from second 1 to second 35. */
  function play(timeline: Timeline, { skewMs = 0, hasCronJob = false } = {}) {
    const played = group({ hasCronJob });
    if (fault === 'absent') played.stop();
    else played.state.frozenUntil = 35_000;
    for (const [seconds, request] of timeline) {
      played.at(seconds);
      played.store(request, { skewMs });
    }
    played.at(35);
    if (fault === 'absent') played.lead();
    played.at(36);
    return played;
  }

  // prettier-ignore
  it.each<[string, Timeline, string[]]>([
    ['run a one-off run that is due after a pause', [[1, once(20)], [5, pause], [15, resume]], ['20 done #1']],
    ['run a one-off run that is due before a pause', [[1, once(3)], [5, pause], [15, resume]], ['3 done #1']],
    ['run a one-off run that is due between two pauses', [[1, once(8)], [5, pause], [6, resume], [9, pause], [15, resume]], ['8 done #1']],
    ['drop a one-off run that is due in the first of two pauses', [[1, once(6)], [5, pause], [7, resume], [9, hold], [15, resume]], ['6 paused']],
    ['keep a one-off run that is due in a pause with hold', [[1, once(6)], [5, hold], [7, resume], [9, pause], [15, resume]], ['6 done #1']],
    ['drop a held run if a pause without hold follows', [[1, once(6)], [5, hold], [9, pause], [15, resume]], ['6 paused']],
    ['drop a one-off run that is scheduled for the past during a pause', [[5, pause], [6, once(2)], [15, resume]], ['2 paused']],
    ['run a one-off run that is scheduled afterwards for a time in a pause', [[5, pause], [15, resume], [16, once(10)]], ['10 done #1']],
    ['leave no row for a run that was postponed in time', [[1, once(20)], [5, once(9000)]], []],
    ['keep the row of a run that was unscheduled when it was due', [[1, once(2)], [5, { kind: 'unschedule', ...target }]], ['2 cancelled']],
    ['skip only the recurring times within a pause', [[1, recurring], [15, pause], [25, resume]], ['10 no leader', '20 paused', '30 done #1']],
    ['cancel a run that is due and has no row yet', [[1, once(2)], [3, { kind: 'cancel', ...target, dueAt: origin + 2000 }]], ['2 cancelled']],
  ])('%s', (_, timeline, expected) => {
    expect(play(timeline).rows()).toEqual(expected);
  });

  it('drop a one-off run that is due in the first of more pauses than a handler remembers', () => {
    const pauses = Array.from({ length: 100 }, (_, offset): Timeline => [
      [5 + offset / 4, pause],
      [5.1 + offset / 4, resume],
    ]);

    const { calls, rows, ledger } = play([[1, once(5.05)], [1, once(29.9, 'b')], ...pauses.flat()]);

    expect([rows(), calls]).toEqual([['5.05 paused'], ['b 29.9 #1']]);
    expect(ledger.jobs.get('mail')?.state.pauses).toHaveLength(64);
  });

  it('record the first times of a new cron schedule, and catch up the newest', () => {
    const { rows, calls } = play([[1, recurring]]);

    expect(rows().map((row) => parseInt(row))).toEqual([10, 20, 30]);
    expect(calls).toEqual(['a 30 #1']);
  });

  it('catch up a decorated job that was due after its resume', () => {
    const timeline: Timeline = [
      [5, { kind: 'pause', job: 'report' }],
      [25, { kind: 'resume', job: 'report' }],
    ];

    expect(play(timeline, { hasCronJob: true }).rows('report')).toEqual(['10 paused', '20 paused', '30 done #1']);
  });

  it("take effect no later than the leader's present if the caller's clock is ahead", () => {
    const { at, calls } = play([[1, recurring]], { skewMs: hourMs });

    at(41);

    expect(calls).toEqual(['a 40 #1']);
  });
});

describe('a stored request', () => {
  it("creates no past due times on a working leader if the caller's clock is behind", () => {
    const { store, at, rows } = group();

    store(recurring, { skewMs: -hourMs });
    at(11);

    expect(rows()).toEqual(['10 done #1']);
  });

  it('drops a waiting retry with a pause of the handler, even if the resume is stored too', () => {
    const { store, at, calls, hooks, stop, lead } = group();
    hooks.called = () => 'failed';
    store(once(1));
    at(2);
    stop();

    store(pause);
    at(3);
    store(resume);
    lead();
    at(60);

    expect(calls).toEqual(['a 1 #1']);
  });

  it('respects a pause of which an earlier release has recorded only the end', () => {
    const { store, at, rows, stop, lead, ledger } = group();
    store(once(5));
    at(2);
    stop();
    const state = { ...ledger.jobs.get('mail')?.state, resumedAt: origin + 6000 } as JobState;
    ledger.apply(1, { term: 1, sequence: 100, changes: [{ name: 'mail', state, rows: [] }] });

    at(10);
    lead();
    at(11);

    expect(rows()).toEqual(['5 paused']);
  });
});

describe('a request that is stored just before a start is committed', () => {
  function storeBeforeStart(request: JobRequest) {
    const played = group();
    played.store(once(5, 'a', '"old"'));
    played.hooks.committing = () => {
      played.hooks.committing = () => undefined;
      played.store(request);
    };
    played.at(6);
    return played;
  }

  it.each<[string, JobRequest, string]>([
    ['schedule', once(9000), '5 cancelled'],
    ['unschedule', { kind: 'unschedule', ...target }, '5 cancelled'],
    ['cancel', { kind: 'cancel', ...target, dueAt: origin + 5000 }, '5 cancelled'],
    ['pause of the schedule', { kind: 'pause', ...target }, '5 paused'],
    ['pause of the handler', pause, '5 paused'],
  ])('withdraws that start (request: %s)', (_, request, row) => {
    const { calls, rows } = storeBeforeStart(request);

    expect([calls, rows()]).toEqual([[], [row]]);
  });

  it('uses no attempt if it holds the run', () => {
    const { calls, store, at } = storeBeforeStart(hold);
    const whileHeld = [...calls];

    store(resume);
    at(7);

    expect([whileHeld, calls]).toEqual([[], ['a 5 #1 "old"']]);
  });

  it('gives the run its new data', () => {
    expect(storeBeforeStart(once(5, 'a', '"new"')).calls).toEqual(['a 5 #1 "new"']);
  });
});

describe('a leader that reads stored requests', () => {
  it('reads them again before the next call if a method has blocked the event loop', () => {
    const { store, at, calls, hooks, state } = group();
    for (const id of ['a', 'b']) store(once(5, id));
    hooks.called = () => {
      store({ kind: 'unschedule', job: 'mail', id: 'b' });
      state.blockedMs += 10_000;
      return 'done';
    };

    at(6);

    expect(calls).toEqual(['a 5 #1']);
  });

  it('calls a method although the start of another schedule is withdrawn again and again', () => {
    const { store, at, calls, hooks } = group();
    let moves = 0;
    hooks.committing = () => store(once(4 + ++moves / 1000));
    for (const id of ['a', 'b']) store(once(id === 'a' ? 5 : 5.02, id));

    at(5.5);

    expect(calls).toEqual(['b 5.02 #1']);
  });

  it('makes no query while nothing is due', () => {
    const { store, at, state } = group();
    store(once(9000));
    at(1);
    state.queries = 0;

    at(600);

    expect(state.queries).toBe(0);
  });
});
