import { setTimeout as sleep } from 'node:timers/promises';
import { beforeEach, expect, it } from '@jest/globals';
import { type INestApplicationContext, Injectable, type Type } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { Registry } from 'prom-client';
import type { JobObserver } from '../job-observers.js';
import type { JobRun } from '../job-views.js';
import type { HostedGroup } from '../../nest/hosting/hosted-group.js';
import { LeaderModule } from '../../nest/leader.module.js';
import { LeaderCron } from '../nest/leader-cron.decorator.js';
import { LeaderJob } from '../nest/leader-job.decorator.js';
import { LeaderJobs } from '../nest/leader-jobs.js';
import { JobMetrics } from './job-metrics.js';
import { freeUrl } from '../../../test/loopback.js';
import { afterTest, temporaryFolder } from '../../../test/after-test.js';

@Injectable()
class Reports {
  failures = 0;

  @LeaderCron('0 3 29 2 *', { name: 'report', retries: 1, retryDelayMs: 1 })
  write({ attempt }: JobRun): void {
    if (attempt <= this.failures) throw new Error('no paper');
  }
}

let dataDir: string;
let app: INestApplicationContext;
let metrics: Registry;

async function start(providers: Type[]): Promise<void> {
  metrics = new Registry();
  const members = [{ id: 'a', url: await freeUrl() }];
  const imports = [LeaderModule.forRoot({ members, dataDir, metrics, auth: 'none' })];
  app = await NestFactory.createApplicationContext(
    { module: class AppModule {}, imports, providers },
    { logger: false },
  );
  while ((await app.get(LeaderJobs).list()).length === 0) await sleep(2);
}

async function run({ failures }: { readonly failures: number }): Promise<void> {
  app.get(Reports).failures = failures;
  const { key } = await app.get(LeaderJobs).run('report');
  while ((await app.get(LeaderJobs).list())[0]?.last?.key !== key) await sleep(2);
}

/** Returns the metrics of the job `report`, keyed by their `outcome` label, or by name if they have none. */
async function scraped(): Promise<Record<string, number>> {
  const lines = (await metrics.metrics()).matchAll(
    /^leader_job_(\w+)\{group="main",node="a",name="report"(?:,outcome="(\w+)")?\} (.+)$/gm,
  );
  return Object.fromEntries([...lines].map(([, name = '', outcome = name, value]) => [outcome, Number(value)]));
}

beforeEach(async () => {
  dataDir = await temporaryFolder('job-metrics-');
  afterTest(() => app.close());
  await start([Reports]);
});

it('job metrics initialize every time series of a job to 0', async () => {
  expect(await scraped()).toEqual({
    done: 0,
    failed: 0,
    interrupted: 0,
    missed: 0,
    failing: 0,
    paused: 0,
    requests_rejected_total: 0,
    last_success_timestamp_seconds: 0,
  });
});

it('job metrics record the outcome and lateness once per run, and the duration once per attempt', async () => {
  await run({ failures: 2 });
  await run({ failures: 1 });

  expect(await scraped()).toMatchObject({
    done: 1,
    failed: 1,
    failing: 0,
    lateness_seconds_count: 2,
    duration_seconds_count: 4,
  });
});

it('job metrics restore the last success time and the failing and paused gauges after a restart, but reset the counters', async () => {
  await run({ failures: 0 });
  await run({ failures: 2 });
  await app.get(LeaderJobs).pause('report');
  const succeededAt = (await app.get(LeaderJobs).list())[0]?.lastSuccessAt as Date;

  await app.close();
  await start([Reports]);

  expect(await scraped()).toMatchObject({
    done: 0,
    failed: 0,
    failing: 1,
    paused: 1,
    last_success_timestamp_seconds: succeededAt.getTime() / 1000,
  });
});

it('job metrics count a stored job that no longer has a handler as "unassigned" instead of failing, until LeaderJobs.remove() deletes the job', async () => {
  await run({ failures: 2 });

  await app.close();
  await start([]);
  while ((await scraped())['unassigned'] !== 1) await sleep(2);

  expect(await scraped()).toEqual({ unassigned: 1 });
  await app.get(LeaderJobs).remove('report');
  expect(await scraped()).toEqual({});
});

it('job metrics report a @LeaderJob handler as failing while any of its schedules fails, even if another succeeded later', async () => {
  class Tenants {
    @LeaderJob('report')
    write({ id }: JobRun): void {
      if (id === 'broken') throw new Error('no paper');
    }
  }
  await app.close();
  await start([Tenants]);
  const jobs = app.get(LeaderJobs);
  for (const id of ['broken', 'fine']) {
    await jobs.schedule('report', { id, at: new Date() });
    while ((await jobs.list({ search: id }))[0]?.last == null) await sleep(2);
  }

  expect(await scraped()).toMatchObject({
    failing: 1,
    schedules_failing: 1,
    schedules_running: 0,
    schedules_waiting: 0,
    longest_wait_seconds: 0,
  });
  await jobs.unschedule('report', 'broken');
  expect(await scraped()).toMatchObject({ failing: 0, schedules_failing: 0 });
});

it('job metrics count rejected job requests, even for a job that this process does not declare', async () => {
  metrics = new Registry();
  const observe = (observer: JobObserver): void => observer.rejected?.('report');
  const jobs = { observe, lists: { summaries: () => [] }, unassigned: [] };

  JobMetrics.of(metrics).watch({ config: { name: 'main', nodeId: 'a' }, jobs } as unknown as HostedGroup);

  expect(await scraped()).toEqual({ requests_rejected_total: 1 });
});
