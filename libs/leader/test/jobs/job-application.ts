import { afterEach, beforeEach } from '@jest/globals';
import type { DynamicModule, NestApplicationOptions, Type } from '@nestjs/common';
import { ScheduleModule } from '@nestjs/schedule';
import { Test, type TestingModule } from '@nestjs/testing';
import type { GroupOptions } from '../../src/group/options/group-options.js';
import { SimulatedDisk } from '../log-store/simulated-disk.js';
import { InMemoryNetwork } from '../../src/testing/in-memory-network.js';
import { ManualClock } from '../../src/testing/manual-clock.js';
import { LeaderModule } from '../../src/nest/leader.module.js';
import type { JobDecorator, JobMethod } from '../../src/jobs/nest/job-method.js';
import type { JobSettings } from '../../src/jobs/nest/job-settings.js';
import { LeaderCron, type LeaderCronOptions } from '../../src/jobs/nest/leader-cron.decorator.js';
import { LeaderJobs } from '../../src/jobs/nest/leader-jobs.js';
import { simulatedStore } from '../log-store/simulated-store.js';
import type { JobRun } from '../../src/jobs/job-views.js';

export let clock: ManualClock;
export let app: TestingModule | undefined;
export let jobs: LeaderJobs;
export let calls: string[];
export let warnings: string[];
let disk: SimulatedDisk;

export const timeOf = (date: Date): string => date.toISOString().slice(11, 19);
export const sleep = (ms: number): Promise<void> => new Promise((resolve) => clock.setTimer(clock.now() + ms, resolve));
export const nothing = (): void => undefined;

beforeEach(() => {
  clock = new ManualClock();
  disk = new SimulatedDisk();
  calls = [];
  warnings = [];
});
afterEach(stop);

export function provider(decorator: JobDecorator, method: JobMethod = nothing): Type {
  class Reports {
    @decorator
    write(run: JobRun): unknown {
      calls.push(`${run.id === undefined ? '' : `${run.id} `}${timeOf(run.dueAt)} #${run.attempt}`);
      return method(run);
    }
  }
  return Reports;
}

export function everyTenSeconds(options: LeaderCronOptions = {}, method?: JobMethod): Type {
  return provider(LeaderCron('*/10 * * * * *', { name: 'report', utcOffset: 0, ...options }), method);
}

/** Advances the clock until `work` has settled. */
export async function finished<T>(work: Promise<T>): Promise<T> {
  let isOver = false;
  void Promise.allSettled([work]).then(() => (isOver = true));
  await clock.until(() => isOver, 'the call is over', 60_000);
  return work;
}

interface Setup {
  readonly names?: readonly string[];
  readonly modules?: readonly DynamicModule[];
  readonly settings?: JobSettings;
  readonly hasScheduleModule?: boolean;
  readonly onError?: (text: string) => void;
  readonly instrument?: NestApplicationOptions['instrument'];
  readonly group?: Pick<GroupOptions, 'pauseJobs'> & Partial<Pick<GroupOptions, 'auth'>>;
}

/** Starts a single-member group, on the same disk each time. Snapshots are frequent, so that a restart loads one. */
export async function start(
  providers: Type[],
  {
    names = ['main'],
    modules = [],
    settings = {},
    hasScheduleModule = true,
    onError = nothing,
    group,
    ...options
  }: Setup = {},
): Promise<void> {
  const groups = names.map((name) => ({
    name,
    nodeId: 'a',
    members: [{ id: 'a', url: 'http://a.invalid' }],
    auth: 'none' as const,
    clock,
    logStore: simulatedStore(disk, { dataDir: `/${name}`, groupName: name }),
    transport: new InMemoryNetwork(clock).transport('a'),
    limits: { snapshotEveryEntries: 2 },
    ...group,
  }));
  const logger = { log: nothing, warn: (text: string) => void warnings.push(text), error: onError };
  const imports = [
    ...(hasScheduleModule ? [ScheduleModule.forRoot()] : []),
    LeaderModule.forRoot({ groups, logger, metrics: false, jobs: settings }),
  ];
  const module = await Test.createTestingModule(
    { imports: [...imports, ...modules], providers },
    options as never,
  ).compile();
  jobs = module.get(LeaderJobs);
  app = await finished(module.init());
  await finished(jobs.list());
}

export async function stop(): Promise<void> {
  if (app !== undefined) await finished(app.close());
  app = undefined;
}

/** Returns the history of the job `report`, oldest first. */
export async function history(id?: string): Promise<string[]> {
  const rows = await finished(jobs.history('report', { id }));
  return rows.map((row) => `${timeOf(row.dueAt)} ${row.reason ?? `${row.outcome} #${row.attempt}`}`).reverse();
}
