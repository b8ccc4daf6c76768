import 'reflect-metadata';

import { setTimeout as sleep } from 'node:timers/promises';
import { Injectable, Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import { LeaderJob, LeaderJobs, LeaderModule } from '@quorumkit/leader';
import { postgres } from '@quorumkit/leader/postgres';
import { freePort } from '@quorumkit/leader/testing';
import { concurrency, type Queue } from './queue.js';

/** Starts an instance of an application with one job. The first instance on a database becomes the leader. */
export async function openLeaderJobs(url: string, work: () => void): Promise<Queue> {
  @Injectable()
  class Worker {
    @LeaderJob('work', { concurrency })
    run(): void {
      work();
    }
  }

  @Module({
    imports: [LeaderModule.forRoot({ engine: postgres(url) })],
    providers: [Worker],
  })
  class AppModule {}

  const app = await NestFactory.create(AppModule, new FastifyAdapter(), { logger: ['error'] });
  await app.listen(await freePort(), '127.0.0.1');
  const jobs = app.get(LeaderJobs);
  // The job is listed once a leader has declared it.
  while ((await jobs.list({ schedules: false })).length === 0) await sleep(10);
  return {
    add: (id, at) => jobs.schedule('work', { id, at, data: { id } }),
    // A list waits until the leader has applied the calls.
    settle: () => jobs.list({ name: 'none' }),
    release: () => jobs.resume('work'),
    hold: () => jobs.pause('work'),
  };
}
