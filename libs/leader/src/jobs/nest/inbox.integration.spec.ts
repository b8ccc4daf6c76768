import { describe, expect, it, jest } from '@jest/globals';
import { Client } from 'pg';
import { hasPostgres, until } from '@toystore/harness';
import { afterTest } from '../../../test/after-test.js';
import {
  asRole,
  clientOf,
  newDatabase,
  nextWeek,
  now,
  start,
  stopPolling,
  withServer,
} from '../../../test/jobs/postgres-jobs.js';
import { PostgresInbox } from '../../engines/postgres/postgres-inbox.js';
import { PostgresLog } from '../../engines/postgres/postgres-log.js';
import { UnknownJobError } from '../../primitives/errors/leader-errors.js';
import type { JobRequest } from '../core/job-request.js';
import { encodeInboxRecord } from '../requests/inbox-record.js';
import { InboxQueue } from '../requests/inbox-queue.js';
import { RequestInbox } from '../requests/request-inbox.js';
import { RequestResults } from '../requests/request-results.js';
import { JobScheduler } from '../scheduling/job-scheduler.js';

jest.setTimeout(180_000);

const inbox = 'quorumkit.quorumkit_inbox';
const valueOf = async (client: Client, text: string) =>
  Number((await client.query({ text, rowMode: 'array' })).rows[0]?.[0]);
const requestSlots = (client: Client) =>
  valueOf(client, `SELECT max(slot) FROM quorumkit.quorumkit_log WHERE name = 'main.requests'`);

// eslint-disable-next-line @typescript-eslint/no-explicit-any
type AnyMethod = (...values: any[]) => any;

function spyOn(...target: Parameters<typeof jest.spyOn>) {
  const spy = jest.spyOn(...target) as unknown as jest.Mock<AnyMethod>;
  afterTest(() => spy.mockRestore());
  return spy;
}

/** Starts an instance, and waits until its calls go to the inbox. */
async function startWithInbox(url: string, options = {}) {
  const [instance, admin] = [await start(url, options), await clientOf(url)];
  await until('a call that bypasses the request log', async () => {
    const before = await requestSlots(admin);
    await instance.jobs.schedule('mail', { id: 'probe', at: nextWeek });
    return (await requestSlots(admin)) === before;
  });
  await instance.jobs.unschedule('mail', 'probe');
  return { ...instance, admin };
}

/** Commits the requests with one statement, as a long transaction of calls would. */
async function commit(client: Client, requests: readonly JobRequest[]): Promise<void> {
  await client.query(`INSERT INTO ${inbox} (name, record) SELECT 'main.requests', unnest($1::bytea[])`, [
    requests.map((request) => encodeInboxRecord(request, Date.now())),
  ]);
}

const reminders = (count: number, job = 'mail'): JobRequest[] =>
  Array.from({ length: count }, (_, offset) => ({
    kind: 'schedule',
    job,
    id: `reminder-${offset}`,
    schedule: { kind: 'once', at: nextWeek.getTime() },
  }));

