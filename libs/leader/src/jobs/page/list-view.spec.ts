import { expect, it } from '@jest/globals';
import type { StoredRow } from '../core/job-record.js';
import type { JobLists } from '../job-lists.js';
import { listJobs } from '../list-jobs.js';
import { type StoredJob, listsWith } from '../../../test/jobs/stored-jobs.js';
import { historyView } from './job-tables.js';
import { type Selection, listView } from './list-view.js';

const now = Date.now();
const failed: StoredRow = { dueAt: now - 9000, outcome: 'failed', attempt: 1, endedAt: now - 8000 };
const done: StoredRow = { dueAt: now - 2000, outcome: 'done', attempt: 1, endedAt: now - 1000 };
const queued: StoredJob = { open: [{ dueAt: now - 600_000, outcome: 'waiting', attempt: 0 }] };
const running: StoredJob = { open: [{ dueAt: now, outcome: 'running', attempt: 1 }] };
const open = { open: 'sync', openGroup: 'main' };

function render(lists: JobLists, selection: Selection, { hasLeader = true } = {}): string {
  return listView({ jobs: lists.summaries(), listsOf: () => lists, hasLeader: () => hasLeader }, selection).text;
}

const titlesIn = (page: string): string[] => [...page.matchAll(/<bdi>(.*?)<\/bdi>/g)].map(([, title = '']) => title);

function many(prefix: string, count: number, record: (offset: number) => StoredJob): Record<string, StoredJob> {
  return Object.fromEntries(Array.from({ length: count }, (_, offset) => [`${prefix}${offset}`, record(offset)]));
}

it.each([
  [{}, 100],
  [{ page: '3' }, 50],
  [{ page: '99' }, 50],
  [{ page: 'x', show: 'nonsense' }, 100],
  [{ show: 'paused' }, 7],
  [{ search: 'JOB-24' }, 11],
])(
  'the jobs page filters jobs and shows at most 100 per page: the query %j lists %i of 250 jobs',
  (selection, count) => {
    const lists = listsWith(
      many('job-', 250, (offset) => ({ paused: offset < 7 })),
      now,
    );

    expect(titlesIn(render(lists, selection))).toHaveLength(count);
  },
);

it('the jobs page lists failing jobs and handlers first, and otherwise jobs before handlers', () => {
  const handlers = { a: { isHandler: true }, b: { isHandler: true }, 'b/1': { history: [failed] } } as const;
  const lists = listsWith({ ...handlers, c: { history: [done] }, d: { history: [failed] } }, now);

  expect(titlesIn(render(lists, {}))).toEqual(['d', 'b', 'c', 'a']);
});

it("the jobs page shows a handler's earliest due time, for which paused and unusable schedules do not count", () => {
  const schedules = {
    'sync/late': { nextDueAt: now + 9000 },
    'sync/early': { nextDueAt: now + 5000 },
    'sync/finished': { nextDueAt: null },
    'sync/paused': { nextDueAt: now + 1000, paused: true },
    'sync/unusable': { nextDueAt: now + 2000, problem: 'Unknown time zone' },
  };
  const lists = listsWith({ sync: { isHandler: true }, ...schedules }, now);
  const next = new Date(now + 5000);

  expect(lists.summaries()).toMatchObject([{ nextDueAt: next }]);
  expect(render(lists, {})).toMatch(new RegExp(`datetime="${next.toISOString()}".*>1 paused<`));
});

const tenants = listsWith(
  {
    sync: { isHandler: true },
    ...many('sync/t', 1001, (offset) => ({ history: [offset === 900 ? failed : done] })),
    zip: {},
  },
  now,
);

it('the jobs page collapses all schedules of a @LeaderJob handler into one row, which shows how many of them are failing', () => {
  const page = render(tenants, {});

  expect(titlesIn(page)).toEqual(['sync', 'zip']);
  expect(page).toMatch(/1,001 schedules[^]+>1 failing</);
  expect(page).not.toContain('badge done');
});

