import { afterAll, afterEach, beforeAll, describe, expect, it } from '@jest/globals';
import { setTimeout as sleep } from 'node:timers/promises';
import { Client } from 'pg';
import { type Presence, type PresencePoll, type SharedLog } from '@quorumkit/leader/internal/testing';
import { postgres } from '@quorumkit/leader/postgres';
import { hasPostgres, startPostgres, type TestServer } from '@toystore/harness';

(hasPostgres ? describe : describe.skip)('the PostgreSQL advisory lock that shows that a leader is alive', () => {
  let server: TestServer;
  const logs: SharedLog[] = [];
  beforeAll(async () => {
    server = await startPostgres();
  });
  afterEach(() => Promise.all(logs.splice(0).map((log) => log.close())));
  afterAll(() => server.dispose());

  async function open(group: string): Promise<SharedLog> {
    const log = postgres(server.url, { callMs: 20_000 }).open(group);
    logs.push(log);
    await log.open();
    return log;
  }

  async function hold(log: SharedLog): Promise<{ readonly presence: Presence; readonly noticed: Promise<void> }> {
    let presence = '';
    const { promise: noticed, resolve: notice } = Promise.withResolvers<void>();
    await log.holdPresence?.((held) => (held === undefined ? notice() : (presence = held)));
    return { presence, noticed };
  }

  /**
   * Polls the advisory lock that shows that the leader is alive (`presence`), and returns the first result other than
   * `held`. Failed polls are retried, because the server may be down.
   */
  async function afterEnd(log: SharedLog, presence: Presence): Promise<PresencePoll> {
    for (; ; await sleep(20)) {
      const found = await log.pollPresence?.(presence, 1).catch(() => undefined);
      if (found !== undefined && found !== 'held') return found;
    }
  }

  async function holderPid(): Promise<number> {
    const admin = new Client(server.url);
    await admin.connect();
    const { rows } = await admin.query<{ pid: number }>(`SELECT pid FROM pg_locks WHERE locktype = 'advisory'`);
    await admin.end();
    return rows[0]?.pid ?? NaN;
  }

  it('is seen by a polling follower as held until the leader closes its connection to the log', async () => {
    const [leader, follower] = [await open('closed'), await open('closed')];
    const { presence } = await hold(leader);
    expect(await follower.pollPresence?.(presence, 1)).toBe('held');
    expect(await follower.pollPresence?.(presence, 0)).toBe('slots');

    await leader.close();

    expect(await afterEnd(follower, presence)).toBe('ended');
  });

  it.each<[string, PresencePoll, () => Promise<unknown>]>([
    ['its session is terminated', 'ended', async () => process.kill(await holderPid(), 'SIGTERM')],
    ['the server recovers from a crashed backend', 'unknown', async () => process.kill(await holderPid(), 'SIGKILL')],
    ['the server restarts', 'unknown', () => server.restart()],
  ])(
    'is reported to the leader as lost when %s, and other members then see its state as "%s"',
    async (_when, expected, fault) => {
      const [leader, follower] = [await open('faults'), await open('faults')];
      const { presence, noticed } = await hold(leader);

      await fault();

      await noticed;
      expect(await afterEnd(follower, presence)).toBe(expected);
    },
  );
});
