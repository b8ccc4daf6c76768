import { describe, expect, it, jest } from '@jest/globals';
import { Test } from '@nestjs/testing';
import { afterTest } from '../../../test/after-test.js';
import { type Link, SimulatedInbox } from '../../../test/jobs/simulated-inbox.js';
import { seededRandom } from '../../../test/log-store/seeded-random.js';
import { decodeRecord } from '../../engines/shared-log/log-record.js';
import { GroupCalls } from '../../group/observing/group-calls.js';
import { LeaderModule } from '../../nest/leader.module.js';
import { sleep } from '../../primitives/clock.js';
import { ManualClock } from '../../testing/manual-clock.js';
import { recordName } from '../core/record-name.js';
import type { JobRun } from '../job-views.js';
import { jobsEntryIn } from '../jobs-entry.js';
import { LeaderJob } from '../nest/leader-job.decorator.js';
import { LeaderJobs } from '../nest/leader-jobs.js';

jest.setTimeout(120_000);

type Fault = 'kill' | 'failure';

/** Three applications in virtual time. The fault strikes whichever process takes the given step on the inbox. */
async function simulate(
  seed: number,
  fault: Fault,
  faultyStep: number,
  { isLeaderUpgraded = true, hasMover = false } = {},
) {
  // Virtual time does not wait for the network.
  jest.spyOn(GroupCalls.prototype, 'status').mockResolvedValue({ kind: 'gone' } as never);
  jest.spyOn(GroupCalls.prototype, 'responds').mockResolvedValue(false);
  jest.spyOn(GroupCalls.prototype, 'prompt').mockResolvedValue(undefined as never);
  const [clock, random] = [new ManualClock(), seededRandom(seed)];
  const server = new SimulatedInbox(clock, random);
  const runs: string[] = [];
  let steps = 0;
  const finished = async <Result>(work: Promise<Result>): Promise<Result> => {
    let isOver = false;
    void Promise.allSettled([work]).then(() => (isOver = true));
    while (!isOver) await clock.advance(100);
    return work;
  };
  const start = async (id: string, hasInbox: boolean) => {
    const link: Link = {
      isDead: false,
      step: () => {
        if (++steps !== faultyStep) return;
        link.isDead = fault === 'kill';
        throw new Error('the connection was lost');
      },
    };
    class Mail {
      @LeaderJob('mail', { retries: 3, retryDelayMs: 0, concurrency: 50 })
      send({ id }: JobRun): void {
        if (!link.isDead) runs.push(id as string);
      }
    }
    const nothing = () => undefined;
    const leader = LeaderModule.forRoot({
      nodeId: id,
      members: [{ id, url: `http://${id}.invalid` }],
      engine: server.engineOf(link, { hasInbox }),
      clock,
      logger: { log: nothing, warn: nothing, error: nothing },
      metrics: false,
    });
    const app = await Test.createTestingModule({ imports: [leader], providers: [Mail] }).compile();
    afterTest(() => finished(app.close()));
    await finished(app.init());
    await clock.advance(500);
    return { link, jobs: app.get(LeaderJobs) };
  };
  const members = [await start('a', isLeaderUpgraded), await start('b', true), await start('c', true)];
  const anyJobs = () => {
    const living = members.slice(isLeaderUpgraded ? 0 : 1).filter(({ link }) => !link.isDead);
    return living[Math.floor(random() * living.length)]?.jobs as LeaderJobs;
  };
  const pause = () => sleep(clock, Math.floor(random() ** 3 * 200));
  const expectedRuns: string[] = [];
  const versions = new Map<string, number>();
  const stubbornly = async (call: () => Promise<unknown>): Promise<void> => {
    while ((await Promise.allSettled([call()]))[0].status === 'rejected') await pause();
  };
  /** Makes a call in a transaction or without one. A transaction may first be rolled back. */
  const schedule = async (id: string, at: Date, data?: number): Promise<void> => {
    if (random() < 0.5) return stubbornly(() => anyJobs().schedule('mail', { id, at, data }));
    if (random() < 0.25) await anyJobs().schedule('mail', { id: 'rolled back', at, transaction: server.begin() });
    const transaction = server.begin();
    await anyJobs().schedule('mail', { id, at, data, transaction });
    await pause();
    if (runs.includes(id)) throw new Error(`${id} ran before its commit`);
    transaction.commit();
  };

  // Each client makes its calls one after the other, so they must take effect in that order.
  const client = async (name: string): Promise<void> => {
    const tomorrow = new Date(clock.epochMs() + 86_400_000);
    for (let count = 0; count < 4; count++) {
      const id = `${name}-${count}`;
      const isRemoved = random() < 0.5;
      await schedule(id, new Date(clock.epochMs() + (isRemoved ? 30_000 : 0)));
      if (!isRemoved) expectedRuns.push(id);
      else if (random() < 0.5) {
        const removal = server.begin();
        await anyJobs().unschedule('mail', id, { transaction: removal });
        removal.commit();
      } else await stubbornly(() => anyJobs().unschedule('mail', id));
      for (const version of [2 * count, 2 * count + 1]) {
        await schedule(name, tomorrow, version);
        versions.set(name, version);
      }
    }
  };
  let isOver = !hasMover;
  void (async () => {
    while (!isOver) await server.moveFirst().then(pause);
  })();
  await finished(Promise.all(['x', 'y', 'z'].map(client)));
  isOver = true;
  await clock.advance(40_000);

  const changes = (server.logs.get('main') ?? [])
    .slice(1)
    .flatMap(({ record }) => decodeRecord(record).entries)
    .flatMap((entry) => jobsEntryIn(entry)?.changes ?? []);
  expect(steps).toBeGreaterThanOrEqual(faultyStep);
  for (const [id, last] of versions) {
    const applied = changes
      .filter(({ name }) => name === recordName({ job: 'mail', id }))
      .map(({ state }) => Number(state?.data));
    expect([applied, applied.at(-1)]).toEqual([applied.toSorted((one, other) => one - other), last]);
  }
  expect(changes.filter(({ name }) => name.includes('rolled back'))).toEqual([]);
  // A killed leader may have called a method without recording its end, so that the retry repeats it.
  expect((members[0]?.link.isDead ? [...new Set(runs)] : runs).sort()).toEqual(expectedRuns.sort());
  expect(server.rows).toEqual([]);
  return server;
}

describe('job requests in the inbox, in a simulation', () => {
  const seed = Number(process.env['PROPERTY_SEED'] ?? 1);
  const faults = (['kill', 'failure'] as const).flatMap((fault) =>
    Array.from({ length: Number(process.env['INBOX_STEPS'] ?? 16) }, (_, offset) => [fault, offset + 11] as const),
  );

  it.each(faults)('take effect once and in order despite a %s at step %d', async (fault, step) => {
    await simulate(seed + step, fault, step);
  });

  it.each(faults)('do so alongside a mover of release 0.11.0 despite a %s at step %d', async (fault, step) => {
    await simulate(seed + 200 + step, fault, step, { hasMover: true });
  });

  it.each(faults)('reach a leader that cannot use the inbox despite a %s at step %d', async (fault, step) => {
    await simulate(seed + 100 + step, fault, step, { isLeaderUpgraded: false });
  });

  it('are moved while the leader takes them, in some of these runs', async () => {
    expect((await simulate(2, 'failure', 0, { hasMover: true })).gone).toBeGreaterThan(0);
  });
});
