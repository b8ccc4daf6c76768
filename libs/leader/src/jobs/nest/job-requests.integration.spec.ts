import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import type { INestApplication, INestApplicationContext } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { polling } from '@toystore/harness';
import type { Election } from '../../group/election/election.js';
import type { JobRun } from '../job-views.js';
import { backlogRequestsMax } from '../requests/request-log.js';
import { MemoryLogStore } from '../../log-store/memory-log-store.js';
import type { SharedLogEngine } from '../../log-store/shared-log.js';
import { freePort } from '../../testing/free-port.js';
import { sharedSecret } from '../../wire/signing/shared-secret.js';
import { memoryEngine } from '../../../test/http/memory-engine.js';
import { LeaderModule } from '../../nest/leader.module.js';
import type { SoleGroupOptions } from '../../nest/leader-module-options.js';
import { electionToken } from '../../nest/tokens.js';
import { LeaderJob } from './leader-job.decorator.js';
import { LeaderJobs } from './leader-jobs.js';

let apps: INestApplicationContext[];
let sent: string[];
let warnings: string[];
let engine: SharedLogEngine;

class Mailer {
  @LeaderJob('mail')
  send({ id, data }: JobRun<string>): void {
    sent.push(`${id} ${data}`);
  }
}

beforeEach(() => {
  [apps, sent, warnings] = [[], [], []];
  engine = memoryEngine();
});
afterEach(() => Promise.all(apps.map((app) => app.close())));

const nextWeek = new Date(Date.now() + 7 * 86_400_000);
const numbers = (length: number) => Array.from({ length }, (_, number) => number);

const until = polling({ limitMs: 40_000, everyMs: 10, details: () => warnings });

/** Starts an instance. Without a `port`, it has no HTTP listener, so nothing responds at its URL. */
async function start(options: SoleGroupOptions, port?: number) {
  const logger = { log: () => undefined, warn: (text: string) => warnings.push(text), error: () => undefined };
  const members = [{ id: `instance-${apps.length}`, url: `http://127.0.0.1:${port ?? (await freePort())}` }];
  const leader = LeaderModule.forRoot({ engine, members, auth: 'none', metrics: false, logger, ...options });
  const module = { module: class App {}, imports: [leader], providers: options.lead === false ? [] : [Mailer] };
  const app = await NestFactory[port === undefined ? 'createApplicationContext' : 'create'](module, { logger: false });
  apps.push(app);
  if (port !== undefined) await (app as INestApplication).listen(port, '127.0.0.1');
  const election = app.get<Election>(electionToken());
  const stop = async () => void (await apps.splice(apps.indexOf(app), 1)[0]?.close());
  return { app, jobs: app.get(LeaderJobs), election, stop };
}

async function startWorker(options: SoleGroupOptions = {}, port?: number) {
  const worker = await start(options, port);
  await until(async () => worker.election.isLeader() && (await worker.jobs.list()).length > 0);
  return worker;
}

async function startApi(options: SoleGroupOptions = {}) {
  const api = await start({ lead: false, ...options }, await freePort());
  await until(async () => (await api.jobs.list()).length > 0);
  return api;
}

/** Counts the records of the request log. It reads one at a time, like an instance that submits a request. */
async function requestSlots(): Promise<number> {
  let count = 0;
  while ((await engine.open('main.requests').read(count + 1, 1)).length > 0) count++;
  return count;
}