it.each<[Selection, number, string | undefined]>([
  [open, 25, 'sync / t900'],
  [{ ...open, part: '41' }, 1, 'sync / t999'],
  [{ ...open, only: 'failing', part: '7' }, 1, 'sync / t900'],
  [{ search: 'T77' }, 11, 'sync / t77'],
  [{ search: 'T77', open: '' }, 0, undefined],
])(
  "the jobs page filters and paginates a @LeaderJob handler's schedules, failing ones first: the query %j lists %i, starting with %p",
  (selection, count, first) => {
    const schedules = titlesIn(render(tenants, selection)).filter((title) => title.includes('/'));

    expect([schedules.length, schedules[0]]).toEqual([count, first]);
  },
);

it.each<[Selection, string[]]>([
  [{ search: 'acme' }, ['mail', 'mail / acme', 'sync', 'sync / acme']],
  [{ search: 'acme', ...open }, ['mail', 'sync', 'sync / acme']],
])('a search on the jobs page expands each handler with a match, unless the query names one: %j', (query, titles) => {
  const handlers = { mail: { isHandler: true }, sync: { isHandler: true }, syncs: { isHandler: true } } as const;
  const lists = listsWith({ ...handlers, 'sync/acme': {}, 'syncs/other': {}, 'mail/acme': {}, 'mail/other': {} }, now);

  expect(titlesIn(render(lists, query))).toEqual(titles);
});

it.each<[string, Record<string, StoredJob>, boolean?]>([
  ['because all 2 slots are busy', { 'sync/b': running, 'sync/c': running }],
  ['for a slot, while 1 timed-out call is still running', { 'sync/b': { isOverrunning: true } }],
  ['because an earlier call timed out and is still running', { 'sync/a': { ...queued, isOverrunning: true } }],
  ['held by a pause', { sync: { isHandler: true, paused: true, isHeld: true } }],
  ['because the leader does not have this handler', { sync: { isHandler: true, absentSince: now } }],
  ['because there is no leader', {}, false],
])(
  'the jobs page shows why a run is waiting, on the rows of both its @LeaderJob handler and its schedule: %s',
  (reason, records, ...[hasLeader]) => {
    const lists = listsWith({ sync: { isHandler: true, concurrency: 2 }, 'sync/a': queued, ...records }, now);

    const page = render(lists, open, { hasLeader });

    expect(page).toContain(`>1 ${reason}<`);
    expect(page).toContain(` min, ${reason}<`);
  },
);

const absurd = [1e20, -1e20, null, 'soon'].map((value) => {
  const at = value as number;
  const row = { ...failed, dueAt: at, startedAt: at, endedAt: at, lastDueAt: at };
  const schedule = { kind: 'once', at } as const;
  return { schedule, nextDueAt: at, lastSuccessAt: at, history: [row], open: [{ ...row, retryAt: at }] };
});

it.each<StoredJob>([
  { schedule: { kind: 'cron', expression: '<i>', zone: '+05:30' }, problem: 'Unknown time zone <i>' },
  { schedule: { kind: 'cron', expression: '* * * * *', zone: 1e20 } },
  { schedule: { kind: 'lunar' } as never },
  { data: '{"<i>' },
  { history: [{ ...failed, error: { text: '<i>' } as never }] },
  ...absurd,
])('the jobs page renders the malformed stored job record %j as escaped text', (record) => {
  const lists = listsWith({ job: record, sync: { isHandler: true }, 'sync/<i>': record }, now);
  const history = lists.history({ job: 'sync' }) ?? [];

  const page = render(lists, open) + historyView(lists.summaries()[1], history, { hasLeader: () => true }).text;

  expect(JSON.parse(JSON.stringify(listJobs([lists], {})))).toHaveLength(3);
  expect(page).toContain('sync / &#60;i&#62;');
  expect(page).not.toMatch(/<i>|NaN/);
  expect(page.includes('cannot run')).toBe((record.problem ?? record.data) !== undefined);
});
