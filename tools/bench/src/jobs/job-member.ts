import 'reflect-metadata';
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import { Module, type Type } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import {
  type GroupOptions,
  type HostedGroup,
  type JobRun,
  LeaderCron,
  LeaderGroups,
  LeaderJobs,
  LeaderModule,
  OnElected,
  raft,
  sharedSecret,
  SystemClock,
} from '@quorumkit/leader';
import type { MemberAnswers, MemberMessage, MemberSetup, Question } from './job-protocol.js';

const setup = JSON.parse(process.argv[2] ?? '') as MemberSetup;
const { nodeId, members, dataDir, server, jobCount } = setup;
const tell = (message: MemberMessage): unknown => process.send?.(message);
process.on('disconnect', () => process.exit());

class ShiftedClock extends SystemClock {
  aheadMs = setup.clockAheadMs;

  override epochMs(): number {
    return Date.now() + this.aheadMs;
  }
}

class EverySecond {
  @LeaderCron('* * * * * *', { name: 'job-0', retries: 1, retryDelayMs: 0, historyMax: 1000 })
  async run(_fence: unknown, _signal: unknown, { dueAt, attempt }: JobRun): Promise<void> {
    tell({ call: { dueAt: dueAt.getTime(), attempt, at: Date.now() } });
    await sleep(100);
  }
}

/** No two of a thousand have the same schedule. */
function everyMinute(offset: number): Type {
  const timeZone = Intl.supportedValuesOf('timeZone')[20 * Math.floor(offset / 60)] ?? 'UTC';
  class EveryMinute {
    @LeaderCron(`${offset % 60} * * * * *`, { name: `job-${offset}`, timeZone })
    run(): void {}
  }
  return EveryMinute;
}

class Service {
  readonly stalls = monitorEventLoopDelay();
  since = 0;

  @OnElected()
  begin(): void {
    this.since = performance.now();
    if (jobCount > 1) this.stalls.enable();
  }
}

async function engine(): Promise<GroupOptions['engine']> {
  if (server === undefined) return raft();
  if (server.startsWith('etcd')) return (await import('@quorumkit/leader/etcd')).etcd(server);
  return (await import('@quorumkit/leader/postgres')).postgres(server);
}

const clock = new ShiftedClock();
const options = {
  ...{ name: setup.group, nodeId, dataDir, clock, auth: sharedSecret('a-secret-for-measurements') },
  members: members.filter(({ id }) => server === undefined || id === nodeId),
  engine: await engine(),
  // So that members start from snapshots.
  limits: { snapshotEveryEntries: 100 },
};

@Module({
  imports: [LeaderModule.forRoot({ metrics: false, listen: {}, groups: [options] })],
  providers: [
    Service,
    ...(jobCount === 1 ? [EverySecond] : Array.from({ length: jobCount }, (_, n) => everyMinute(n))),
  ],
})
class MemberModule {}

const app = await NestFactory.createApplicationContext(MemberModule, { logger: ['fatal', 'error'] });
const group = app.get(LeaderGroups).find() as HostedGroup;
const jobs = app.get(LeaderJobs);

const answers: MemberAnswers = {
  status() {
    const { serving = false, term } = group.election.state();
    return { serving, term, isReady: group.obstacle() === undefined };
  },
  history: () => jobs.history('job-0'),
  setClock: (aheadMs) => void (clock.aheadMs = aheadMs),
  async settle() {
    const serves = (): boolean => answers.status().serving;
    await group.jobs.flush();
    while (serves() && group.jobs.list().some(({ current }) => current !== null)) await sleep(5);
    if (!serves()) return undefined;
    const { since, stalls } = app.get(Service);
    return { servedMs: performance.now() - since, stallMs: stalls.max / 1e6 };
  },
  weigh() {
    globalThis.gc?.();
    const heapBytes = process.memoryUsage().heapUsed;
    const began = performance.now();
    return { heapBytes, snapshotBytes: group.exportState().length, snapshotMs: performance.now() - began };
  },
};

process.on('message', ([name, argument]: Question) => {
  void Promise.resolve(answers[name](argument)).then((answer) => tell({ answer }));
});
tell({ answer: 'started' });