describe('job requests (schedule, pause, run) that instances send to the leader through a queue in the database', () => {
  it('reach a leader that has no HTTP listener, in order and batched into few database writes', async () => {
    await startWorker();
    const { jobs } = await startApi();

    await Promise.all(numbers(128).map((n) => jobs.schedule('mail', { id: `user-${n % 4}`, at: nextWeek, data: n })));

    expect((await jobs.list()).slice(1).map(({ data }) => data)).toEqual([124, 125, 126, 127]);
    expect(await requestSlots()).toBe(2);
    expect([await jobs.unschedule('mail', 'user-0'), await jobs.unschedule('mail', 'user-0')]).toEqual([true, false]);
    await expect(jobs.run('mail')).rejects.toMatchObject({ reason: 'needsId' });
  });

  it("are applied before the leader's own later requests, even when the leader is slow to read the queue", async () => {
    const worker = await startWorker();
    const { jobs } = await startApi({ limits: { deadlineMs: 200 } });
    const log = engine.open('main.requests');
    const { read } = log;
    // Fail only the leader's reads of the job request queue. The leader reads several records at a time, whereas an
    // instance that submits a request reads only one.
    log.read = (from, count) => (count > 1 ? Promise.reject(new Error('timed out')) : read(from, count));
    await jobs.schedule('mail', { id: 'user-1', at: nextWeek });
    await until(() => warnings.some((text) => text.includes('cannot be read')));
    expect(await worker.jobs.list()).toHaveLength(1);

    const removed = worker.jobs.unschedule('mail', 'user-1');
    await until(async () => (await requestSlots()) === 2);
    log.read = read;

    expect(await removed).toBe(true);
  });

  it('keep their order when sent by a new instance that must first read the log to learn that the job exists', async () => {
    const worker = await startWorker();
    const log = engine.open('main');
    const { read } = log;
    const { promise: gate, resolve: openGate } = Promise.withResolvers<void>();
    // Delay only the reads with which an instance tails the log. They request several records at a time.
    log.read = async (from, count) => (count > 1 ? gate.then(() => read(from, count)) : read(from, count));
    const { jobs } = await start({ lead: false }, await freePort());

    const scheduled = numbers(3).map((data) => jobs.schedule('mail', { id: 'user-1', at: nextWeek, data }));
    expect(await jobs.list()).toEqual([]);
    openGate();
    await Promise.all(scheduled);

    expect((await worker.jobs.list()).at(-1)).toMatchObject({ id: 'user-1', data: 2 });
  });

  it('do not stop the leader if they are corrupted', async () => {
    const worker = await startWorker();
    const log = engine.open('main.requests');
    const damaged = ['{"requ', 'null', '{"requests":[null,{"kind":"schedule","job":"mail","id":"a"}]}'];
    for (const [before, text] of damaged.entries())
      await log.append(before + 1, before === 0 ? 'genesis' : `log-${before}`, `log-${before + 1}`, Buffer.from(text));

    await worker.jobs.schedule('mail', { id: 'user-1', at: new Date(), data: 'today' });

    await until(() => sent.includes('user-1 today'));
    expect(warnings.filter((text) => text.includes('was rejected'))).toHaveLength(4);
  });

  it('cannot undo the startup option pauseJobs: a resume request that was queued before that startup leaves the job paused', async () => {
    const worker = await startWorker();
    const { jobs } = await startApi();
    await worker.stop();
    await jobs.resume('mail');

    const next = await startWorker({ pauseJobs: true });
    await next.jobs.schedule('mail', { id: 'user-1', at: nextWeek });

    expect((await next.jobs.list())[0]).toMatchObject({ name: 'mail', paused: true });
  });

  it('are stored while no instance can lead, and applied before the next leader runs any job', async () => {
    const worker = await startWorker();
    const { jobs } = await startApi();
    await worker.stop();

    for (const id of ['kept', 'moved', 'removed']) await jobs.schedule('mail', { id, at: new Date(), data: 'today' });
    for (const n of numbers(70)) await jobs.schedule('mail', { id: `other-${n}`, at: nextWeek });
    await jobs.schedule('mail', { id: 'moved', at: nextWeek, data: 'next week' });
    await jobs.unschedule('mail', 'removed');
    const next = await startWorker();
    await next.jobs.schedule('mail', { id: 'last', at: new Date(), data: 'today' });

    await until(() => sent.includes('last today'));
    expect(sent).toEqual(['kept today', 'last today']);
  });

  it('report a run as only stored until a leader has recorded it', async () => {
    const worker = await startWorker();
    const { jobs } = await startApi();
    await jobs.schedule('mail', { id: 'a', at: nextWeek, data: 'today' });
    await until(async () => (await jobs.list()).length === 2);
    await worker.stop();

    const stored = await jobs.run('mail', { id: 'a' });
    await startWorker();
    await until(async () => (await jobs.history('mail'))[0]?.outcome === 'done');
    const repeated = await jobs.run('mail', { id: 'a', key: stored.key });

    expect(stored).toMatchObject({ onlyStored: true, outcome: null });
    expect([repeated.onlyStored, repeated.outcome]).toEqual([undefined, 'done']);
  });

  it('are not applied again by the next leader', async () => {
    const worker = await startWorker();
    const { jobs } = await startApi();
    // If this request were applied again, the schedule would exist by then, and the run would be accepted.
    await expect(jobs.run('mail', { id: 'user-1' })).rejects.toMatchObject({ name: 'UnknownJobError' });
    await jobs.schedule('mail', { id: 'user-1', at: nextWeek });

    await worker.stop();
    const next = await startWorker();
    await next.jobs.schedule('mail', { id: 'last', at: new Date(), data: 'today' });

    await until(() => sent.includes('last today'));
    expect(await next.jobs.history('mail', { id: 'user-1' })).toEqual([]);
  });

  it('are stored only once when the response of the server is lost', async () => {
    await startWorker();
    const { jobs } = await startApi();
    const log = engine.open('main.requests');
    const { append } = log;
    const lostResponses: string[] = [];
    log.append = async (...write) => {
      log.append = append;
      lostResponses.push(await append(...write));
      throw new Error('the connection was reset');
    };

    await jobs.schedule('mail', { id: 'user-1', at: nextWeek });

    expect(lostResponses).toEqual(['appended']);
    expect(await requestSlots()).toBe(1);
  });

  it('are stored too if a caller posts them to the leader, so that they cannot overtake stored ones', async () => {
    const port = await freePort();
    const worker = await startWorker({}, port);

    const response = await fetch(`http://127.0.0.1:${port}/leader/job-requests`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ group: 'main', timeoutMs: 30_000, kind: 'pause', job: 'mail' }),
    });

    expect([response.status, await requestSlots()]).toEqual([200, 1]);
    expect(await worker.jobs.list()).toMatchObject([{ name: 'mail', paused: true }]);
  });

  it('are rejected immediately if the queue is full; if the leader rejects one that is already queued, a warning is logged', async () => {
    const worker = await startWorker();
    const { jobs } = await startApi();
    await worker.stop();
    await Promise.all(numbers(backlogRequestsMax).map((n) => jobs.schedule('mail', { id: `u${n}`, at: nextWeek })));
    const slots = await requestSlots();

    await expect(jobs.schedule('mail', { id: 'more', at: nextWeek })).rejects.toMatchObject({ reason: 'backlogFull' });
    expect(await requestSlots()).toBe(slots);

    await startWorker({ jobs: { schedulesMax: 1 } });
    await until(() => warnings.some((text) => /stored request schedule\("mail", id "u1"\) was rejected/.test(text)));
  });

  it('are rejected from a script whose shared secret differs from the leader’s', async () => {
    await startWorker({ auth: sharedSecret('the-secret-of-production') });
    const script = await startApi({ observer: true, auth: sharedSecret('the-secret-of-staging') });

    await expect(script.jobs.pause('mail')).rejects.toThrow(/another secret.*Nothing was changed/);
  });

  it("never reach the production leader from a staging instance, even though staging's copy of the database contains that leader's address", async () => {
    const production = await startWorker({}, await freePort());
    await production.jobs.schedule('mail', { id: 'acme', at: nextWeek });
    const slots = await engine.open('main').read(0, Infinity);
    const copy = memoryEngine();
    for (const [before, { slot, id, record }] of slots.slice(1).entries())
      await copy.open('main').append(slot, slots[before]?.id ?? '', id, record);
    const staging = await startApi({ engine: { ...copy, leaseMs: 200 }, limits: { deadlineMs: 300 } });

    await Promise.allSettled([staging.jobs.unschedule('mail', 'acme')]);

    expect(await copy.open('main.requests').read(1, Infinity)).toHaveLength(1);
    expect(staging.election.state().leaderUrl).toBeUndefined();
    expect(await production.jobs.unschedule('mail', 'acme')).toBe(true);
  });
});

