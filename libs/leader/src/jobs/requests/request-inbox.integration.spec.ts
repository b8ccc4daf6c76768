import { describe, expect, it, jest } from '@jest/globals';
import { Test } from '@nestjs/testing';
import { afterTest } from '../../../test/after-test.js';
import { type Link, SimulatedInbox } from '../../../test/jobs/simulated-inbox.js';
import { seededRandom } from '../../../test/log-store/seeded-random.js';
import { GroupCalls } from '../../group/observing/group-calls.js';
import { LeaderModule } from '../../nest/leader.module.js';
import { sleep } from '../../primitives/clock.js';
import { ManualClock } from '../../testing/manual-clock.js';
import type { JobRequest } from '../core/job-request.js';
import type { JobRun } from '../job-views.js';
import { LeaderJob } from '../nest/leader-job.decorator.js';
import { LeaderJobs } from '../nest/leader-jobs.js';

jest.setTimeout(120_000);

type Fault = 'kill' | 'failure';

/** Three applications in virtual time. The fault strikes whichever process takes the given step of moving requests. */
async function simulate(seed: number, fault: Fault, faultyStep: number, { isLeaderUpgraded = true } = {}) {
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
  const committed: string[] = [];
  const expectedRuns: string[] = [];

  // Each client makes its calls one after the other, so they must reach the log in that order.
  const client = async (name: string): Promise<void> => {
    for (let count = 0; count < 4; count++) {
      const id = `${name}-${count}`;
      const isRemoved = random() < 0.5;
      const transaction = server.begin();
      await anyJobs().schedule('mail', { id, at: new Date(clock.epochMs() + (isRemoved ? 15_000 : 0)), transaction });
      await pause();
      if (runs.includes(id)) throw new Error(`${id} ran before its commit`);
      if (random() < 0.25) continue;
      transaction.commit();
      committed.push(`schedule ${id}`);
      if (!isRemoved) expectedRuns.push(id);
      else if (random() < 0.5) {
        const removal = server.begin();
        await anyJobs().unschedule('mail', id, { transaction: removal });
        removal.commit();
        committed.push(`unschedule ${id}`);
      } else
        while ((await Promise.allSettled([anyJobs().unschedule('mail', id)]))[0].status === 'rejected') await pause();
    }
  };
  await finished(Promise.all(['x', 'y', 'z'].map(client)));
  await clock.advance(20_000);

  const moved = (server.logs.get('main.requests') ?? [])
    .slice(1)
    .flatMap(({ record }) => (JSON.parse(Buffer.from(record).toString()) as { requests: JobRequest[] }).requests)
    .filter(({ caller }) => caller?.isInTransaction)
    .map(({ kind, id }) => `${kind} ${id}`);
  const byClient = (lines: string[]) => [...'xyz'].map((name) => lines.filter((line) => line.includes(` ${name}-`)));
  expect(steps).toBeGreaterThanOrEqual(faultyStep);
  expect(byClient(moved)).toEqual(byClient(committed));
  // A killed leader may have called a method without recording its end, so that the retry repeats it.
  expect((members[0]?.link.isDead ? [...new Set(runs)] : runs).sort()).toEqual(expectedRuns.sort());
  expect(server.rows).toEqual([]);
}

describe('job requests in transactions, in a simulation', () => {
  const seed = Number(process.env['PROPERTY_SEED'] ?? 1);
  const faults = (['kill', 'failure'] as const).flatMap((fault) =>
    Array.from({ length: 16 }, (_, offset) => [fault, offset + 1] as const),
  );

  it.each(faults)('take effect once and in order despite a %s at step %d', (fault, step) =>
    simulate(seed + step, fault, step),
  );

  it.each(faults)('reach a leader that has no inbox despite a %s at step %d', (fault, step) =>
    simulate(seed + 100 + step, fault, step, { isLeaderUpgraded: false }),
  );
});
