import { describe, expect, it } from '@jest/globals';
import { JobLedger } from '../core/job-ledger.js';
import type { JobState } from '../core/job-record.js';
import type { JobRequest } from '../core/job-request.js';
import { recordName } from '../core/record-name.js';
import { scheduleLimitOf, usedShareOf } from '../core/schedule-limit.js';
import { CertainSchedules } from './certain-schedules.js';

const now = 1_900_000_000_000;
const target = { job: 'mail', id: 'ada' };
const request = (inMs: number, data = '1'): JobRequest => ({
  kind: 'schedule',
  ...target,
  schedule: { kind: 'once', at: now + inMs },
  data,
});

function ledgerWith(...states: (Partial<JobState> | null)[]): JobLedger {
  const ledger = new JobLedger();
  for (const [offset, fields] of states.entries()) {
    const state = fields && ({ open: [], nextDueAt: now + 30_000, historyMax: 1, data: '1', ...fields } as JobState);
    ledger.apply(1, { term: 1, sequence: offset + 1, changes: [{ name: recordName(target), state, rows: [] }] });
  }
  return ledger;
}

describe('a schedule that needs no result of the leader', () => {
  it.each([
    [-11, false],
    [-10, true],
    [0, true],
    [1, false],
    [2000, false],
    [2001, true],
  ])('has a new id and an at in %d ms: %s', (inMs, isCertain) => {
    expect(new CertainSchedules(ledgerWith()).isCertain(request(inMs), now)).toBe(isCertain);
  });

  it('is not the second call of this process for a run that is due', () => {
    const certain = new CertainSchedules(ledgerWith());

    const results = [certain.isCertain(request(0), now), certain.isCertain(request(0, '2'), now + 5)];

    expect([...results, certain.isCertain(request(5), now + 5)]).toEqual([true, false, true]);
  });

  it.each<[string, Partial<JobState>, JobRequest, boolean]>([
    ['equal data', {}, request(30_000), true],
    ['other data, within the skew of clocks', {}, request(60_000, '2'), false],
    ['other data, for a later time', {}, request(60_001, '2'), true],
    ['a run that is about due', { nextDueAt: now + 2000 }, request(90_000), false],
    ['an unfinished run', { open: [{ dueAt: now, outcome: 'running', attempt: 1 }] }, request(90_000), false],
  ])('replaces a schedule with %s', (_, state, given, isCertain) => {
    expect(new CertainSchedules(ledgerWith(state)).isCertain(given, now)).toBe(isCertain);
  });

  it('is no other kind of request', () => {
    expect(new CertainSchedules(ledgerWith()).isCertain({ kind: 'unschedule', ...target }, now)).toBe(false);
  });
});

describe('the limit on schedules', () => {
  const limit = { count: 100, dataBytes: 20, retained: 1 };
  const data = '"üüüü"';

  it.each<[string, (Partial<JobState> | null)[], number]>([
    ['the bytes of pending data', [{ data }], 0.5],
    ['only the latest data', [{ data }, { data: undefined }], 0.01],
    ['no finished schedule', [{ data }, { data, retiredAt: now }], 0],
    ['no deleted schedule', [{ data }, null], 0],
  ])('counts %s, also after a snapshot', (_, states, share) => {
    const [ledger, restored] = [ledgerWith(...states), ledgerWith({ data })];
    restored.restore(ledger.snapshot());

    expect([usedShareOf(ledger, limit), usedShareOf(restored, limit)]).toEqual([share, share]);
  });

  it('is higher only by default on PostgreSQL, which keeps no more finished schedules', () => {
    const isOnPostgres = true;

    expect([
      scheduleLimitOf(undefined),
      scheduleLimitOf(undefined, { isOnPostgres }),
      scheduleLimitOf(9, { isOnPostgres }),
    ]).toEqual([
      { count: 20_000, dataBytes: Infinity, retained: 20_000 },
      { count: 250_000, dataBytes: 128 * 2 ** 20, retained: 20_000 },
      { count: 9, dataBytes: Infinity, retained: 9 },
    ]);
  });
});
