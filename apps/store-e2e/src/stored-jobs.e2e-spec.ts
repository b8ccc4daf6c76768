import 'reflect-metadata';
import { execFile } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { afterEach, describe, expect, it } from '@jest/globals';
import { type INestApplication, Injectable, Module, type Type } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import {
  type Election,
  electionToken,
  type GroupSettings,
  type JobRun,
  LeaderCron,
  LeaderJob,
  LeaderJobs,
  LeaderModule,
  sharedSecret,
} from '@quorumkit/leader';
import { SystemClock } from '@quorumkit/leader/internal';
import { postgres } from '@quorumkit/leader/postgres';
import { freePort } from '@quorumkit/leader/testing';
import { hasPostgres, startPostgres, type TestServer } from '@toystore/harness';
import { until } from './store-under-test.js';
import { type DumpedRelease, psql, restoreReleasedDatabase } from './stored-postgres.js';

@Injectable()
class Jobs {
  @LeaderCron('0 0 1 1 *', { name: 'yearly' })
  yearly(): void {}

  @LeaderCron('0 0 2 1 *', { name: 'resting' })
  resting(): void {}
}

@Injectable()
class Digests {
  readonly calls: Pick<JobRun, 'id' | 'data'>[] = [];

  @LeaderJob('digest')
  send({ id, data }: JobRun): void {
    this.calls.push({ id, data });
  }
}

@Injectable()
class Mails {
  readonly sent: unknown[] = [];

  @LeaderJob('mail')
  send({ data }: JobRun): void {
    this.sent.push(data);
  }
}

@Injectable()
class RetriedMails {
  readonly calls: Pick<JobRun, 'data' | 'attempt'>[] = [];

  @LeaderJob('mail', { retries: 5, retryDelayMs: 8000, retryDelayMaxMs: 60_000 })
  send({ data, attempt }: JobRun): void {
    this.calls.push({ data, attempt });
  }
}

@Module({})
class JobsModule {}

/**
 * A clock that starts soon after a fixture's job schedules were stored, because a finished schedule is forgotten after
 * 30 days.
 */
class ClockAfterStoring extends SystemClock {
  private readonly offsetMs: number;

  constructor(start: string) {
    super();
    this.offsetMs = Date.parse(start) - Date.now();
  }

  override epochMs(): number {
    return super.epochMs() + this.offsetMs;
  }
}

type Storage = Pick<GroupSettings, 'name' | 'auth' | 'dataDir' | 'engine' | 'clock'>;

let dataDir: string | undefined;
let server: TestServer | undefined;
let app: INestApplication | undefined;

afterEach(async () => {
  await app?.close();
  await server?.dispose();
  if (dataDir !== undefined) await rm(dataDir, { recursive: true, force: true });
  app = server = dataDir = undefined;
});

/** Unpacks a fixture that contains the data folder of a single-member group. */
async function folderFrom(fixture: string): Promise<Storage> {
  dataDir = await mkdtemp(join(tmpdir(), 'toystore-jobs-'));
  const archive = fileURLToPath(new URL(`../fixtures/${fixture}`, import.meta.url));
  await promisify(execFile)('tar', ['-xzf', archive, '-C', dataDir]);
  return { name: 'main', dataDir, auth: 'none' };
}

async function releasedDatabase(release: DumpedRelease): Promise<Storage> {
  server = await startPostgres();
  restoreReleasedDatabase(server, release);
  dataDir = await mkdtemp(join(tmpdir(), 'toystore-jobs-'));
  const name = release === 'f488cf2' ? 'jobs' : 'main';
  const storage: Storage = { name, dataDir, engine: postgres(server.url) };
  const hasSecret = release === 'f488cf2' || release === 'aecdfe7';
  return hasSecret ? { ...storage, auth: sharedSecret('x'.repeat(40)) } : storage;
}

async function lead(storage: Storage, provider: Type): Promise<INestApplication> {
  const port = await freePort();
  const member = { id: 'a', url: `http://127.0.0.1:${port}`, priority: 1 };
  const group = { ...storage, nodeId: member.id, members: [member] };
  const imports = [LeaderModule.forRoot({ metrics: false, groups: [group] })];
  const root = { module: JobsModule, imports, providers: [provider] };
  app = await NestFactory.create(root, { logger: false, abortOnError: false });
  await app.listen(port, '127.0.0.1');
  const election = app.get<Election>(electionToken(storage.name));
  await until('the member leads', () => Promise.resolve(election.state().serving));
  return app;
}

