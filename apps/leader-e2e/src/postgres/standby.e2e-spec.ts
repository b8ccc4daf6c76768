import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { Client } from 'pg';
import { type SharedLog, SharedLogRefusedError } from '@quorumkit/leader/internal/testing';
import { postgres } from '@quorumkit/leader/postgres';
import { hasPostgres, polling, startPostgresPair, type TestServer } from '@toystore/harness';

const retry = polling({ limitMs: 40_000, retriesErrors: true });

async function promote(standby: TestServer): Promise<void> {
  const admin = new Client({ connectionString: standby.url });
  await admin.connect();
  await admin.query('SELECT pg_promote()');
  await admin.end();
}

(hasPostgres ? describe : describe.skip)('a log on PostgreSQL with a synchronous standby', () => {
  let primary: TestServer;
  let standby: TestServer;
  let log: SharedLog;
  let follower: SharedLog;
  let admin: Client;

  beforeAll(async () => {
    // Use German messages and hide warnings from the role, to show that the log's outcomes depend on neither setting.
    ({ primary, standby } = await startPostgresPair({ language: 'de' }));
    admin = new Client({ connectionString: primary.url });
    admin.on('error', () => undefined);
    await admin.connect();
    await admin.query(`CREATE ROLE app LOGIN; GRANT CREATE ON SCHEMA public TO app;
      ALTER ROLE app SET client_min_messages = error; ALTER ROLE app SET synchronous_commit = off`);
    const hosts = [primary, standby].map(({ url }) => new URL(url).host).join(',');
    const engine = postgres(
      `postgres://app@${hosts}/postgres?target_session_attrs=read-write&options=-c+client_min_messages=error`,
      { callMs: 700 },
    );
    [log, follower] = [engine.open('watched'), engine.open('watched')];
    await retry('the log opens', () => log.open().then(() => true));
    await retry('the log opens', () => follower.open().then(() => true));
  });
  afterAll(async () => {
    await Promise.all([log?.close(), follower?.close()]);
    await admin?.end().catch(() => undefined);
    await Promise.all([standby?.dispose(), primary?.dispose()]);
  });

  const append = (slot: number, id = `s${slot}`): Promise<string> =>
    log.append(slot, slot === 1 ? 'genesis' : `s${slot - 1}`, id, Buffer.from(`record ${slot}`));
  const idsOf = async (from: number): Promise<readonly string[]> => (await follower.read(from, 10)).map(({ id }) => id);

  /** Returns the pids of the PostgreSQL backends whose commit is waiting for the standby. */
  async function waiting(): Promise<readonly number[]> {
    const { rows } = await admin.query<{ pid: number }>(
      `SELECT pid FROM pg_stat_activity WHERE wait_event = 'SyncRep'`,
    );
    return rows.map(({ pid }) => pid);
  }

  /** Appends while the standby is down, and cancels the commit's wait so that the row becomes visible. */
  async function appendAndCancel(slot: number, id?: string): Promise<string> {
    const outcome = append(slot, id).catch(() => 'unknown');
    // Poll, because `pg_cancel_backend` only sends a signal, and the row becomes visible some time later.
    await retry('the commit', async () => {
      for (const backend of await waiting()) await admin.query('SELECT pg_cancel_backend($1)', [backend]);
      const { rows } = await admin.query('SELECT FROM public.quorumkit_log WHERE slot = $1', [slot]);
      return rows.length === 1;
    });
    return outcome;
  }

  it('treats an append as unconfirmed if its wait for the standby is cancelled, and hides the entry from readers', async () => {
    expect(await retry('an append', () => append(1))).toBe('appended');
    expect(await retry('a read', () => idsOf(1))).toEqual(['s1']);
    await standby.crash();

    expect(await appendAndCancel(2)).toBe('unknown');

    expect(await idsOf(2).catch(() => 'unknown')).toBe('unknown');
    expect(await append(2).catch(() => 'unknown')).toBe('unknown');
    // A different entry for the same log position also has an unknown outcome: the existing row is not replicated yet.
    expect(await append(2, 'other').catch(() => 'unknown')).toBe('unknown');
  });

  it('leaves at most four connections blocked while the standby is down, and accepts appends again when it is back', async () => {
    for (let tries = 0; tries < 8; tries++) {
      const outcomes = await Promise.allSettled([append(3), idsOf(2)]);
      expect(outcomes.map(({ status }) => status)).toEqual(['rejected', 'rejected']);
    }
    expect((await waiting()).length).toBeLessThanOrEqual(4);

    await standby.restart();

    expect(await retry('an append', () => append(2))).toBe('appended');
    expect(await retry('an append', () => append(3))).toBe('appended');
    expect(await retry('a read', () => idsOf(2))).toEqual(['s2', 's3']);
  });

  it('keeps every entry that was acknowledged or read when the standby is promoted', async () => {
    await standby.crash();
    expect(await appendAndCancel(4, 'lost')).toBe('unknown');
    // Crash the primary, because after its restart the unreplicated row is indistinguishable from a replicated one.
    await primary.crash();
    await primary.restart(['-c', 'synchronous_standby_names=*']);
    expect(await idsOf(1).catch(() => 'unknown')).toBe('unknown');
    await primary.crash();
    await standby.restart();
    await promote(standby);

    expect(await retry('a read', () => idsOf(1))).toEqual(['s1', 's2', 's3']);
    expect(await retry('an append', () => append(4))).toBe('appended');
    expect(await retry('a read', () => idsOf(4))).toEqual(['s4']);
  });
});

(hasPostgres ? describe : describe.skip)('opening a log on a PostgreSQL standby', () => {
  it('fails with a permanent error while the primary is up, but with a retryable one once it is down, because the standby may then be promoted', async () => {
    const { primary, standby } = await startPostgresPair();
    const log = postgres(standby.url, { callMs: 20_000 }).open('early');
    const tryOpen = (): Promise<unknown> =>
      log.open().then(
        () => 'opened',
        (error: unknown) => error,
      );
    // Retry, because the primary has just been restarted and the standby needs a moment to reconnect to it.
    expect(
      await retry('a refusal', async () => {
        const rejection = await tryOpen();
        return rejection instanceof SharedLogRefusedError ? rejection.message : Promise.reject(rejection);
      }),
    ).toMatch(/it is a standby or read-only: use the address of the primary/);

    await primary.crash();

    expect(
      await retry('another failure', async () => {
        const failure = await tryOpen();
        return failure instanceof SharedLogRefusedError ? Promise.reject(failure) : String(failure);
      }),
    ).toMatch(/it is a standby/);
    await promote(standby);

    await log.open();
    expect(await log.append(1, 'genesis', 's1', Buffer.from('x'))).toBe('appended');
    await log.close();
    await Promise.all([standby.dispose(), primary.dispose()]);
  });
});
