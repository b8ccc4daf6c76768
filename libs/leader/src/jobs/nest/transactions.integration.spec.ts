import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { Test } from '@nestjs/testing';
import { Client } from 'pg';
import { hasPooler, hasPostgres, startPooler, startPostgres, type TestServer, until } from '@toystore/harness';
import { afterTest } from '../../../test/after-test.js';
import { postgres } from '../../engines/postgres/index.js';
import { singleProcess } from '../../group/options/single-process.js';
import type { SoleGroupOptions } from '../../nest/leader-module-options.js';
import { publicMessage } from '../../nest/http/public-text.js';
import { LeaderModule } from '../../nest/leader.module.js';
import { InvalidJobRequestError, type LeaderError, UnknownJobError } from '../../primitives/errors/leader-errors.js';
import { freePort } from '../../testing/free-port.js';
import { LeaderTestingModule } from '../../testing/leader-testing.module.js';
import type { JobRun } from '../job-views.js';
import { RequestInbox } from '../requests/request-inbox.js';
import { LeaderJob } from './leader-job.decorator.js';
import { LeaderJobs } from './leader-jobs.js';

jest.setTimeout(120_000);

const now = () => new Date();
const nextWeek = new Date(Date.now() + 7 * 86_400_000);
let server: TestServer;
let databases = 0;

async function clientOf(url: string, ...statements: string[]): Promise<Client> {
  const client = new Client(url).on('error', () => undefined);
  await client.connect();
  afterTest(() => client.end());
  for (const statement of statements) await client.query(statement);
  return client;
}

async function newDatabase(options = ''): Promise<string> {
  const url = new URL(server.url);
  url.pathname = `shop${++databases}`;
  await clientOf(server.url, `CREATE DATABASE shop${databases} ${options}`);
  return url.href;
}

const asRole = (url: string, username: string): string => Object.assign(new URL(url), { username }).href;

async function start(url: string | undefined, options: Partial<SoleGroupOptions> = {}, module?: object) {
  const [runs, lines] = [[] as string[], [] as string[]];
  class Mail {
    @LeaderJob('mail', { concurrency: 50 })
    send({ id, data }: JobRun): void {
      runs.push(data === undefined ? `${id}` : `${id} ${JSON.stringify(data)}`);
    }
  }
  const [id, note] = [`member-${await freePort()}`, (line: string) => void lines.push(line)];
  const leader = LeaderModule.forRoot({
    nodeId: id,
    members: [{ id, url: `http://${id.replace('member-', '127.0.0.1:')}` }],
    ...(url !== undefined && { engine: postgres(url, { callMs: 30_000 }) }),
    limits: { deadlineMs: 30_000 },
    logger: { log: () => undefined, warn: note, error: note },
    metrics: false,
    ...options,
  });
  const app = await Test.createTestingModule({ imports: [(module ?? leader) as never], providers: [Mail] }).compile();
  let closed: Promise<void> | undefined;
  const stop = () => (closed ??= app.close());
  afterTest(stop);
  await app.init();
  const jobs = app.get(LeaderJobs);
  await until('the handler is recorded', async () => (await jobs.list()).length > 0);
  /** Lets an ordinary run pass through the scheduler, after which every earlier request has had its effect. */
  const settled = async (): Promise<string[]> => {
    await jobs.schedule('mail', { id: 'last', at: now() });
    await until('the last run', () => runs.includes('last'));
    runs.splice(runs.indexOf('last'), 1);
    return runs;
  };
  return { jobs, runs, lines, settled, stop };
}

function stopPolling(): void {
  const spy = jest.spyOn(RequestInbox.prototype as unknown as { pollIn(): void }, 'pollIn').mockReturnValue();
  afterTest(() => spy.mockRestore());
}

(hasPostgres ? describe : describe.skip)('schedule with a transaction on PostgreSQL', () => {
  beforeAll(async () => void (server = await startPostgres()));
  afterAll(() => server?.dispose());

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

  it('applies concurrent calls of one transaction in their order, across several batches', async () => {
    const url = await newDatabase();
    const [{ jobs, runs }, transaction] = [await start(url), await clientOf(url, 'BEGIN')];
    const version = (count: number) => ({ id: 'ada', at: nextWeek, data: `${count}`.padStart(2000), transaction });

    await Promise.all(Array.from({ length: 150 }, (_, count) => jobs.schedule('mail', version(count))));
    await transaction.query('COMMIT');
    await jobs.run('mail', { id: 'ada' });

    expect(await until('the run', () => runs[0])).toMatch(/ 149"$/);
  });

  it('stores each request once, although several instances find it concurrently', async () => {
    stopPolling();
    const url = await newDatabase();
    const [instances, transaction] = [[await start(url), await start(url), await start(url)], await clientOf(url)];
    const ids = Array.from({ length: 20 }, (_, count) => `tenant-${count}`);

    for (const id of ids) {
      await instances[0]?.jobs.schedule('mail', { id, at: nextWeek, transaction });
      await Promise.all(instances.map(({ jobs }) => jobs.unschedule('mail', 'other')));
    }

    const { rows } = await transaction.query(
      `SELECT string_agg(encode(record, 'escape'), '' ORDER BY slot) AS log FROM quorumkit.quorumkit_log WHERE name = 'main.requests'`,
    );
    expect((rows[0] as { log: string }).log.match(/tenant-\d+/g)).toEqual(ids);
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

  it('logs a request that the leader rejects', async () => {
    const url = await newDatabase();
    const { jobs, lines, runs } = await start(url);
    const [transaction, at] = [await clientOf(url, 'BEGIN'), now()];
    await jobs.schedule('mail', { id: 'bob', at, data: 'late', transaction });
    await jobs.schedule('mail', { id: 'bob', at, data: 'first' });
    await until('the run', () => runs.length > 0);

    await transaction.query('COMMIT');

    await until('the warning', () => lines.some((line) => line.includes('schedule("mail", id "bob") was rejected')));
  });

  it('rejects an invalid call before it writes', async () => {
    const { jobs } = await start(await newDatabase());
    const transaction = { query: jest.fn(async () => undefined) };

    await expect(jobs.schedule('other', { id: 'a', at: now(), transaction })).rejects.toThrow(UnknownJobError);
    await expect(jobs.schedule('mail', { id: 'a', cron: 'x', transaction })).rejects.toThrow(InvalidJobRequestError);
    await expect(jobs.unschedule('mail', '', { transaction })).rejects.toThrow(InvalidJobRequestError);
    for (const other of [null, {}, 'tx'] as never[])
      await expect(jobs.unschedule('mail', 'a', { transaction: other })).rejects.toThrow('query(text, values)');
    expect(transaction.query).not.toHaveBeenCalled();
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