describe('the results of job requests that no leader has answered', () => {
  async function startApis() {
    const worker = await startWorker({}, await freePort());
    const [{ jobs }, { jobs: other }] = [await startApi(), await startApi()];
    await jobs.schedule('mail', { id: 'known', at: nextWeek, data: 'manual' });
    await worker.stop();
    return { jobs, other };
  }

  it('include the stored requests of every instance, and a cancel affects only the run that it found', async () => {
    const { jobs, other } = await startApis();
    const [known, due] = [{ id: 'known' }, { id: 'due' }];
    await jobs.schedule('mail', { ...due, at: new Date(), data: 'today' });
    await jobs.run('mail', { ...known, key: 'first' });

    const cancelled = [await other.cancel('mail', due), await other.cancel('mail', due)];
    const inOrder = await Promise.all([
      other.cancel('mail', known),
      other.cancel('mail', known),
      other.run('mail', { ...known, key: 'second' }).then(({ replayed }) => replayed),
      other.run('mail', { ...known, key: 'second' }).then(({ replayed }) => replayed),
    ]);
    const next = await startWorker({}, await freePort());
    await until(() => sent.length > 0);

    expect([cancelled, inOrder]).toEqual([
      [true, false],
      [true, false, false, true],
    ]);
    expect(await next.jobs.history('mail', due)).toMatchObject([{ reason: 'cancelled' }]);
    expect(await next.jobs.history('mail', known)).toMatchObject([{ key: 'second' }, { reason: 'cancelled' }]);
    expect(sent).toEqual(['known manual']);
  });

  it('show whether a schedule exists by then', async () => {
    const { jobs, other } = await startApis();
    await jobs.schedule('mail', { id: 'stored', at: nextWeek });

    const future = await other.cancel('mail', { id: 'stored' });
    const removed = await Promise.all(['known', 'known', 'stored', 'never'].map((id) => other.unschedule('mail', id)));

    expect([future, removed]).toEqual([false, [true, false, true, false]]);
    await expect(other.cancel('mail', { id: 'never' })).rejects.toMatchObject({ name: 'UnknownJobError' });
  });

  it('are not false for a cancel that cannot read the stored requests', async () => {
    await startWorker({}, await freePort());
    const { jobs } = await startApi({ limits: { deadlineMs: 200 } });
    engine.open('main.requests').read = () => Promise.reject(new Error('timed out'));

    await expect(jobs.cancel('mail', { id: 'user-1' })).rejects.toMatchObject({ name: 'NoLeaderError' });
  });
});