(hasPostgres ? describe : describe.skip)('the inbox on PostgreSQL', () => {
  withServer();

  it.each(['the leader', 'a follower'])(
    'takes a schedule of %s with one statement, which list then shows',
    async (role) => {
      const url = await newDatabase();
      if (role === 'a follower') await startWithInbox(url);
      const { jobs, admin } = await startWithInbox(url);
      const [slots, inserts] = [await requestSlots(admin), spyOn(PostgresInbox.prototype, 'insert' as never)];

      for (let count = 0; count < 20; count++) await jobs.schedule('mail', { id: `ada-${count}`, at: nextWeek });
      await Promise.all(
        Array.from({ length: 20 }, (_, count) => jobs.schedule('mail', { id: `bob-${count}`, cron: '0 8 1 1 *' })),
      );

      expect(inserts).toHaveBeenCalledTimes(21);
      await until('the list', async () => (await jobs.list({ search: '-' })).length === 40);
      expect([await requestSlots(admin), await valueOf(admin, `SELECT count(*) FROM ${inbox}`)]).toEqual([slots, 0]);
    },
  );

  it('is emptied for a list, although no instance polls', async () => {
    stopPolling();
    const { jobs } = await startWithInbox(await newDatabase());

    await jobs.schedule('mail', { id: 'ada', at: nextWeek });

    await until('the list', async () => (await jobs.list({ search: 'ada' })).length === 1);
  });

  it('leaves a call to the leader if its run may have started', async () => {
    const [{ jobs, runs }, at] = [await startWithInbox(await newDatabase()), now()];
    await jobs.schedule('mail', { id: 'ada', at, data: 1 });
    await until('the run', () => runs.length > 0);

    await expect(jobs.schedule('mail', { id: 'ada', at, data: 2 })).rejects.toThrow('already started');
  });

  it('ignores a repeated insert, although its row is gone and a later call has changed the schedule', async () => {
    const url = await newDatabase();
    const [first, second] = [await startWithInbox(url), await startWithInbox(url)];
    const { insert } = PostgresInbox.prototype;
    const inserts = spyOn(PostgresInbox.prototype, 'insert' as never).mockImplementationOnce(async function (
      this: PostgresInbox,
      batch,
      records,
    ) {
      await insert.call(this, batch, records);
      expect(await second.jobs.unschedule('mail', 'ada')).toBe(true);
      throw new Error('the response was lost');
    });

    await first.jobs.schedule('mail', { id: 'ada', at: nextWeek });

    expect([inserts.mock.calls.length, await first.jobs.unschedule('mail', 'ada')]).toEqual([2, false]);
  });

  it('applies a row once, and keeps its leader, if another instance moves the row while the leader takes it', async () => {
    const url = await newDatabase();
    const [leader, other] = [await startWithInbox(url), await startWithInbox(url)];
    const { appendWith } = PostgresLog.prototype;
    const outcomes: string[] = [];
    let removal: Promise<boolean> | undefined;
    spyOn(PostgresLog.prototype, 'appendWith' as never).mockImplementation(async function (
      this: PostgresLog,
      options,
      ...write
    ) {
      if (options.taken === undefined || removal !== undefined)
        return appendWith.call(this, options, ...(write as [0, '', '', Buffer]));
      const slots = await requestSlots(other.admin);
      removal = other.jobs.unschedule('mail', 'ada');
      await until('the move', async () => (await requestSlots(other.admin)) > slots);
      outcomes.push(await appendWith.call(this, options, ...(write as [0, '', '', Buffer])));
      return outcomes[0];
    });

    await commit(leader.admin, [{ ...(reminders(1)[0] as JobRequest), id: 'ada' }, ...reminders(1)]);
    await until('the append', () => outcomes.length > 0);

    await removal;
    expect([
      outcomes,
      await leader.jobs.unschedule('mail', 'ada'),
      await leader.jobs.unschedule('mail', 'reminder-0'),
    ]).toEqual([['gone'], false, true]);
    expect(leader.lines.filter((line) => /leader/i.test(line))).toEqual([]);
  });

  it('keeps the time of a row that a new leader has read, and that another instance then moves', async () => {
    stopPolling();
    const url = await newDatabase();
    const { admin, stop } = await startWithInbox(url);
    const other = await start(url, { lead: false });
    await stop();
    const calledAt = Date.now() - 30_000;
    const schedule = { kind: 'cron', expression: '* * * * * *', zone: 0 } as const;
    await admin.query(`INSERT INTO ${inbox} (name, record) VALUES ('main.requests', $1)`, [
      encodeInboxRecord({ kind: 'schedule', job: 'mail', id: 'ada', schedule }, calledAt, { isPlain: true }),
    ]);
    const { appendWith } = PostgresLog.prototype;
    let resumed: Promise<void> | undefined;
    spyOn(PostgresLog.prototype, 'appendWith' as never).mockImplementation(async function (
      this: PostgresLog,
      options,
      ...write
    ) {
      if (options.taken !== undefined) {
        resumed ??= other.jobs.resume('mail', { id: 'ada' });
        await until('the move', async () => (await valueOf(admin, `SELECT count(*) FROM ${inbox}`)) === 0);
      }
      return appendWith.call(this, options, ...(write as [0, '', '', Buffer]));
    });

    const { jobs, runs } = await start(url);
    await until('a run', () => runs.length > 0);
    await resumed;

    expect((await jobs.history('mail', { id: 'ada' })).at(-1)?.dueAt.getTime()).toBeLessThanOrEqual(calledAt + 1000);
  });

  describe('with a backlog', () => {
    it('lets a later run start, and a later call return, before the backlog is applied', async () => {
      const { jobs, runs, admin } = await startWithInbox(await newDatabase());
      const { next } = InboxQueue.prototype;
      // The leader never gets to the end of the backlog.
      spyOn(InboxQueue.prototype, 'next' as never).mockImplementation(function (this: InboxQueue) {
        const take = next.call(this);
        if (take?.requests.some(({ id }) => id === 'ada') !== false) return take;
        return void this.failed({ ...take, settled: new Set() });
      });
      await commit(admin, reminders(6000));

      await jobs.schedule('mail', { id: 'ada', at: now() });

      await until('the run', () => runs.includes('ada'), 120_000);
      expect(await jobs.unschedule('mail', 'reminder-5999')).toBe(true);
      expect(await valueOf(admin, `SELECT count(*) FROM ${inbox}`)).toBeGreaterThan(4000);
    });

    it('shows concurrent callers their own schedules before the backlog is applied, with few queries', async () => {
      const { jobs, admin } = await startWithInbox(await newDatabase());
      const { next } = InboxQueue.prototype;
      spyOn(InboxQueue.prototype, 'next' as never).mockImplementation(function (this: InboxQueue) {
        const take = next.call(this);
        if (take?.requests.some(({ id }) => id?.startsWith('ada')) !== false) return take;
        return void this.failed({ ...take, settled: new Set() });
      });
      await commit(admin, reminders(3000));
      const ids = Array.from({ length: 50 }, (_, count) => `ada-${count}`);
      await Promise.all(ids.map((id) => jobs.schedule('mail', { id, at: nextWeek })));
      const [waits, rounds] = [spyOn(RequestInbox.prototype, 'clearWay' as never), { count: 0 }];
      /** `history` waits six times for at least 400 ms, which a stall can outlast. An earlier rejection is a bug. */
      const isShown = async (id: string): Promise<boolean> => {
        const began = performance.now();
        const rows = await jobs.history('mail', { id }).catch((error: unknown) => {
          if (!(error instanceof UnknownJobError) || performance.now() - began < 2400) throw error;
        });
        return rows !== undefined;
      };

      await until('the histories', async () => (rounds.count++, (await Promise.all(ids.map(isShown))).every(Boolean)));

      expect(waits.mock.calls.length).toBeLessThanOrEqual(12 * rounds.count);
      expect(await valueOf(admin, `SELECT count(*) FROM ${inbox}`)).toBeGreaterThan(2000);
    });

    it('does not start a run whose unschedule is the last row', async () => {
      const { jobs, runs, admin } = await startWithInbox(await newDatabase());
      await admin.query('BEGIN');
      await commit(admin, [...reminders(6000), { kind: 'unschedule', job: 'mail', id: 'ada' }]);
      const at = new Date(Date.now() + 3000);
      await Promise.all(['ada', 'bob'].map((id) => jobs.schedule('mail', { id, at })));
      await until('both schedules', async () => (await jobs.list()).length === 3);
      const release = Promise.withResolvers<void>();
      const { read } = PostgresInbox.prototype;
      spyOn(PostgresInbox.prototype, 'read' as never).mockImplementation(async function (this: PostgresInbox, filter) {
        if (filter.positions !== undefined) await release.promise;
        return read.call(this, filter);
      });

      await admin.query('COMMIT');
      const wasInTime = Date.now() < at.getTime();
      await until('the due time', () => Date.now() > at.getTime());
      release.resolve();

      await until('the backlog', async () => (await valueOf(admin, `SELECT count(*) FROM ${inbox}`)) === 0, 120_000);
      await until('the other run', () => runs.includes('bob'));
      expect(runs.filter((id) => wasInTime || id !== 'ada')).toEqual(['bob']);
    });

    it("applies all of a handler's rows before its later pause", async () => {
      const { jobs, admin } = await startWithInbox(await newDatabase());
      await commit(admin, reminders(2000));

      await jobs.pause('mail');

      expect(await valueOf(admin, `SELECT count(*) FROM ${inbox}`)).toBe(0);
      await until('the list', async () => (await jobs.list({ only: 'paused', search: 'reminder' })).length === 2000);
    });
  });

  it('is read without the rows that an old snapshot or an open transaction keeps', async () => {
    const url = await newDatabase();
    const report = await clientOf(url, 'BEGIN ISOLATION LEVEL REPEATABLE READ', 'SELECT 1');
    const { jobs, runs, admin } = await startWithInbox(url);
    const open = await clientOf(url, 'BEGIN');
    await commit(open, reminders(3000));
    await commit(admin, reminders(3000));
    await until('the backlog', async () => (await valueOf(admin, `SELECT count(*) FROM ${inbox}`)) === 0, 120_000);
    await admin.query(`VACUUM ${inbox}`);
    const counts = spyOn(PostgresInbox.prototype, 'count' as never);
    await until('two polls', () => counts.mock.calls.length > 1);
    const queries = spyOn(Client.prototype, 'query' as never);
    const texts = (): string[] => queries.mock.calls.flatMap(([query]) => String(query.text).split('; '));
    const connection = (): Client =>
      queries.mock.contexts.find((_, at) =>
        String(queries.mock.calls[at]?.[0].text).includes('AS positions'),
      ) as Client;
    await until(
      'a read',
      async () => (await jobs.list({ schedules: false }), texts().some((text) => text.includes('AS positions'))),
    );
    const reader = connection();
    /** The statistics of the current transaction also cover earlier ones until the server has flushed them. */
    const pages = `SELECT sum(pg_stat_get_xact_blocks_fetched(oid)) FROM pg_class WHERE relname LIKE 'quorumkit\\_inbox%'`;
    const growth: number[] = [];
    for (let count = 0; count < 10; count++) {
      const before = await valueOf(reader, pages);
      await jobs.schedule('mail', { id: `ada-${count}`, at: now() });
      await until('the run', () => runs.length > count);
      growth.push((await valueOf(reader, pages)) - before);
    }

    // One scan of the kept rows would fetch more than 150 pages.
    expect(Math.max(...growth)).toBeGreaterThan(0);
    expect(Math.max(...growth)).toBeLessThan(100);
    await Promise.all([report.query('COMMIT'), open.query('ROLLBACK')]);
  });

  it('is upgraded from format 13 by its owner, and works for another role until then', async () => {
    const url = await newDatabase();
    const first = await startWithInbox(url);
    await first.stop();
    const { admin } = first;
    await admin.query(`ALTER TABLE ${inbox} DROP xid; CREATE ROLE guest LOGIN;
      GRANT USAGE ON SCHEMA quorumkit TO guest; GRANT ALL ON ALL TABLES IN SCHEMA quorumkit TO guest`);
    const guest = await startWithInbox(asRole(url, 'guest'));
    await guest.jobs.schedule('mail', { id: 'ada', at: now(), transaction: admin });

    expect(await guest.settled()).toEqual(['ada']);
    expect(guest.lines.filter((line) => line.includes('may not upgrade'))).toHaveLength(1);
    await guest.stop();
    await admin.query(`INSERT INTO ${inbox} (name, record) VALUES ('main.requests', $1)`, [
      encodeInboxRecord(
        { kind: 'schedule', job: 'mail', id: 'bob', schedule: { kind: 'once', at: Date.now() } },
        Date.now(),
      ),
    ]);
    const owner = await start(url);
    const columns = `SELECT count(*) FROM pg_attribute WHERE attrelid = '${inbox}'::regclass AND attname = 'xid'`;
    await until('the column', async () => (await valueOf(admin, columns)) === 1, 60_000);
    await until('the run', () => owner.runs.includes('bob'));
  });

  it('refuses the calls of one process at 22,000 waiting requests, if the leader applies none', async () => {
    const { jobs } = await startWithInbox(await newDatabase());
    spyOn(JobScheduler.prototype, 'decideTogether' as never).mockImplementation(() => undefined);
    spyOn(RequestResults.prototype, 'untilApplied' as never).mockImplementation(async () => undefined);

    const results = await Promise.allSettled(
      Array.from({ length: 22_200 }, (_, id) => jobs.schedule('mail', { id: `${id}`, at: nextWeek })),
    );

    const refused = results.filter(({ status }) => status === 'rejected');
    expect(refused[0]).toMatchObject({ reason: { reason: 'backlogFull' } });
    // A batch is refused as a whole.
    expect(Math.abs(refused.length - 200)).toBeLessThan(64);
  });

  it('holds more than 20,000 reminders by default', async () => {
    const { jobs, runs, admin } = await startWithInbox(await newDatabase());
    await commit(admin, reminders(20_000));
    await until('the backlog', async () => (await valueOf(admin, `SELECT count(*) FROM ${inbox}`)) === 0, 150_000);

    await jobs.schedule('mail', { id: 'ada', at: now(), transaction: admin });

    await until('the run', () => runs.includes('ada'));
  });

  it('warns at 80 % of the limit, and enforces it for a process that calls one after the other', async () => {
    const { jobs, lines } = await startWithInbox(await newDatabase(), { jobs: { schedulesMax: 2100 } });
    const results: PromiseSettledResult<void>[] = [];

    for (let from = 0; from < 2200; from += 100)
      results.push(
        ...(await Promise.allSettled(
          Array.from({ length: 100 }, (_, at) => jobs.schedule('mail', { id: `${from + at}`, at: nextWeek })),
        )),
      );

    expect(results.filter(({ status }) => status === 'fulfilled')).toHaveLength(2100);
    await until('the warning', () => lines.some((line) => line.includes('of the limit of 2100 schedules')));
  });
});
