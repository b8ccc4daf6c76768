import { afterAll, afterEach, beforeAll, describe, expect, it, jest } from '@jest/globals';
import dns from 'node:dns';
import { Client } from 'pg';
import { hasPooler, hasPostgres, polling, startPooler, startPostgres, type TestServer } from '@toystore/harness';
import type { SharedLog, SharedLogEngine } from '../../log-store/shared-log.js';
import { postgres } from './index.js';

const record = Buffer.from('x');

const retry = polling({ limitMs: 20_000, everyMs: 20, retriesErrors: true });

(hasPostgres && hasPooler('pgbouncer') ? describe : describe.skip)(
  'a slow PostgreSQL log [needs a POSIX shell]',
  () => {
    const cleanups: (() => unknown)[] = [];
    let server: TestServer;
    let pooler: TestServer;
    beforeAll(async () => {
      server = await startPostgres();
      pooler = await startPooler('pgbouncer', server, ['pool_mode=transaction', 'admin_users=test']);
    });
    afterEach(async () => {
      jest.restoreAllMocks();
      for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
    });
    afterAll(() => Promise.all([pooler?.dispose(), server?.dispose()]));

    async function opened(engine: SharedLogEngine, name: string): Promise<SharedLog> {
      const log = engine.open(name);
      cleanups.push(() => log.close());
      await retry('the log opens', () => log.open().then(() => true));
      return log;
    }

    async function clientOf(url: string): Promise<Client> {
      const client = new Client(url);
      await client.connect();
      cleanups.push(() => client.end());
      return client;
    }

    it('sends all waiting reads and writes in one round trip', async () => {
      const engine = postgres(pooler.url, { callMs: 30_000 });
      const [one, other] = [await opened(engine, 'one'), await opened(engine, 'other')];
      const roundTrips = jest.spyOn(Client.prototype, 'query');

      const results = await Promise.all([
        one.read(0, 1),
        other.appendAtEnd?.({ slot: 0, id: 'genesis' }, 's1', record),
        other.read(2, 1),
        one.append(1, 'genesis', 's1', record),
      ]);

      expect(results).toMatchObject([[{ id: 'genesis' }], 1, [], 'appended']);
      expect(roundTrips).toHaveBeenCalledTimes(1);
    });

    it.each([
      ['read', (log: SharedLog): Promise<unknown> => log.read(0, -1)],
      ['write', (log: SharedLog): Promise<unknown> => log.append(0.5, 'genesis', 'invalid', record)],
    ])('fails only the %s that the server rejects in a shared round trip', async (name, invalid) => {
      const log = await opened(postgres(pooler.url, { callMs: 30_000 }), name);

      const outcomes = await Promise.allSettled([log.append(1, 'genesis', 's1', record), invalid(log), log.read(0, 1)]);

      expect(outcomes).toMatchObject([{ value: 'appended' }, { status: 'rejected' }, { value: [{ id: 'genesis' }] }]);
    });

    it('leaves at most three clients in the queue of a paused pooler, and continues when it resumes', async () => {
      const log = await opened(postgres(pooler.url, { callMs: 200 }), 'paused');
      const admin = await clientOf(new URL('/pgbouncer', pooler.url).href);
      await admin.query('PAUSE');

      let failure: unknown;
      for (let calls = 0; calls < 10; calls++) failure = await log.read(0, 1).catch((error: Error) => error.message);
      const { rows } = await admin.query('SHOW CLIENTS');
      await admin.query('RESUME');

      expect(rows.filter(({ state }) => state === 'waiting').length).toBeLessThanOrEqual(3);
      expect(failure).toMatch(/is slow: a query has been waiting for \d+ ms/);
      expect(await retry('an append', () => log.append(1, 'genesis', 's1', record))).toBe('appended');
    });

    it('keeps reconnecting while the server connections behind a pooler hang', async () => {
      const log = await opened(postgres(pooler.url, { callMs: 200 }), 'hanging');
      const clients = await Promise.all([1, 2, 3].map(() => clientOf(pooler.url)));
      for (const client of clients) await client.query('BEGIN');
      const backends = await Promise.all(clients.map((client) => client.query('SELECT pg_backend_pid() AS pid')));
      for (const client of clients) await client.query('COMMIT');

      for (const { rows } of backends) {
        process.kill(rows[0].pid, 'SIGSTOP');
        cleanups.push(() => process.kill(rows[0].pid, 'SIGCONT'));
      }

      await expect(log.read(0, 1)).rejects.toThrow(/timed out after \d+ ms/);
      expect(await retry('a read', () => log.read(0, 1))).toHaveLength(1);
    });

    it('appends although every commit takes longer than callMs', async () => {
      const log = await opened(postgres(server.url, { callMs: 300, schema: 'slow' }), 'commits');
      const admin = await clientOf(server.url);
      await admin.query(
        `CREATE FUNCTION delay() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_sleep(0.4); RETURN NULL; END'`,
      );
      for (const table of ['log', 'barriers'])
        await admin.query(`CREATE CONSTRAINT TRIGGER delay AFTER INSERT OR UPDATE ON slow.quorumkit_${table}
        INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION delay()`);

      expect(await retry('an append', () => log.append(1, 'genesis', 's1', record))).toBe('appended');
    });

    it('connects although name resolution takes longer than callMs', async () => {
      const { lookup } = dns;
      const slowLookup = (_: string, ...rest: unknown[]): unknown =>
        setTimeout(() => Reflect.apply(lookup, dns, ['127.0.0.1', ...rest]), 500);
      jest.spyOn(dns, 'lookup').mockImplementation(slowLookup as never);
      const log = postgres(pooler.url.replace('127.0.0.1', 'localhost'), { callMs: 200 }).open('resolved');
      cleanups.push(() => log.close());

      await expect(log.open()).rejects.toThrow(/after \d+ ms: name resolution is slow/);

      await retry('the log opens', () => log.open().then(() => true));
    });
  },
);