describe('job requests with embedded Raft', () => {
  async function startGroup() {
    const ports = [await freePort(), await freePort(), await freePort()];
    const members = ports.map((port) => ({ id: `m${port}`, url: `http://127.0.0.1:${port}` }));
    const options = { engine: undefined as never, members, electionTimeoutMs: [3000, 4000] as const };
    const all = await Promise.all(
      ports.map((port) => start({ ...options, nodeId: `m${port}`, logStore: new MemoryLogStore() }, port)),
    );
    await until(() => all.some(({ election }) => election.isLeader()));
    const [follower, , leader] = all.sort((one, other) => +one.election.isLeader() - +other.election.isLeader());
    return { follower, leaderServer: (leader?.app as INestApplication<Server>).getHttpServer() };
  }

  it('are split, and keep their order, if a proxy rejects the body of their batch as too large', async () => {
    const { follower, leaderServer } = await startGroup();
    const [application] = leaderServer.listeners('request');
    let rejections = 0;
    leaderServer.removeAllListeners('request').on('request', (request: IncomingMessage, response: ServerResponse) => {
      const isTooLarge = request.url === '/leader/job-requests' && Number(request.headers['content-length']) > 500;
      if (!isTooLarge) return void application?.(request, response);
      rejections++;
      response.writeHead(413).end();
    });

    await Promise.all(numbers(16).map((data) => follower?.jobs.schedule('mail', { id: 'user-1', at: nextWeek, data })));

    expect(rejections).toBeGreaterThan(0);
    expect((await follower?.jobs.list())?.at(-1)).toMatchObject({ id: 'user-1', data: 15 });
  });

  it('take effect in order if a cancel follows calls that are not awaited', async () => {
    const { follower } = await startGroup();
    const target = { id: 'user-1' };
    await follower?.jobs.pause('mail', { hold: true });

    const [, cancelled] = await Promise.all([
      follower?.jobs.schedule('mail', { ...target, at: new Date() }),
      follower?.jobs.cancel('mail', target),
    ]);

    expect([cancelled, await follower?.jobs.history('mail', target)]).toMatchObject([true, [{ reason: 'cancelled' }]]);
  });

  it('are sent to the leader in batches over a persistent connection', async () => {
    const { follower, leaderServer } = await startGroup();
    const connections = new Set<unknown>();
    let calls = 0;
    leaderServer.prependListener('request', (request: IncomingMessage) => {
      if (request.url === '/leader/job-requests' && ++calls) connections.add(request.socket);
    });

    await Promise.all(numbers(128).map((n) => follower?.jobs.schedule('mail', { id: `user-${n}`, at: nextWeek })));

    expect(await follower?.jobs.list()).toHaveLength(129);
    expect([calls, connections.size].map((count) => count > 0 && count < 10)).toEqual([true, true]);
    await expect(follower?.jobs.run('mail')).rejects.toMatchObject({ name: 'JobRefusedError', reason: 'needsId' });
  });
});
