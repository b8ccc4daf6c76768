import { afterAll, afterEach, beforeAll, describe, expect, it } from '@jest/globals';
import { Client } from 'pg';
import {
  hasPooler,
  hasPostgres,
  polling,
  redirectPooler,
  startPooler,
  startPostgres,
  startPostgresPair,
  type TestServer,
} from '@toystore/harness';
import type { SharedLog, SharedLogEngine } from '../../log-store/shared-log.js';
import { describeSharedLog } from '../../testing/shared-log-conformance.js';
import { postgres } from './index.js';

const withPgBouncer = hasPostgres && hasPooler('pgbouncer') ? describe : describe.skip;
const record = Buffer.from('x');
const cleanups: (() => Promise<unknown>)[] = [];
let server: TestServer;

beforeAll(async () => {
  if (hasPostgres) server = await startPostgres();
});
afterEach(async () => {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
});
afterAll(() => server?.dispose());

const engineAt = ({ url }: TestServer, callMs = 30_000): SharedLogEngine => postgres(url, { callMs });

async function opened(engine: SharedLogEngine, name: string): Promise<SharedLog> {
  const log = engine.open(name);
  cleanups.push(() => log.close());
  await retry('the log opens', () => log.open().then(() => true));
  return log;
}

async function started(starting: Promise<TestServer>): Promise<TestServer> {
  const result = await starting;
  cleanups.push(() => result.dispose());
  return result;
}

async function clientOf({ url }: TestServer): Promise<Client> {
  const client = new Client(url).on('error', () => undefined);
  await client.connect();
  cleanups.push(() => client.end());
  return client;
}

const retry = polling({ limitMs: 40_000, everyMs: 20, retriesErrors: true });

// In session mode, each of the two engines occupies a server connection, and a large snapshot a third one.
for (const [mode, size] of [
  ['session', 4],
  ['transaction', 2],
] as const)
  withPgBouncer(`PgBouncer in ${mode} mode [needs a POSIX shell]`, () => {
    let pooler: TestServer;
    let groups = 0;
    beforeAll(async () => {
      pooler = await startPooler('pgbouncer', server, [`pool_mode=${mode}`, `default_pool_size=${size}`]);
    });
    afterAll(() => pooler?.dispose());

    describeSharedLog('PostgreSQL', async () => {
      const group = `${mode}-${++groups}`;
      const [first, second] = [await opened(engineAt(pooler), group), await opened(engineAt(pooler), group)];
      return { first, second, dispose: () => Promise.resolve() };
    });
  });

