import { describe, expect, it, jest } from '@jest/globals';
import { NestFactory } from '@nestjs/core';
import { until } from '@toystore/harness';
import { afterTest } from '../../../test/after-test.js';
import { memoryEngine } from '../../../test/http/memory-engine.js';
import { appendNext, endOf } from '../../log-store/log-end.js';
import type { SharedLogEngine } from '../../log-store/shared-log.js';
import { LeaderGroups } from '../../nest/hosting/leader-groups.js';
import type { SoleGroupOptions } from '../../nest/leader-module-options.js';
import { LeaderModule } from '../../nest/leader.module.js';
import { freePort } from '../../testing/free-port.js';
import type { JobRun } from '../job-views.js';
import { LeaderJob } from '../nest/leader-job.decorator.js';
import { LeaderJobs } from '../nest/leader-jobs.js';
import { batchRequestsMax } from './request-batch.js';
import { backlogRequestsMax } from './request-log.js';

jest.setTimeout(60_000);

const at = new Date(Date.now() + 7 * 86_400_000);

const sent: unknown[] = [];

class Mailer {
  @LeaderJob('mail')
  send({ id }: JobRun): void {
    sent.push(id);
  }
}

async function start(id: string, options: SoleGroupOptions) {
  const nothing = () => undefined;
  const port = await freePort();
  const leader = LeaderModule.forRoot({
    members: [{ id, url: `http://127.0.0.1:${port}` }],
    auth: 'none',
    metrics: false,
    logger: { log: nothing, warn: nothing, error: nothing },
    ...options,
  });
  const root = { module: class App {}, imports: [leader], providers: [Mailer] };
  const app = await NestFactory.create(root, { logger: false, forceCloseConnections: true });
  let closed: Promise<void> | undefined;
  const stop = () => (closed ??= app.close());
  afterTest(stop);
  await app.listen(port, '127.0.0.1');
  const jobs = app.get(LeaderJobs);
  return { jobs, stop, waitingRequests: () => app.get(LeaderGroups).all[0]?.jobs.waitingRequests() };
}

/** Appends batches that add `count` to the log's running total of requests. They are empty, to keep the tests quick. */
async function storeRequests(engine: SharedLogEngine, count: number): Promise<void> {
  const log = engine.open('main.requests');
  let tail = await endOf(log);
  const { before = 0 } = tail.slot === 0 ? {} : JSON.parse(Buffer.from(tail.record).toString());
  for (let added = 0; added < count + batchRequestsMax; added += batchRequestsMax) {
    const record = { before: before + Math.min(added, count), storedAt: 0, requests: [] };
    await appendNext(log, tail, `history-${tail.slot}`, Buffer.from(JSON.stringify(record)));
    tail = await endOf(log);
  }
}

/** Holds back the reads with which a member replays the group's log, until `release` is called. */
function withHeldReplay(engine: SharedLogEngine) {
  const { promise: released, resolve: release } = Promise.withResolvers<void>();
  const counts = { requestReads: 0 };
  const open: SharedLogEngine['open'] = (name) => {
    const log = engine.open(name);
    const read: typeof log.read = async (from, slotsMax) => {
      if (name === 'main' && from <= 1 && slotsMax > 100) await released;
      if (name === 'main.requests' && from === 1) counts.requestReads++;
      return log.read(from, slotsMax);
    };
    return { ...log, read };
  };
  afterTest(async () => release());
  return { engine: { ...engine, open }, release, counts };
}

describe('the limit on stored job requests, for an instance that has not replayed the log yet,', () => {
  async function groupWithHistory() {
    const engine = memoryEngine();
    await storeRequests(engine, backlogRequestsMax);
    const leader = await start('leader', { engine });
    await until('a leader', async () => (await leader.jobs.list()).length > 0);
    await until('the requests to be applied', async () => (await leader.waitingRequests()) === 0);
    return { engine, leader };
  }

  it.each(['joins', 'restarts'])('neither reports nor counts applied requests if the instance %s', async (how) => {
    const { engine, leader } = await groupWithHistory();
    if (how === 'restarts') await leader.stop();
    const held = withHeldReplay(engine);
    const { jobs, waitingRequests } = await start('new', { engine: held.engine });

    expect(await waitingRequests()).toBeUndefined();
    held.counts.requestReads = 0;
    const scheduled = Promise.allSettled([jobs.schedule('mail', { id: 'new', at })]);
    await until('the count of the backlog', () => held.counts.requestReads > 1);
    held.release();

    expect(await scheduled).toMatchObject([{ status: 'fulfilled' }]);
    await until('the schedule', async () => (await jobs.list()).some(({ id }) => id === 'new'));
  });

  it('does not reject a request if the replay outlasts its deadline', async () => {
    const { engine, leader } = await groupWithHistory();
    const { jobs } = await start('new', { engine: withHeldReplay(engine).engine, limits: { deadlineMs: 300 } });

    await jobs.schedule('mail', { id: 'new', at });

    await until('the schedule', async () => (await leader.jobs.list()).some(({ id }) => id === 'new'));
  });

  it('still applies to requests that wait for a leader', async () => {
    const { engine, leader } = await groupWithHistory();
    await leader.stop();
    await storeRequests(engine, backlogRequestsMax - 1);
    const { jobs } = await start('new', { engine, lead: false });

    await jobs.schedule('mail', { id: 'last', at });

    await expect(jobs.schedule('mail', { id: 'more', at })).rejects.toMatchObject({ reason: 'backlogFull' });
  });
});

describe('a leader that reads several stored requests at once', () => {
  it.each([
    ['number', 300, 1],
    ['size', 10, 1000],
  ])('starts no run before the last of them, although their %s cuts the read short', async (_, count, bytes) => {
    const [memory, fullReadBytes] = [memoryEngine(), bytes > 1 ? 2000 : Infinity];
    let isStalled = false;
    const open: SharedLogEngine['open'] = (name) => {
      const log = memory.open(name);
      const read: typeof log.read = async (from, slotsMax) => {
        await until('the stall to end', () => !isStalled);
        let total = 0;
        return (await log.read(from, slotsMax)).filter(
          ({ record }) => (total += record.length) - record.length < fullReadBytes,
        );
      };
      return name === 'main.requests' ? { ...log, read, fullReadBytes } : log;
    };
    const { jobs, waitingRequests } = await start('leader', { engine: { ...memory, open } });
    await until('a leader', async () => (await jobs.list()).length > 0);
    await jobs.schedule('mail', { id: 'first', at });
    const log = memory.open('main.requests');
    const schedule = { kind: 'schedule', job: 'mail', id: 'due', schedule: { kind: 'once', at: Date.now() - 1000 } };
    const others = Array(count).fill({
      ...schedule,
      id: 'other',
      schedule: { kind: 'once', at: at.getTime() },
      data: '1'.repeat(bytes),
    });

    isStalled = true;
    for (const request of [schedule, ...others, { kind: 'unschedule', job: 'mail', id: 'due' }]) {
      const tail = await endOf(log);
      const record = { before: tail.slot, storedAt: Date.now(), requests: [request] };
      await appendNext(log, tail, `${tail.id.split('-')[0]}-${tail.slot}`, Buffer.from(JSON.stringify(record)));
    }
    isStalled = false;
    await until('the requests to be applied', async () => (await waitingRequests()) === 0);

    expect((await jobs.list()).map(({ id }) => id)).toEqual([null, 'first', 'other']);
    expect(sent).toEqual([]);
  });
});