describe('jobs that the earlier release 0bb942a has stored', () => {
  it('keep their run history, their idempotency keys and their paused state in the current release', async () => {
    const jobs = (await lead(await folderFrom('jobs-1.tar.gz'), Jobs)).get(LeaderJobs);

    expect(await jobs.history('yearly')).toContainEqual(expect.objectContaining({ key: 'ticket-1', outcome: 'done' }));
    expect(await jobs.run('yearly', { key: 'ticket-1' })).toMatchObject({ replayed: true });
    await expect(jobs.run('resting')).rejects.toMatchObject({ reason: 'paused' });
  }, 120_000);
});

const storages: readonly [string, boolean, () => Promise<Storage>][] = [
  ['in a folder', true, () => folderFrom('jobs-2.tar.gz')],
  ['on PostgreSQL', hasPostgres, () => releasedDatabase('f488cf2')],
];

for (const [place, isInstalled, open] of storages) {
  (isInstalled ? describe : describe.skip)(`job schedules that the earlier release f488cf2 has stored ${place}`, () => {
    it('keep their due times, data and paused state, and a finished one-time schedule does not run again', async () => {
      const application = await lead(
        { ...(await open()), clock: new ClockAfterStoring('2026-12-29T00:00:00Z') },
        Digests,
      );
      const jobs = application.get(LeaderJobs);
      const { calls } = application.get(Digests);
      const onceAt = new Date('2026-01-01T00:00:00Z');
      const run = async (id: string): Promise<void> => {
        await jobs.run('digest', { id });
        await until(`${id} has run`, () => Promise.resolve(calls.some((call) => call.id === id)));
      };

      expect(await jobs.list()).toEqual(
        expect.arrayContaining([
          expect.objectContaining({ id: 'trial-8', paused: false, nextDueAt: new Date('2099-01-01T00:00:00Z') }),
          expect.objectContaining({ id: 'user-7', paused: true, schedule: '0 8 * * *', timeZone: 'Asia/Tokyo' }),
        ]),
      );
      await expect(run('user-7')).rejects.toMatchObject({ reason: 'paused' });
      await jobs.schedule('digest', { id: 'once', at: onceAt, data: { user: 1 } });
      await run('trial-8');
      await jobs.resume('digest', { id: 'user-7' });
      await run('user-7');

      expect(calls).toEqual([
        { id: 'trial-8', data: { user: 8 } },
        { id: 'user-7', data: { user: 7 } },
      ]);
      expect(await jobs.history('digest', { id: 'once' })).toMatchObject([{ dueAt: onceAt, outcome: 'done' }]);
    }, 120_000);
  });
}

const laterStorages = [
  ['in a folder', true, () => folderFrom('jobs-3.tar.gz'), []],
  ['on PostgreSQL', hasPostgres, () => releasedDatabase('aecdfe7'), [{ to: 'stored' }]],
] as const;

for (const [place, isInstalled, open, unread] of laterStorages) {
  (isInstalled ? describe : describe.skip)(`job schedules that the earlier release aecdfe7 has stored ${place}`, () => {
    it('hold a due run until it is resumed, and include the requests that no leader had read', async () => {
      const clock = new ClockAfterStoring('2026-12-29T20:02:00Z');
      const application = await lead({ ...(await open()), clock }, Mails);
      const { sent } = application.get(Mails);
      await until('the stored requests have run', () => Promise.resolve(sent.length >= unread.length));

      await application.get(LeaderJobs).resume('mail', { id: 'held' });
      await until('the held run has run', () => Promise.resolve(sent.length > unread.length));

      expect(sent).toEqual([...unread, { to: 'held' }]);
    }, 120_000);
  });
}

const storagesWithRetry = [
  ['in a folder', true, () => folderFrom('jobs-4.tar.gz'), []],
  ['on PostgreSQL', hasPostgres, () => releasedDatabase('90fe840'), [{ data: { to: 'stored' }, attempt: 1 }]],
] as const;

