import { expect, it } from '@jest/globals';
import { neverDue } from './calendar/schedule.js';
import type { StoredRow } from './core/job-record.js';
import { jobConditions } from './job-conditions.js';
import { titleOf } from './job-lists.js';
import type { ListOptions, MissedReason } from './job-views.js';
import { listJobs } from './list-jobs.js';
import { type StoredJob, listsWith } from '../../test/jobs/stored-jobs.js';

const now = Date.UTC(2030, 0, 1);
const hourMs = 3_600_000;
const failed: StoredRow = { dueAt: now - 9000, outcome: 'failed', attempt: 1, endedAt: now - 8000 };
const details = { stack: 'Error: jam 2', earlierErrors: ['jam 1'] };
const detailed: StoredRow = { ...failed, ...details };
const done: StoredRow = { dueAt: now - 2000, outcome: 'done', attempt: 1, endedAt: now - 1000 };
const queued: StoredRow = { dueAt: now - 5000, outcome: 'waiting', attempt: 0 };
const running: StoredRow = { dueAt: now - 7000, outcome: 'running', attempt: 1 };
const missed = (reason: MissedReason): StoredRow => ({ dueAt: now - 500, outcome: 'missed', attempt: 0, reason });

it.each<[string, StoredJob, string[], number?]>([
  ['succeeded after a failure', { history: [failed, done] }, []],
  ['failed', { history: [failed] }, ['failing']],
  ['cannot be evaluated', { problem: 'Unknown time zone', nextDueAt: now - 1 }, ['failing']],
  ['failed and was removed', { history: [failed], isUnscheduled: true }, []],
  ['was removed while running', { open: [running], isUnscheduled: true }, ['running']],
  ['failed permanently 23 hours ago', { history: [failed], retiredAt: now - 23 * hourMs }, ['failing']],
  ['failed permanently 25 hours ago', { history: [failed], retiredAt: now - 25 * hourMs }, ['failedEarlier']],
  ['waits for a concurrency slot', { open: [queued] }, ['waiting'], 5000],
  ['is due without a leader', { nextDueAt: now - 3000 }, ['waiting'], 3000],
  ['is not due yet', { nextDueAt: now + 1 }, []],
  ['waits for its retry delay', { open: [{ ...failed, retryAt: now + 1 }] }, ['waiting']],
  ['waits for a concurrency slot to retry', { open: [{ ...failed, retryAt: now - 40 }] }, ['waiting'], 40],
  ['is paused with the hold option', { open: [queued], paused: true, isHeld: true }, ['waiting', 'paused']],
  [
    'was paused with hold, and resumed by an older version that lacks that option',
    { open: [queued], isHeld: true },
    ['waiting'],
    5000,
  ],
  ['is due while paused without hold', { nextDueAt: now - 1, paused: true }, ['paused']],
])(
  'the job list counts and filters a schedule under the correct status if the schedule %s',
  (_, schedule, expected, ...[waitMs]) => {
    const lists = listsWith({ sync: { isHandler: true }, 'sync/a': schedule, 'sync/b': { history: [done] } }, now);

    const [{ schedules, failing = false } = {}] = lists.summaries();

    expect(jobConditions.filter((condition) => schedules?.[condition] === 1)).toEqual(expected);
    expect(jobConditions.filter((only) => lists.schedules({ only }).page[0]?.id === 'a')).toEqual(expected);
    expect(failing).toBe(expected.includes('failing'));
    expect(schedules?.waitingSince).toEqual(waitMs === undefined ? null : new Date(now - waitMs));
  },
);

it.each<[string, boolean, StoredRow[]]>([
  ['failed', true, [failed, missed('paused')]],
  ['failed', true, [failed, missed('stopped'), missed('cancelled')]],
  ['failed', true, [failed, missed('still running'), missed('no leader')]],
  ['done', false, [failed, done, missed('paused')]],
  ['done', false, [missed('too late'), done, missed('paused')]],
  ['no leader', true, [done, missed('too late'), missed('no leader'), missed('paused')]],
  ['too late', true, [missed('too late'), missed('paused')]],
  ['cancelled', false, [missed('paused'), missed('cancelled')]],
])('the last outcome of a job, a schedule and its handler is %p, and failing is %p (%#)', (last, failing, history) => {
  const skipped = { history: [{ ...missed('paused'), dueAt: now - (last === 'cancelled' ? 600 : 0) }] };
  const schedules = { 'sync/a': skipped, 'sync/b': { history }, 'sync/c': skipped };
  const lists = listsWith({ report: { history }, sync: { isHandler: true }, ...schedules }, now);

  const statuses = listJobs([lists], {}).filter(({ id }) => id === null || id === 'b');

  expect(statuses.map((job) => [job.last?.reason ?? job.last?.outcome, job.failing ?? false])).toEqual(
    Array.from({ length: 3 }, () => [last, failing]),
  );
});

