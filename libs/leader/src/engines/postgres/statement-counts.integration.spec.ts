import { afterAll, afterEach, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { NestFactory } from '@nestjs/core';
import { Connection } from 'pg';
import { hasPostgres, startPostgres, type TestServer, until } from '@toystore/harness';
import { afterTest } from '../../../test/after-test.js';
import { LeaderJob } from '../../jobs/nest/leader-job.decorator.js';
import { LeaderJobs } from '../../jobs/nest/leader-jobs.js';
import type { SharedLog } from '../../log-store/shared-log.js';
import { LeaderModule } from '../../nest/leader.module.js';
import { postgres } from './index.js';
import { PostgresInbox } from './postgres-inbox.js';

jest.setTimeout(60_000);

class Mailer {
  @LeaderJob('mail')
  send(): void {}
}

(hasPostgres ? describe : describe.skip)('on a direct connection to PostgreSQL [needs a POSIX shell],', () => {
  let server: TestServer;
  beforeAll(async () => void (server = await startPostgres()));
  afterEach(() => void jest.restoreAllMocks());
  afterAll(() => server?.dispose());

  async function opened(name: string): Promise<SharedLog> {
    const log = postgres(server.url, { callMs: 30_000 }).open(name);
    afterTest(() => log.close());
    await log.open();
    return log;
  }

  it("a leader's `schedule` takes one round trip and two prepared statements", async () => {
    const engine = postgres(server.url, { callMs: 30_000 });
    const leader = LeaderModule.forRoot({ engine, auth: 'none', metrics: false });
    const root = { module: class App {}, imports: [leader], providers: [Mailer] };
    const app = await NestFactory.createApplicationContext(root, { logger: false });
    afterTest(() => app.close());
    const jobs = app.get(LeaderJobs);
    await until('a leader', async () => (await jobs.list()).length > 0);
    const [calls, at] = [200, new Date(Date.now() + 86_400_000)];
    const inserts = jest.spyOn(PostgresInbox.prototype, 'insert');
    await until('the inbox', () =>
      jobs.schedule('mail', { id: 'first', at }).then(() => inserts.mock.calls.length > 0),
    );
    const spies = (['sync', 'bind', 'parse'] as const).map((name) => jest.spyOn(Connection.prototype, name));

    for (let n = 0; n < calls; n++) await jobs.schedule('mail', { id: `user-${n}`, at });

    // Polls and the lease's renewals add less than one to each figure.
    expect(spies.map(({ mock }) => Math.floor(mock.calls.length / calls))).toEqual([1, 2, 0]);
  });

  it.each([1000, 100_000, 300_000])('a read of slots of %i bytes ends early only if it is full', async (bytes) => {
    const log = await opened(`sized-${bytes}`);
    for (let slot = 1; slot <= 5; slot++)
      await log.append(slot, slot === 1 ? 'genesis' : `s${slot - 1}`, `s${slot}`, Buffer.alloc(bytes));

    const { length } = await log.read(1, 64);

    expect(length * bytes < (log.fullReadBytes as number)).toBe(length === 5);
  });

  it('a deposed leader announces the requests that it has stored for itself', async () => {
    const [deposed, successor] = [await opened('jobs.requests'), await opened('jobs.requests')];
    const unfollow = deposed.follow(() => undefined);
    const woken = new Promise<void>((resolve) => successor.follow(resolve));
    await deposed.append(1, 'genesis', 's1', Buffer.from('x'));

    unfollow();

    await expect(woken).resolves.toBeUndefined();
  });
});