withPgBouncer('a log that shares one server connection with the application [needs a POSIX shell]', () => {
  const oneConnection = ['pool_mode=transaction', 'default_pool_size=1'];

  async function useEverything(engine: SharedLogEngine, name: string): Promise<void> {
    const log = engine.open(name);
    cleanups.push(() => log.close());
    const state = Buffer.alloc(600_000);
    await log.open();
    await log.holdPresence?.(() => undefined);
    log.follow(() => undefined);
    expect(await log.append(1, 'genesis', 's1', record)).toBe('appended');
    expect(await log.append(1, 'genesis', 'other', record)).toBe('refused');
    await log.saveSnapshot({ index: 1, term: 1, slot: 2, after: 's1' }, state);
    expect((await log.loadSnapshot())?.state).toHaveLength(state.length);
    await log.trim(2);
    expect(await log.read(0, 10)).toMatchObject([{ id: 's1' }]);
    expect(await log.inspect?.()).toEqual({ risksLoss: false, warnings: [] });
  }

  it('leaves no setting, lock, listener or prepared statement in the session', async () => {
    const pooler = await started(startPooler('pgbouncer', server, oneConnection));
    const application = await clientOf(pooler);
    const sessionState = async (): Promise<unknown> =>
      (
        await application.query(`SELECT pg_backend_pid(),
          array(SELECT concat_ws(' ', name, setting, source) FROM pg_settings) AS settings,
          array(SELECT objid FROM pg_locks WHERE locktype = 'advisory' AND pid = pg_backend_pid()) AS locks,
          array(SELECT pg_listening_channels()) AS channels, array(SELECT name FROM pg_prepared_statements) AS prepared`)
      ).rows;
    const before = await sessionState();

    await useEverything(postgres(pooler.url, { schema: 'clean', callMs: 30_000 }), 'clean');

    expect(await sessionState()).toEqual(before);
  });

  it.each([
    'search_path = nowhere',
    `default_transaction_isolation = 'serializable'`,
    'default_transaction_read_only = on',
    `bytea_output = 'escape'`,
  ])('creates its tables and works after the application has run SET %s', async (setting) => {
    const pooler = await started(startPooler('pgbouncer', server, oneConnection));
    await (await clientOf(pooler)).query(`SET ${setting}`);

    await useEverything(postgres(pooler.url, { schema: setting, callMs: 30_000 }), 'leaked');
  });

  it("completes a read that takes longer than the application's statement_timeout", async () => {
    const pooler = await started(startPooler('pgbouncer', server, oneConnection));
    const log = await opened(postgres(pooler.url, { schema: 'slow', callMs: 30_000 }), 'slow');
    const [application, admin] = [await clientOf(pooler), await clientOf(server)];
    // A view delays the read, because the engine waits only a second for a lock.
    await admin.query(`ALTER TABLE slow.quorumkit_log RENAME TO slots;
      CREATE VIEW slow.quorumkit_log AS SELECT * FROM slow.slots WHERE (SELECT pg_sleep(0.3)::text) = ''`);
    await application.query('SET statement_timeout = 200');
    await expect(application.query('TABLE slow.quorumkit_log')).rejects.toThrow('statement timeout');

    expect(await log.read(0, 1)).toMatchObject([{ id: 'genesis' }]);
  });

  it('acknowledges no append that the standby lacks, although the application has turned off synchronous commits and warnings', async () => {
    const { primary, standby } = await startPostgresPair();
    cleanups.push(() => Promise.all([primary.dispose(), standby.dispose()]));
    const pooler = await started(startPooler('pgbouncer', primary, oneConnection));
    const log = await opened(engineAt(pooler), 'durable');
    await (await clientOf(pooler)).query('SET synchronous_commit = off; SET client_min_messages = error');
    const admin = await clientOf(primary);
    const cancelWaits = `SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep'`;
    await standby.crash();

    let outcome: string | undefined;
    void log.append(1, 'genesis', 's1', record).then(
      (result) => (outcome = result),
      (error: Error) => (outcome = error.message),
    );
    while (outcome === undefined) await admin.query(cancelWaits);

    expect(outcome).toMatch(/acknowledges commits with a warning/);
  });
});

withPgBouncer('a log whose pooler changes the server without closing the connection [needs a POSIX shell]', () => {
  const settings = ['pool_mode=transaction'];

  it('rejects reads from a standby, and continues when that standby is promoted', async () => {
    const { primary, standby } = await startPostgresPair();
    cleanups.push(() => Promise.all([primary.dispose(), standby.dispose()]));
    const pooler = await started(startPooler('pgbouncer', primary, settings));
    const log = await opened(engineAt(pooler), 'moved');
    await log.append(1, 'genesis', 's1', record);

    redirectPooler(pooler, standby);

    await retry('the rejection', () =>
      expect(log.read(2, 1))
        .rejects.toThrow(/standby/)
        .then(() => true),
    );
    await primary.crash();
    await (await clientOf(standby)).query('SELECT pg_promote()');
    expect(await retry('an append', () => log.append(2, 's1', 's2', record))).toBe('appended');
  });

  it('checks the settings of the new server', async () => {
    const unsafe = await started(startPostgres());
    await opened(engineAt(unsafe), 'checked');
    await unsafe.restart(['-c', 'fsync=off']);
    const pooler = await started(startPooler('pgbouncer', server, settings));
    const log = await opened(engineAt(pooler), 'checked');

    redirectPooler(pooler, unsafe);

    await retry('the rejection', () =>
      expect(log.append(1, 'genesis', 's1', record))
        .rejects.toThrow(/fsync is off/)
        .then(() => true),
    );
  });
});

(hasPostgres && hasPooler('pgpool') ? it : it.skip)(
  'Pgpool-II is rejected, because it may send reads to a standby [needs a POSIX shell]',
  async () => {
    const pooler = await started(startPooler('pgpool', server, ['load_balance_mode=off']));
    const log = engineAt(pooler).open('pooled');
    cleanups.push(() => log.close());

    await expect(log.open()).rejects.toThrow(/goes through Pgpool-II.*use the address of the server itself/);
  },
);