for (const [place, isInstalled, open, unread] of storagesWithRetry) {
  (isInstalled ? describe : describe.skip)(`job schedules that the earlier release 90fe840 has stored ${place}`, () => {
    it('retry the run that was waiting for its backoff, but not the one that had failed permanently', async () => {
      const clock = new ClockAfterStoring('2026-12-30T22:35:00Z');
      const application = await lead({ ...(await open()), clock }, RetriedMails);
      const { calls } = application.get(RetriedMails);
      const outcomes = async (): Promise<readonly string[]> =>
        (await application.get(LeaderJobs).history('mail')).map(({ outcome }) => outcome);
      const expected = [{ data: { to: 'flaky' }, attempt: 2 }, ...unread];

      await until(
        'the waiting runs are done',
        async () => (await outcomes()).filter((outcome) => outcome === 'done').length >= expected.length,
      );

      expect(new Set(calls)).toEqual(new Set(expected));
      expect(await outcomes()).toContain('failed');
    }, 120_000);
  });
}

const storagesWithCron = [
  ['ff3c7a8', 'in a folder', true, () => folderFrom('jobs-5.tar.gz')],
  ['ff3c7a8', 'on PostgreSQL', hasPostgres, () => releasedDatabase('ff3c7a8')],
  ['261264a', 'in a folder', true, () => folderFrom('jobs-6.tar.gz')],
  ['261264a', 'on PostgreSQL', hasPostgres, () => releasedDatabase('261264a')],
] as const;
const afterStoring = { ff3c7a8: '2026-12-31T23:20:00Z', '261264a': '2027-01-02T09:20:00Z' };

for (const [release, place, isInstalled, open] of storagesWithCron) {
  (isInstalled ? describe : describe.skip)(
    `a job schedule that the earlier release ${release} has stored ${place}`,
    () => {
      it('keeps its history, and goes on running with its data', async () => {
        const start = afterStoring[release];
        const application = await lead({ ...(await open()), clock: new ClockAfterStoring(start) }, Mails);
        const jobs = application.get(LeaderJobs);
        const { sent } = application.get(Mails);

        const history = await jobs.history('mail', { id: 'often' });
        await until('the schedule has run twice', () => Promise.resolve(sent.length >= 2));

        const stored = history.filter(({ startedAt }) => startedAt !== null && startedAt < new Date(start));
        expect(stored).toContainEqual(expect.objectContaining({ outcome: 'done' }));
        expect(sent.slice(0, 2)).toEqual([{ to: 'stored' }, { to: 'stored' }]);
        expect(await jobs.list()).toContainEqual(expect.objectContaining({ id: 'often', schedule: '*/2 * * * * *' }));
      }, 120_000);
    },
  );
}

const storagesWithStack = [
  ['4c524f4', 'in a folder', true, () => folderFrom('jobs-7.tar.gz')],
  ['4c524f4', 'on PostgreSQL', hasPostgres, () => releasedDatabase('4c524f4')],
  ['eb51999', 'in a folder', true, () => folderFrom('jobs-8.tar.gz')],
  ['eb51999', 'on PostgreSQL', hasPostgres, () => releasedDatabase('eb51999')],
] as const;
const storedFailures = {
  '4c524f4': { soonAfter: '2027-01-03T03:50:00Z', header: 'Error: bounce' },
  eb51999: { soonAfter: '2027-01-04T06:10:00Z', header: 'Error: bounce 2' },
};

for (const [release, place, isInstalled, open] of storagesWithStack) {
  (isInstalled ? describe : describe.skip)(
    `a failed run that the earlier release ${release} has stored ${place}`,
    () => {
      it('keeps its stack and its earlier errors, which the JSON of a list omits', async () => {
        const { soonAfter, header } = storedFailures[release];
        const clock = new ClockAfterStoring(soonAfter);
        const jobs = (await lead({ ...(await open()), clock }, Mails)).get(LeaderJobs);
        const stack = `${header}\n    at Work.bounce (work.js:1:1)`;

        const [history, list] = [await jobs.history('mail', { id: 'bounced' }), await jobs.list()];

        expect(history).toMatchObject([{ outcome: 'failed', error: 'bounce 2', stack, earlierErrors: ['bounce 1'] }]);
        expect(list.find(({ id }) => id === 'bounced')?.last?.stack).toBe(stack);
        expect(JSON.stringify(list)).not.toMatch(/work\.js|bounce 1/);
      }, 120_000);
    },
  );
}

const storagesWithFinishedRun = [
  ['in a folder', true, () => folderFrom('jobs-9.tar.gz'), '2027-01-04T12:52:52.140Z'],
  ['on PostgreSQL', hasPostgres, () => releasedDatabase('ecfd655'), '2027-01-04T12:53:05.380Z'],
] as const;

