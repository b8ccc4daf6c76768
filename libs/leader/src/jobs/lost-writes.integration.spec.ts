import { beforeEach, describe, expect, it, jest } from '@jest/globals';
import { type Member, RestorableGroup, leaseMs } from '../../test/jobs/restorable-group.js';
import type { Election } from '../group/election/election.js';
import { GroupCalls } from '../group/observing/group-calls.js';
import { electionToken } from '../nest/tokens.js';
import { StoredReports } from './reports/stored-reports.js';

jest.setTimeout(60_000);

let group: RestorableGroup;
let a: Member;
beforeEach(async () => {
  // Virtual time does not wait for the network.
  jest.spyOn(GroupCalls.prototype, 'status').mockResolvedValue({ kind: 'gone' } as never);
  jest.spyOn(GroupCalls.prototype, 'responds').mockResolvedValue(false);
  group = new RestorableGroup();
  a = await group.start('a');
});

const pass = (ms: number): Promise<void> => group.clock.advance(ms);
const once = ['a starts #1', 'a ends'];

async function schedule({ inMs = 0, takesMs = 45_000, id = 'ada' } = {}, { jobs } = a): Promise<void> {
  await group.finished(jobs.schedule('bill', { id, at: new Date(group.clock.epochMs() + inMs), data: takesMs }));
  await pass(100);
}

async function history({ jobs }: Member): Promise<string[]> {
  return (await group.finished(jobs.history('bill'))).map(({ outcome, attempt }) => `${outcome} #${attempt}`);
}

async function loseNext(ms: number, suffix?: string): Promise<void> {
  const restore = group.restorePoint(suffix);
  await pass(ms);
  restore();
}

async function handOver(): Promise<Member> {
  const b = await group.start('b');
  await group.finished(a.app.get<Election>(electionToken()).transferLeadership());
  await group.clock.until(() => b.app.get<Election>(electionToken()).isLeader(), 'b leads', 10_000);
  await pass(100);
  return b;
}

describe('an attempt on a server that loses writes', () => {
  it.each([
    ['later writes are lost', {}],
    ['its start is lost', { inMs: 1000 }],
    ['its outcome is lost', { takesMs: 1000 }],
    ['its start is lost, and it ends before that is noticed', { inMs: 1000, takesMs: 2250 }],
  ])('runs once and is recorded if %s', async (_, run) => {
    await schedule(run);

    await loseNext(3000);
    await pass(50_000);

    expect([group.events, await history(a)]).toEqual([once, ['done #1']]);
  });

  it('runs once if its process is a follower', async () => {
    await schedule({ takesMs: 55_000 });
    const b = await handOver();

    await loseNext(3000);
    await pass(55_000);

    expect([group.events, await history(b)]).toEqual([once, ['done #1']]);
  });

  it('runs once if its start is lost and leadership moves later', async () => {
    await schedule({ inMs: 1000 });
    await loseNext(3000);

    const b = await handOver();
    await pass(50_000);

    expect([group.events, await history(b)]).toEqual([once, ['done #1']]);
  });

  it('delays another run of its schedule, and logs its outcome, if the schedule is lost', async () => {
    const restore = group.restorePoint();
    await schedule({ takesMs: 15_000 });
    restore();
    await pass(leaseMs);

    await schedule({ takesMs: 1 });
    await pass(15_000);

    expect(group.events).toEqual([...once, ...once]);
    expect(a.lines).toContainEqual(expect.stringContaining('ended as done, but the server has lost'));
  });

  it('is aborted if another process has repeated its lost start', async () => {
    await group.start('b');
    await schedule({ inMs: 1000, takesMs: 30_000 });
    await loseNext(3000);

    a.link.canOpen = false;
    await pass(3 * leaseMs);
    a.link.canOpen = true;
    await pass(leaseMs);

    expect(group.events).toEqual(['a starts #1', 'b starts #1', 'a is aborted']);
  });

  it.each(['before the loss', 'while the log is reopened'])('is recorded if a shutdown begins %s', async (when) => {
    await schedule({ takesMs: 20_000 });
    if (when === 'before the loss') void a.stop();
    await loseNext(3000);
    a.link.canOpen = false;
    await pass(leaseMs);

    void a.stop();
    await pass(100);
    a.link.canOpen = true;
    await group.finished(a.stop());

    expect([group.events, await history(await group.start('b'))]).toEqual([once, ['done #1']]);
  });
});

describe('a process that never leads', () => {
  it.each([{ lead: false }, { observer: true }])('notices a restore within one lease with %j', async (options) => {
    const api = await group.start('api', options);
    const restore = group.restorePoint();
    for (let count = 0; count < 20; count++) await schedule({ id: `lost-${count}`, inMs: 1e9 });
    await pass(1000);

    restore();
    await pass(leaseMs);

    expect(api.lines).toContainEqual(expect.stringContaining('restarts within the process'));
    expect((await group.finished(api.jobs.list())).flatMap(({ id }) => id ?? [])).toEqual([]);
  });

  it('lists the restored schedules immediately', async () => {
    const api = await group.start('api', { lead: false });
    await schedule({ id: 'kept', inMs: 1e9 });
    const restore = group.restorePoint();
    await schedule({ id: 'lost', inMs: 1e9 });

    restore();

    expect((await group.finished(api.jobs.list())).flatMap(({ id }) => id ?? [])).toEqual(['kept']);
  });
});

describe('if only a side log loses writes,', () => {
  it('a report in a reused slot is read, and its sender learns of the loss', async () => {
    const terms: number[] = [];
    const place = { engine: group.engine, group: 'other', clock: group.clock };
    const reports = new StoredReports(place, ({ term }) => terms.push(term));
    const send = (term: number): Promise<unknown> => reports.send({ kind: 'attempts', bootId: 'a', term, ends: [] });
    const restore = group.restorePoint('.reports');
    await send(1);
    await reports.sync();

    restore();
    const results = [await send(2), await send(3)];
    await reports.sync();

    expect({ terms, results }).toEqual({ terms: [1, 2, 3], results: ['earlierLost', undefined] });
  });

  it('a call without a leader does not count on a lost request', async () => {
    const api = await group.start('api', { lead: false });
    await schedule({ id: 'applied', inMs: 1e9 });
    await group.finished(a.stop());
    const restore = group.restorePoint('.requests');
    await group.finished(api.jobs.unschedule('bill', 'applied'));
    restore();
    await schedule({ id: 'other', inMs: 1e9 }, api);

    expect(await group.finished(api.jobs.unschedule('bill', 'applied'))).toBe(true);
  });

  it('the next request is not mistaken for one that was applied', async () => {
    await schedule({ id: 'first', inMs: 1e9 });
    const restore = group.restorePoint('.requests');
    await schedule({ id: 'applied', inMs: 1e9 });
    restore();

    await schedule({ takesMs: 1 });
    await pass(leaseMs);

    expect(group.events).toEqual(once);
  });
});
