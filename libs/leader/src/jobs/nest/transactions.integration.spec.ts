import { describe, expect, it, jest } from '@jest/globals';
import { hasPooler, hasPostgres, polling, startPooler, startPostgres, until } from '@toystore/harness';
import { afterTest } from '../../../test/after-test.js';
import {
  asRole,
  clientOf,
  newDatabase,
  nextWeek,
  now,
  server,
  start,
  stopPolling,
  withServer,
} from '../../../test/jobs/postgres-jobs.js';
import { InboxQueue } from '../requests/inbox-queue.js';
import { RequestInbox } from '../requests/request-inbox.js';
import { singleProcess } from '../../group/options/single-process.js';
import { postgres } from '../../engines/postgres/index.js';
import { PostgresInbox } from '../../engines/postgres/postgres-inbox.js';
import { publicMessage } from '../../nest/http/public-text.js';
import { InvalidJobRequestError, type LeaderError, UnknownJobError } from '../../primitives/errors/leader-errors.js';
import { LeaderTestingModule } from '../../testing/leader-testing.module.js';

jest.setTimeout(120_000);

(hasPostgres ? describe : describe.skip)('schedule with a transaction on PostgreSQL', () => {
  withServer();

  it.each(['READ COMMITTED', 'REPEATABLE READ', 'SERIALIZABLE'])(
    'runs the job only after the commit, and blocks no other job meanwhile, at %s',
    async (level) => {
      const url = await newDatabase();
      const transaction = await clientOf(url, `BEGIN ISOLATION LEVEL ${level}`, 'SELECT 1');
      const { jobs, runs, settled } = await start(url);
      const data = { text: "'; -- $1 ? \u0000 ü😀\\" };

      expect(await jobs.schedule('mail', { id: 'ada', at: now(), data, transaction })).toBeUndefined();
      const other = await clientOf(url, 'BEGIN');
      await jobs.schedule('mail', { id: 'bob', at: now(), transaction: other });
      await other.query('COMMIT');
      expect(await settled()).toEqual(['bob']);
      await transaction.query('COMMIT');
      await until('the run', () => runs.length > 1);

      expect(await settled()).toEqual(['bob', `ada ${JSON.stringify(data)}`]);
    },
  );

  it('changes nothing that is rolled back, also to a savepoint', async () => {
    const url = await newDatabase();
    const [{ jobs, settled }, transaction] = [await start(url), await clientOf(url, 'BEGIN')];
    await jobs.schedule('mail', { id: 'later', at: nextWeek });

    await jobs.schedule('mail', { id: 'rolled back', at: now(), transaction });
    await jobs.unschedule('mail', 'later', { transaction });
    await transaction.query('ROLLBACK; BEGIN');
    await jobs.schedule('mail', { id: 'kept', at: now(), transaction });
    await transaction.query('SAVEPOINT step');
    await jobs.schedule('mail', { id: 'undone', at: now(), transaction });
    await transaction.query('ROLLBACK TO step; COMMIT');

    expect(await settled()).toEqual(['kept']);
    expect((await jobs.list()).map(({ id }) => id)).toContain('later');
  });

  describe.each(['writes at once', 'must wait'])('a call that %s', (kind) => {
    async function prepare() {
      const url = await newDatabase();
      const [instance, transaction] = [await start(url), await clientOf(url)];
      await instance.jobs.unschedule('mail', 'other', { transaction });
      const spy = jest.spyOn(RequestInbox.prototype, 'isReady', 'get').mockReturnValue(kind === 'writes at once');
      afterTest(() => spy.mockRestore());
      const schedule = (id: string, at = now()) => instance.jobs.schedule('mail', { id, at, transaction });
      return { ...instance, transaction, schedule };
    }

    it.each(['ROLLBACK', 'ROLLBACK TO step'])('has no effect if a sibling rejects and causes a %s', async (undo) => {
      const { transaction, schedule, settled } = await prepare();
      await transaction.query('BEGIN; SAVEPOINT step');

      const calls = [schedule('ada'), schedule('bob'), schedule('eve', new Date(NaN))];
      await Promise.all(calls).catch(() => transaction.query(undo));
      const [first] = await Promise.allSettled(calls);
      await transaction.query('COMMIT');

      expect(await settled()).toEqual([]);
      if (kind === 'must wait') expect(String((first as PromiseRejectedResult).reason)).toContain('transaction ended');
    });

    it.each(['BEGIN', 'BEGIN ISOLATION LEVEL SERIALIZABLE', 'SELECT'])('takes effect after %s', async (first) => {
      const { transaction, schedule, settled } = await prepare();
      await transaction.query(first);

      await Promise.all([schedule('ada', nextWeek), schedule('ada'), schedule('bob'), schedule('bob', nextWeek)]);
      await transaction.query('COMMIT');

      expect(await settled()).toEqual(['ada']);
    });
  });

  it('applies concurrent calls of one transaction in their order, across several batches', async () => {
    const url = await newDatabase();
    const [{ jobs, runs }, transaction] = [await start(url), await clientOf(url, 'BEGIN')];
    const version = (count: number) => ({ id: 'ada', at: nextWeek, data: `${count}`.padStart(2000), transaction });

    await Promise.all(Array.from({ length: 150 }, (_, count) => jobs.schedule('mail', version(count))));
    await transaction.query('COMMIT');
    await jobs.run('mail', { id: 'ada' });

    expect(await until('the run', () => runs[0])).toMatch(/ 149"$/);
  });

  it('applies each request once, although several instances find it concurrently', async () => {
    stopPolling();
    const url = await newDatabase();
    const [instances, transaction] = [[await start(url), await start(url), await start(url)], await clientOf(url)];

    for (let count = 0; count < 20; count++) {
      const id = `tenant-${count}`;
      await instances[0]?.jobs.schedule('mail', { id, at: nextWeek, transaction });
      const results = await Promise.all(instances.map(({ jobs }) => jobs.unschedule('mail', id)));

      expect(results.filter(Boolean)).toHaveLength(1);
    }
  });

  it('lets a later unschedule win, although no instance has polled', async () => {
    stopPolling();
    const url = await newDatabase();
    const [first, second] = [await start(url), await start(url)];
    const transaction = await clientOf(url, 'BEGIN');
    await first.jobs.schedule('mail', { id: 'ada', at: nextWeek, transaction });
    await transaction.query('COMMIT');

    expect(await second.jobs.unschedule('mail', 'ada')).toBe(true);
    expect(await second.jobs.unschedule('mail', 'ada')).toBe(false);
  });

  it('does not start a run whose unschedule is committed, although no instance has polled', async () => {
    stopPolling();
    const url = await newDatabase();
    const [{ jobs, runs }, transaction] = [await start(url), await clientOf(url, 'BEGIN')];
    await jobs.unschedule('mail', 'ada', { transaction });
    const at = new Date(Date.now() + 3000);
    await Promise.all(['ada', 'bob'].map((id) => jobs.schedule('mail', { id, at })));

    await transaction.query('COMMIT');
    const wasInTime = Date.now() < at.getTime();

    await until('the other run', () => runs.includes('bob'));
    expect(runs.filter((id) => wasInTime || id !== 'ada')).toEqual(['bob']);
  });

  it('runs the job of a process that has stopped before the commit', async () => {
    const url = await newDatabase();
    const [first, transaction] = [await start(url), await clientOf(url, 'BEGIN')];
    await first.jobs.schedule('mail', { id: 'ada', at: now(), transaction });
    await first.stop();

    await transaction.query('COMMIT');
    const second = await start(url);

    await until('the run', () => second.runs.length > 0);
    expect([first.runs, await second.settled()]).toEqual([[], ['ada']]);
  });

  it('applies a committed schedule, although others have reached the limit in the meantime', async () => {
    const url = await newDatabase();
    const { jobs } = await start(url, { jobs: { schedulesMax: 2 } });
    const transaction = await clientOf(url, 'BEGIN');
    await jobs.schedule('mail', { id: 'bob', at: nextWeek, transaction });
    for (const id of ['ada', 'eve']) await jobs.schedule('mail', { id, at: nextWeek });

    await transaction.query('COMMIT');

    expect(await jobs.unschedule('mail', 'bob')).toBe(true);
  });

  it('accepts a schedule at the limit after a committed unschedule of another, although no instance has polled', async () => {
    stopPolling();
    const url = await newDatabase();
    const [{ jobs }, transaction] = [await start(url, { jobs: { schedulesMax: 1 } }), await clientOf(url)];
    await jobs.schedule('mail', { id: 'ada', at: nextWeek });

    await jobs.unschedule('mail', 'ada', { transaction });

    await expect(jobs.schedule('mail', { id: 'bob', at: nextWeek })).resolves.toBeUndefined();
  });

  it('refuses a new schedule at the limit before it writes, but not a change or a replacement', async () => {
    const url = await newDatabase();
    const { jobs } = await start(url, { jobs: { schedulesMax: 1 } });
    const transaction = await clientOf(url, 'BEGIN');
    const schedule = (id: string) => jobs.schedule('mail', { id, at: nextWeek, transaction });
    await jobs.schedule('mail', { id: 'ada', at: nextWeek });

    await expect(schedule('bob')).rejects.toMatchObject({ reason: 'tooManySchedules' });
    await expect(schedule('ada')).resolves.toBeUndefined();
    await jobs.unschedule('mail', 'ada');
    await expect(schedule('bob')).resolves.toBeUndefined();
  });

  it('logs a request that the leader rejects, and records it in the history', async () => {
    const url = await newDatabase();
    const { jobs, lines, runs } = await start(url);
    const [transaction, at] = [await clientOf(url, 'BEGIN'), now()];
    await jobs.schedule('mail', { id: 'bob', at, data: 'late', transaction });
    await jobs.schedule('mail', { id: 'bob', at, data: 'first' });
    await until('the run', () => runs.length > 0);

    await transaction.query('COMMIT');

    await until('the warning', () => lines.some((line) => line.includes('schedule("mail", id "bob") was rejected')));
    const rows = await until('the end of the run', async () => {
      const history = await jobs.history('mail', { id: 'bob' });
      return history.some(({ outcome }) => outcome === 'done') && history;
    });
    expect(rows.map(({ outcome, reason }) => reason ?? outcome).sort()).toEqual(['data came too late', 'done']);
    expect(await jobs.list({ only: 'failing' })).toEqual([]);
  });

  it('rejects an invalid call before it writes', async () => {
    const { jobs } = await start(await newDatabase());
    const transaction = { query: jest.fn(async () => undefined) };

    await expect(jobs.schedule('mail', { id: 'a', cron: 'x', transaction })).rejects.toThrow(InvalidJobRequestError);
    await expect(jobs.unschedule('mail', '', { transaction })).rejects.toThrow(InvalidJobRequestError);
    for (const other of [null, {}, 'tx'] as never[])
      await expect(jobs.unschedule('mail', 'a', { transaction: other })).rejects.toThrow('query(text, values)');
    expect(transaction.query).not.toHaveBeenCalled();
    await expect(jobs.schedule('other', { id: 'a', at: now(), transaction })).rejects.toThrow(UnknownJobError);
    expect(transaction.query.mock.calls).toEqual([[expect.stringMatching(/^DECLARE /), []]]);
  });

  it('rejects a connection to another database, to another installation and to a copy', async () => {
    const otherServer = await startPostgres();
    afterTest(() => otherServer.dispose());
    const [installation, empty] = [await newDatabase(), await newDatabase()];
    const [own, ...others] = [await start(server.url), await start(installation), await start(otherServer.url)];
    for (const [offset, url] of [installation, otherServer.url].entries())
      await others[offset]?.jobs.unschedule('mail', 'creates the table', { transaction: await clientOf(url) });

    for (const url of [empty, installation, otherServer.url]) {
      const call = own.jobs.schedule('mail', { id: 'ada', at: now(), transaction: await clientOf(url) });
      await expect(call).rejects.toThrow(/must be in the group's own database \(127\.0\.0\.1.*Nothing was changed/);
    }

    for (const each of [own, ...others]) expect(await each.settled()).toEqual([]);
  });

  it("keeps the database's address and roles from the application's clients", async () => {
    const url = await newDatabase();
    await (await start(url)).stop();
    const admin = await clientOf(url, 'DROP TABLE IF EXISTS quorumkit.quorumkit_inbox', 'CREATE ROLE hidden LOGIN');
    await admin.query(
      'GRANT USAGE ON SCHEMA quorumkit TO hidden; GRANT ALL ON ALL TABLES IN SCHEMA quorumkit TO hidden',
    );
    const limited = await start(asRole(url, 'hidden'));
    const elsewhere = await start(await newDatabase());

    for (const { jobs } of [limited, elsewhere]) {
      const error = (await jobs
        .unschedule('mail', 'ada', { transaction: admin })
        .catch((thrown) => thrown)) as LeaderError;

      expect(error.message).toMatch(/hidden|127\.0\.0\.1/);
      expect(publicMessage(error)).not.toMatch(/hidden|127\.0\.0\.1|quorumkit/);
    }
  });

  it('rethrows any other error of the statement, so that the application can repeat its transaction', async () => {
    const url = await newDatabase();
    const [{ jobs }, transaction] = [await start(url), await clientOf(url, 'BEGIN READ ONLY')];

    await expect(jobs.schedule('mail', { id: 'a', at: now(), transaction })).rejects.toMatchObject({ code: '25006' });
  });

  it('accepts a transaction right after the server has restarted', async () => {
    const own = await startPostgres();
    afterTest(() => own.dispose());
    const { jobs, runs } = await start(own.url);
    await jobs.unschedule('mail', 'ada', { transaction: await clientOf(own.url) });

    await own.restart();
    await jobs.schedule('mail', { id: 'ada', at: now(), transaction: await clientOf(own.url) });

    await until('the run', () => runs.includes('ada'), 60_000);
  });

  it('works for a role that may not create the table once the SQL in its error has run', async () => {
    const url = await newDatabase();
    await (await start(url)).stop();
    const admin = await clientOf(url, 'DROP TABLE IF EXISTS quorumkit.quorumkit_inbox', 'CREATE ROLE limited LOGIN');
    await admin.query(
      'GRANT USAGE ON SCHEMA quorumkit TO limited; GRANT ALL ON ALL TABLES IN SCHEMA quorumkit TO limited',
    );
    const { jobs, settled, lines } = await start(asRole(url, 'limited'));
    const options = { id: 'ada', at: now(), transaction: await clientOf(asRole(url, 'limited')) };

    const { message } = (await jobs.schedule('mail', options).catch((error: Error) => error)) as Error;
    expect([await settled(), lines.filter((line) => line.includes('inbox'))]).toEqual([[], []]);
    await admin.query(/run: (.*)\. Nothing was changed/.exec(message)?.[1] ?? message);
    await jobs.schedule('mail', options);

    expect(await settled()).toEqual(['ada']);
  });

  it("lets the database's owner make backups after the advised SQL has run, whoever has created the table", async () => {
    await clientOf(server.url, 'CREATE ROLE owner LOGIN', 'CREATE ROLE creator LOGIN', 'CREATE ROLE writer LOGIN');
    const url = await newDatabase('OWNER owner');
    const admin = await clientOf(url, 'CREATE SCHEMA quorumkit AUTHORIZATION creator');
    const backup = await clientOf(asRole(url, 'owner'));
    const dump = () => backup.query('SELECT FROM quorumkit.quorumkit_inbox, quorumkit.quorumkit_inbox_position_seq');
    const creator = await start(asRole(url, 'creator'));
    await creator.jobs.unschedule('mail', 'ada', { transaction: admin });
    await creator.stop();

    await admin.query(/backups, run: (.*)/.exec(creator.lines.join('\n'))?.[1] ?? 'no advice');
    await dump();
    await admin.query(`DROP TABLE quorumkit.quorumkit_inbox;
      GRANT USAGE ON SCHEMA quorumkit TO writer; GRANT ALL ON ALL TABLES IN SCHEMA quorumkit TO writer`);
    const { jobs } = await start(asRole(url, 'writer'));
    const message = await jobs.unschedule('mail', 'ada', { transaction: admin }).catch(String);
    await admin.query(/run: (.*)\. Nothing was changed/.exec(String(message))?.[1] ?? 'no advice');

    await expect(dump()).resolves.toBeDefined();
    await expect(jobs.unschedule('mail', 'ada', { transaction: backup })).rejects.toThrow("transaction's role needs");
  });

  it('rejects other data for a run that has started before it writes', async () => {
    const url = await newDatabase();
    const [{ jobs, runs }, transaction, at] = [await start(url), await clientOf(url), now()];
    await jobs.schedule('mail', { id: 'ada', at, data: 1, transaction });
    await until('the run', () => runs.length > 0);

    await expect(jobs.schedule('mail', { id: 'ada', at, data: 2, transaction })).rejects.toThrow('already started');
  });

  it("gives the table the privileges of the log's table instead of the default ones", async () => {
    const url = await newDatabase();
    await (await start(url)).stop();
    const admin = await clientOf(url, 'DROP TABLE IF EXISTS quorumkit.quorumkit_inbox');
    await admin.query(`CREATE ROLE anonymous; CREATE ROLE backup; CREATE ROLE "the worker's";
      GRANT SELECT ON quorumkit.quorumkit_log TO backup; GRANT ALL ON quorumkit.quorumkit_log TO "the worker's";
      ALTER DEFAULT PRIVILEGES GRANT ALL ON TABLES TO anonymous, PUBLIC; ALTER DEFAULT PRIVILEGES GRANT ALL ON SEQUENCES TO anonymous`);

    await (await start(url)).jobs.unschedule('mail', 'ada', { transaction: admin });

    const { rows } =
      await admin.query(`SELECT has_table_privilege(role, 'quorumkit.quorumkit_inbox', 'SELECT') AS reads,
        has_table_privilege(role, 'quorumkit.quorumkit_inbox', 'INSERT') AS writes,
        has_sequence_privilege(role, 'quorumkit.quorumkit_inbox_position_seq', 'SELECT') AS dumps
      FROM unnest(array['anonymous', 'backup', 'the worker''s']) AS role`);
    expect(rows.map(Object.values)).toEqual([
      [false, false, false],
      [true, false, true],
      [true, true, true],
    ]);
  });

  it('keeps ordinary requests working, and creates the table again, if it is dropped', async () => {
    const url = await newDatabase();
    const [{ jobs, settled, runs }, admin] = [await start(url), await clientOf(url)];
    await jobs.unschedule('mail', 'ada', { transaction: admin });

    await admin.query('DROP TABLE quorumkit.quorumkit_inbox');
    expect(await settled()).toEqual([]);
    await jobs.schedule('mail', { id: 'ada', at: now(), transaction: admin });

    await until('the run', () => runs.includes('ada'));
  });

  (hasPooler('pgbouncer') ? it : it.skip)(
    'needs no second connection of PgBouncer while the transaction is open [needs a POSIX shell]',
    async () => {
      const own = await startPostgres();
      afterTest(() => own.dispose());
      const pooler = await startPooler('pgbouncer', own, ['pool_mode=transaction', 'default_pool_size=1']);
      afterTest(() => pooler.dispose());
      const [{ jobs, runs }, transaction] = [await start(pooler.url), await clientOf(pooler.url)];
      await jobs.unschedule('mail', 'ada', { transaction });

      await transaction.query('BEGIN');
      await jobs.schedule('mail', { id: 'ada', at: now(), transaction });
      await transaction.query('COMMIT');

      await until('the run', () => runs.includes('ada'));
    },
  );

  (hasPooler('pgbouncer') ? describe : describe.skip)('behind PgBouncer [needs a POSIX shell]', () => {
    async function startPooled(size: number) {
      const own = await startPostgres();
      afterTest(() => own.dispose());
      const pooler = await startPooler('pgbouncer', own, ['pool_mode=transaction', `default_pool_size=${size}`]);
      afterTest(() => pooler.dispose());
      return { url: pooler.url, transaction: await clientOf(pooler.url) };
    }

    it("writes although the engine's connection has timed out, because the pool is full", async () => {
      const { url, transaction } = await startPooled(1);
      const { jobs, runs } = await start(url, { engine: postgres(url, { callMs: 1000 }) });
      const isReady = jest.spyOn(RequestInbox.prototype, 'isReady', 'get');
      afterTest(() => isReady.mockRestore());
      // Creating the inbox can take longer than this engine's callMs.
      await polling({ retriesErrors: true })('the inbox', () =>
        jobs.unschedule('mail', 'ada', { transaction }).then(() => true),
      );
      await transaction.query('BEGIN');
      await until('the timeout', () => !(isReady.mock.contexts[0] as RequestInbox).isReady, 60_000);

      await jobs.schedule('mail', { id: 'ada', at: now(), transaction });
      await transaction.query('COMMIT');

      await until('the run', () => runs.includes('ada'), 60_000);
    });

    /** Starts a leader and a follower, and waits until the follower's calls go to the inbox. */
    async function startFollower() {
      const { url } = await startPooled(5);
      await start(url);
      const { jobs } = await start(url, { lead: false });
      const inserts = jest.spyOn(PostgresInbox.prototype, 'insert');
      afterTest(() => inserts.mockRestore());
      await until('a call that uses the inbox', async () => {
        await jobs.schedule('mail', { id: 'probe', at: nextWeek });
        return inserts.mock.calls.length > 0;
      });
      return jobs;
    }

    it("lists a follower's schedule without waiting for the leader to find it in the inbox", async () => {
      const next = jest.spyOn(InboxQueue.prototype, 'next').mockReturnValue(undefined);
      afterTest(() => next.mockRestore());
      const jobs = await startFollower();

      await jobs.schedule('mail', { id: 'ada', at: nextWeek });

      await until('the list', async () => (await jobs.list({ search: 'ada' })).length === 1);
    });

    it('lets the leader take a stream of later runs in few entries', async () => {
      const jobs = await startFollower();
      const [takes, began] = [jest.spyOn(InboxQueue.prototype, 'taken'), performance.now()];
      afterTest(() => takes.mockRestore());

      for (let count = 0; count < 1500; count++) await jobs.schedule('mail', { id: `${count}`, at: nextWeek });

      // The polls slow down within 20 steps. A leader that kept polling quickly would take rows every 20 ms.
      expect(takes.mock.calls.length).toBeLessThan(25 + (performance.now() - began) / 400);
    });

    it('rejects other data for a run whose start this instance has not seen', async () => {
      const { url, transaction } = await startPooled(5);
      const [worker, api] = [await start(url), await start(url, { lead: false })];
      const at = now();
      await worker.jobs.pause('mail');
      await api.jobs.schedule('mail', { id: 'ada', at, data: 1 });
      await until('the schedule', async () => (await api.jobs.list()).length > 1);
      await worker.jobs.resume('mail');
      await until('the run', () => worker.runs.length > 0);

      await transaction.query('BEGIN');
      const correction = api.jobs.schedule('mail', { id: 'ada', at, data: 2, transaction });

      // A busy machine may not catch up within the second, which also rejects.
      await expect(correction).rejects.toThrow(/already started|no leader/i);
      await expect(api.jobs.schedule('mail', { id: 'ada', at, data: 1, transaction })).resolves.toBeUndefined();
    });
  });
});

describe('schedule with a transaction on no database', () => {
  const transaction = { query: () => Promise.reject(new Error('the transaction was used')) };

  it('is rejected by another engine', async () => {
    const { jobs } = await start(undefined, { engine: singleProcess() });

    await expect(jobs.schedule('mail', { id: 'ada', at: now(), transaction })).rejects.toThrow('engine postgres()');
  });

  it('takes effect immediately with LeaderTestingModule', async () => {
    const { jobs, settled } = await start(undefined, {}, LeaderTestingModule.forGroups());

    await jobs.schedule('mail', { id: 'ada', at: now(), transaction });
    await jobs.schedule('mail', { id: 'bob', at: nextWeek, transaction });

    expect(await jobs.unschedule('mail', 'bob', { transaction })).toBeUndefined();
    expect([await settled(), await jobs.unschedule('mail', 'bob')]).toEqual([['ada'], false]);
  });
});