it.each<[StoredJob, string[]]>([
  [{ open: [running] }, ['removed']],
  [{ history: [done] }, []],
])('a removed schedule is listed, counted and found only while it runs: %j', (record, listed) => {
  const removed = { ...record, isUnscheduled: true, schedule: neverDue } as const;
  const lists = listsWith({ sync: { isHandler: true }, 'sync/a': removed }, now);

  for (const options of [{}, { search: '/ a' }, { only: 'running' }, { offset: 1 }] as const)
    expect(listJobs([lists], options).flatMap(({ id, schedule }) => (id === null ? [] : schedule))).toEqual(listed);
  expect(lists.status({ job: 'sync', id: 'a' })?.schedule).toBe(listed[0]);
  expect(lists.summaries()[0]?.schedules?.total).toBe(listed.length);
});

const groups = [
  listsWith({ 'a/2': { history: [failed] }, z: {}, a: { isHandler: true }, 'a/1': {} }, now),
  listsWith({ b: { isHandler: true }, 'b/X': {} }, now, 'mail'),
];

it.each<[ListOptions, string]>([
  [{}, 'a, a / 1, a / 2, z, b, b / X'],
  [{ name: 'a' }, 'a, a / 1, a / 2'],
  [{ schedules: false }, 'a, z, b'],
  [{ limit: 4 }, 'a, z, b, a / 1'],
  [{ limit: 4, offset: 4 }, 'a / 2, b / X'],
  [{ offset: 5 }, 'b / X'],
  [{ offset: 6 }, ''],
  [{ only: 'failing' }, 'a, a / 2'],
  [{ search: 'x', limit: 1 }, 'b / X'],
])('listJobs filters and pages jobs and their schedules: the options %j return %p', (options, titles) => {
  expect(listJobs(groups, options).map(titleOf).join(', ')).toBe(titles);
});

it('the job list returns the same schedules and history rows with and without paging', () => {
  const ids = Array.from({ length: 101 }, (_, offset) => (offset * 37) % 101);
  const records = Object.fromEntries(ids.map((id) => [`a/${id}`, { history: [{ ...done, dueAt: id % 20 }] }]));
  const lists = listsWith({ a: { isHandler: true }, ...records }, now);

  const pages = Array.from({ length: 15 }, (_, page) => listJobs([lists], { limit: 7, offset: page * 7 }));

  expect(pages.flat()).toEqual(listJobs([lists], {}));
  expect(lists.history({ job: 'a' }, 7)).toEqual(lists.history({ job: 'a' })?.slice(0, 7));
});

it.each<[string, 'current' | 'last', StoredJob]>([
  ['has failed', 'last', { history: [detailed] }],
  ['waits for a retry', 'current', { open: [{ ...detailed, retryAt: now + 1 }] }],
])('a status has readable failure details, which its copies omit, if the run %s', (_, field, job) => {
  const lists = listsWith({ report: job, sync: { isHandler: true }, 'sync/a': job }, now);

  const statuses = [...listJobs([lists], {}), ...listJobs([lists], { limit: 9 })];

  const rows = statuses.flatMap((status) => status[field] ?? []);
  // The entry of a handler has the last row of its schedules, but no current row.
  expect(rows).toHaveLength(field === 'last' ? 6 : 4);
  for (const row of rows) {
    expect({ stack: row.stack, earlierErrors: row.earlierErrors }).toEqual(details);
    expect(JSON.stringify([row, { ...row }, structuredClone(row)])).not.toMatch(/stack|earlierErrors/);
    // An application may remove the details itself.
    expect([Reflect.set(row, 'stack', undefined), Reflect.deleteProperty(row, 'earlierErrors')]).toEqual([true, true]);
  }
  expect({ ...lists.history({ job: 'sync' })?.[0] }).toMatchObject(details);
});
