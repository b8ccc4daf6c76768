import { afterAll, afterEach, beforeAll, describe, expect, it } from '@jest/globals';
import { Client } from 'pg';
import { hasPostgres, startPostgres, type TestServer } from '@toystore/harness';
import type { SharedLog, SharedLogEngine } from '../../log-store/shared-log.js';
import { postgres } from './index.js';

const record = Buffer.from('x');

(hasPostgres ? describe : describe.skip)('the logs of one PostgreSQL engine [needs a POSIX shell]', () => {
  let server: TestServer;
  let admin: Client;
  let roles = 0;
  const logs: SharedLog[] = [];
  beforeAll(async () => {
    server = await startPostgres();
    admin = new Client(server.url);
    await admin.connect();
  });
  afterEach(() => Promise.all(logs.splice(0).map((log) => log.close())));
  afterAll(async () => {
    await admin?.end();
    await server?.dispose();
  });

  /** Returns an engine with a role and a schema of its own. */
  async function engineWith(connectionsMax: number): Promise<SharedLogEngine> {
    const role = `app${++roles}`;
    await admin.query(
      `CREATE ROLE ${role} LOGIN CONNECTION LIMIT ${connectionsMax}; CREATE SCHEMA AUTHORIZATION ${role}`,
    );
    return postgres(server.url.replace('test@', `${role}@`), { schema: role, callMs: 30_000 });
  }

  async function opened(engine: SharedLogEngine | undefined, name: string): Promise<SharedLog> {
    const log = engine?.open(name) as SharedLog;
    logs.push(log);
    await log.open();
    return log;
  }

  it('need no connection besides the two that the first log has opened', async () => {
    const engine = await engineWith(2);
    const state = Buffer.alloc(600_000);
    await opened(engine, 'first');
    await admin.query(`ALTER ROLE app${roles} CONNECTION LIMIT 0`);

    for (const name of ['jobs', 'jobs.requests', 'jobs.reports']) {
      const log = await opened(engine.forJobs, name);
      expect(await log.append(1, 'genesis', 's1', record)).toBe('appended');
      await log.saveSnapshot({ index: 1, term: 1, slot: 2, after: 's1' }, state);
      await log.trim(2);
      expect(await log.read(0, 10)).toMatchObject([{ id: 's1' }]);
      expect((await log.loadSnapshot())?.state).toHaveLength(state.length);
    }
  });

  it('keep their connections when the server rejects a statement', async () => {
    const log = await opened(await engineWith(2), 'jobs');
    await admin.query(`ALTER ROLE app${roles} CONNECTION LIMIT 0`);
    await admin.query(`BEGIN; LOCK app${roles}.quorumkit_log IN SHARE MODE`);

    await expect(log.append(1, 'genesis', 's1', record)).rejects.toThrow(/lock timeout/);

    await admin.query('COMMIT');
    expect(await log.append(1, 'genesis', 's1', record)).toBe('appended');
  });

  it('stop writing when an operator makes the server read-only', async () => {
    const log = await opened(await engineWith(3), 'jobs');
    const setReadOnly = async (value: string): Promise<void> => {
      await admin.query(`ALTER SYSTEM SET default_transaction_read_only = ${value}`);
      await admin.query('SELECT pg_reload_conf()');
      while ((await admin.query('SHOW default_transaction_read_only')).rows[0].default_transaction_read_only !== value);
    };
    await setReadOnly('on');

    // The log's session may reload its configuration a moment after the administrator's.
    let outcome: string;
    do outcome = await log.append(1, 'genesis', 's1', record).catch((error: Error) => error.message);
    while (outcome === 'appended');

    expect(outcome).toMatch(/read-only/);
    await setReadOnly('off');
  });

  it('name the cause if the server has no free connection', async () => {
    await expect(opened(await engineWith(1), 'jobs')).rejects.toThrow(/too many connections for role/);
  });

  it('release the lock that shows that a member is alive when its log is closed, although the connection stays open', async () => {
    const engine = await engineWith(2);
    const [leader, other] = [await opened(engine, 'jobs'), await opened(engine, 'other')];
    let presence = '';
    await leader.holdPresence?.((held) => (presence = held ?? presence));
    expect(await other.pollPresence?.(presence, 1)).toBe('held');

    await leader.close();
    // Opening uses the same connection as the release, so it waits for that.
    await other.open();

    expect(await other.pollPresence?.(presence, 1)).toBe('ended');
  });

  it('announce a request that is stored just before the last log is closed', async () => {
    const receiver = await opened(postgres(server.url, { callMs: 30_000 }), 'jobs.requests');
    const sender = await opened(postgres(server.url, { callMs: 30_000 }), 'jobs.requests');
    const woken = new Promise<void>((resolve) => receiver.follow(resolve));

    await sender.append(1, 'genesis', 's1', record);
    await sender.close();

    await expect(woken).resolves.toBeUndefined();
  });
});