for (const [place, isInstalled, open, due] of storagesWithFinishedRun) {
  (isInstalled ? describe : describe.skip)(
    `a finished run that the earlier release ecfd655 has stored ${place}`,
    () => {
      it('stays in the history, and does not run again when it is scheduled again', async () => {
        const clock = new ClockAfterStoring('2027-01-04T12:55:00Z');
        const application = await lead({ ...(await open()), clock }, Mails);
        const jobs = application.get(LeaderJobs);
        const { sent } = application.get(Mails);
        const at = new Date(due);

        const { data } = (await jobs.list()).find(({ id }) => id === 'proxied') ?? {};
        await jobs.schedule('mail', { id: 'proxied', at, data });
        await expect(jobs.schedule('mail', { id: 'proxied', at, data: 'other' })).rejects.toThrow('change id or at');
        await jobs.schedule('mail', { id: 'next', at, data: 'next' });
        await until('the next run has run', () => Promise.resolve(sent.includes('next')));

        expect(sent).toEqual(['next']);
        expect(await jobs.history('mail', { id: 'proxied' })).toMatchObject([{ dueAt: at, outcome: 'done' }]);
      }, 120_000);
    },
  );
}

const storagesWithFutureRun = [
  ['07f41ca', 'in a folder', true, () => folderFrom('jobs-10.tar.gz'), 1799125413168, []],
  ['07f41ca', 'on PostgreSQL', hasPostgres, () => releasedDatabase('07f41ca'), 1799125427756, []],
  ['5dda80c', 'in a folder', true, () => folderFrom('jobs-11.tar.gz'), 1799437827475, []],
  ['5dda80c', 'on PostgreSQL', hasPostgres, () => releasedDatabase('5dda80c'), 1799437846576, [{ to: 2 }]],
] as const;

for (const [release, place, isInstalled, open, dueMs, inInbox] of storagesWithFutureRun) {
  (isInstalled ? describe : describe.skip)(`the runs that the earlier release ${release} has stored ${place}`, () => {
    it('keep the finished run in the history', async () => {
      const clock = new ClockAfterStoring(new Date(dueMs + 300_000).toISOString());
      const jobs = (await lead({ ...(await open()), clock }, Mails)).get(LeaderJobs);

      expect(await jobs.history('mail', { id: 'first' })).toMatchObject([{ dueAt: new Date(dueMs), outcome: 'done' }]);
    }, 120_000);

    it('start each future run with its data when it is due', async () => {
      const clock = new ClockAfterStoring('2099-01-01T00:00:00Z');
      const { sent } = (await lead({ ...(await open()), clock }, Mails)).get(Mails);

      await until('the runs have run', () => Promise.resolve(sent.length > inInbox.length));

      expect(new Set(sent)).toEqual(new Set([{ to: 1 }, ...inInbox]));
    }, 120_000);
  });
}

(hasPostgres ? describe : describe.skip)('a request that the earlier release 5dda80c has left in the inbox', () => {
  it('leaves the inbox, runs when it is due, and does not run again after a restart', async () => {
    const dueAt = new Date('2098-01-01T00:00:00Z');
    const storage = { ...(await releasedDatabase('5dda80c')), clock: new ClockAfterStoring(dueAt.toISOString()) };
    const first = await lead(storage, Mails);
    const { sent } = first.get(Mails);
    const history = () => first.get(LeaderJobs).history('mail');
    await until('the run is recorded', async () =>
      (await history()).some(({ id, outcome }) => id === 'committed' && outcome === 'done'),
    );
    await first.close();

    const second = await lead(storage, Mails);
    const [jobs, { sent: sentAfterRestart }] = [second.get(LeaderJobs), second.get(Mails)];
    await jobs.schedule('mail', { id: 'next', at: dueAt, data: 'next' });
    await until('the next run has run', () => Promise.resolve(sentAfterRestart.includes('next')));

    expect([sent, sentAfterRestart]).toEqual([[{ to: 2 }], ['next']]);
    expect(await jobs.history('mail', { id: 'committed' })).toMatchObject([{ dueAt, outcome: 'done', attempt: 1 }]);
    expect(psql(server as TestServer, 'select count(*) from quorumkit.quorumkit_inbox')).toBe('0');
  }, 120_000);
});
