import 'reflect-metadata';
import { monitorEventLoopDelay } from 'node:perf_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import { Module, type Type } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { CoherentCache, CoherentCacheModule } from '@quorumkit/cache';
import { acrossInstances } from '@quorumkit/cache/leader';
import {
  type GroupOptions,
  type HostedGroup,
  type JobRun,
  type JobStatus,
  LeaderCron,
  LeaderGroups,
  LeaderJobs,
  LeaderModule,
  OnElected,
  raft,
  sharedSecret,
} from '@quorumkit/leader';
import { SystemClock } from '@quorumkit/leader/internal';
import type { MemberRequests, MemberMessage, MemberSetup, Question } from './job-protocol.js';
import { Digests, HeavyJobs, logCallsTo } from './job-workloads.js';

const setup = JSON.parse(process.argv[2] ?? '') as MemberSetup;
const { nodeId, members, dataDir, server, jobCount, workload, leaseMs, callLog } = setup;
const notifyParent = (message: MemberMessage): unknown => process.send?.(message);
process.on('disconnect', () => process.exit());

class ShiftedClock extends SystemClock {
  aheadMs = setup.clockAheadMs;

  override epochMs(): number {
    return Date.now() + this.aheadMs;
  }
}

class EverySecond {
  @LeaderCron('* * * * * *', { name: 'job-0', retries: 1, retryDelayMs: 0, historyMax: 1000 })
  async run({ dueAt, attempt }: JobRun): Promise<void> {
    notifyParent({ call: { dueAt: dueAt.getTime(), attempt, at: Date.now() } });
    await sleep(100);
  }
}

/** Creates a job that is due once a minute. Each `offset` below 1000 gives a distinct second and time zone pair. */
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
  const times = leaseMs === undefined ? {} : { leaseMs };
  if (server.startsWith('etcd')) return (await import('@quorumkit/leader/etcd')).etcd(server, times);
  return (await import('@quorumkit/leader/postgres')).postgres(server, times);
}

function providers(): Type[] {
  if (workload === 'deployments') return [Digests, HeavyJobs];
  if (workload !== undefined) return workload === 'schedules' ? [Digests] : [];
  return jobCount === 1 ? [EverySecond] : Array.from({ length: jobCount }, (_, offset) => everyMinute(offset));
}

logCallsTo(callLog);
const clock = new ShiftedClock();
const options = {
  name: setup.group,
  nodeId,
  dataDir,
  clock,
  auth: sharedSecret('a-secret-for-measurements'),
  members: members.filter(({ id }) => server === undefined || id === nodeId),
  engine: await engine(),
  // Take snapshots often, so that restarted members recover from a snapshot.
  limits: workload === undefined ? { snapshotEveryEntries: 100 } : {},
};

const cache = CoherentCacheModule.forRoot({ instances: acrossInstances({ waitMs: 60_000 }), metrics: false });

@Module({
  imports: [
    LeaderModule.forRoot({ listen: {}, groups: [options], jobs: { schedulesMax: 100_000 }, metrics: false }),
    ...(workload === 'cache' ? [cache] : []),
  ],
  // The `schedules` workload omits `Service`, because its `@OnElected` hook would disable the longer default lease that
  // a group gets on PostgreSQL if it only runs jobs.
  providers: [...(workload === 'schedules' ? [] : [Service]), ...providers()],
})
class MemberModule {}

const app = await NestFactory.createApplicationContext(MemberModule, { logger: ['fatal', 'error'] });
const group = app.get(LeaderGroups).find() as HostedGroup;
const jobs = app.get(LeaderJobs);

app.enableShutdownHooks();
const names = ['digest', 'long', 'blocking'];

async function timed(work: () => Promise<unknown>): Promise<number> {
  const began = performance.now();
  await work();
  return performance.now() - began;
}

/** Adds schedules in batches, so that the event loop is not blocked. A batch that an election interrupts is retried. */
function addSchedules(prefix: string, count: number, cronOf: (offset: number) => string): Promise<number> {
  const add = (offset: number): Promise<void> => {
    const schedule = {
      id: `${prefix}-${offset}`,
      cron: cronOf(offset),
      timeZone: 'Asia/Tokyo',
      data: { userId: offset },
    };
    return jobs.schedule('digest', schedule).catch(() => jobs.schedule('digest', schedule));
  };
  return timed(async () => {
    for (let first = 0; first < count; first += 500)
      await Promise.all(Array.from({ length: Math.min(500, count - first) }, (_, offset) => add(first + offset)));
  });
}

const handlers: MemberRequests = {
  status() {
    const { serving = false, term } = group.election.state();
    return { serving, term, isReady: group.obstacle() === undefined };
  },
  history: () => jobs.history('job-0'),
  async histories() {
    const all = await Promise.all(names.map((name) => jobs.history(name)));
    return all.flatMap((rows, offset) => rows.map((row) => ({ ...row, job: row.id ?? (names[offset] as string) })));
  },
  addMinutely: (count) => addSchedules('minutely', count, (offset) => `${offset % 60} * * * * *`),
  addEverySecond: (count) => addSchedules('often', count, () => '* * * * * *'),
  addYearly: (count) => addSchedules('yearly', count, (offset) => `${offset % 60} ${offset % 24} 29 2 *`),
  pauseAll: async () => void (await Promise.all(names.map((name) => jobs.pause(name)))),
  usage() {
    const { user, system } = process.cpuUsage();
    return { cpuMs: (user + system) / 1000, runs: app.get(Digests).runs };
  },
  listMs: () => timed(() => jobs.list()),
  mutateMs: () => timed(() => app.get(CoherentCache).mutate('toys/tux', () => undefined)),
  setClock: (aheadMs) => void (clock.aheadMs = aheadMs),
  async settle() {
    const serves = (): boolean => handlers.status().serving;
    const now = clock.epochMs();
    const isPending = ({ current, nextDueAt }: JobStatus): boolean =>
      current !== null || nextDueAt === null || nextDueAt.getTime() <= now;
    await group.jobs.flush();
    // On a database server, a job can still be due after `flush`, because the leader first reads the stored requests.
    while (serves() && group.jobs.list().some(isPending)) await sleep(5);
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
  void Promise.resolve(handlers[name](argument)).then((result) => notifyParent({ result }));
});
notifyParent({ result: 'started' });
