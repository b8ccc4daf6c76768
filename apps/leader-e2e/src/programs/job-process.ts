import 'reflect-metadata';
import { once } from 'node:events';
import { Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import {
  type Election,
  electionToken,
  type JobRun,
  LeaderCron,
  LeaderGroups,
  LeaderInterval,
  LeaderJob,
  LeaderJobs,
  LeaderModule,
  OnElected,
  ReplicatedStateMachine,
} from '@quorumkit/leader';
import { engineAt } from '@quorumkit/leader/internal/testing';
import type { ProcessSetup } from './job-fleet.js';

const {
  server,
  members,
  lead = true,
  leaseMs,
  has = ['work'],
  isWorker,
  startsSlowly,
} = JSON.parse(process.argv[2] ?? '') as ProcessSetup;
const report = (event: string): unknown => process.send?.({ event });
const gate = new EventTarget();
const onRequest = { disabled: true, retries: 3, retryDelayMs: 0 };

class Work {
  /** Runs until the test calls the process's `open` method, or the job's signal is aborted. */
  @LeaderCron('0 0 1 1 *', { name: 'long', ...onRequest, graceMs: 120_000 })
  async long({ signal, attempt }: JobRun): Promise<void> {
    report(`long #${attempt}`);
    await once(gate, 'open', { signal });
  }

  @LeaderCron('0 0 1 1 *', { name: 'heavy', ...onRequest })
  heavy({ attempt }: JobRun): void {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2500);
    report(`heavy #${attempt}`);
  }

  @LeaderJob('digest')
  digest({ id, data }: JobRun<string>): void {
    report(`digest ${id} ${data}`);
  }
}

class Polling {
  @LeaderInterval(200)
  poll(): void {
    report('poll');
  }
}

class Hook {
  @OnElected()
  elected(): void {
    report('elected');
  }
}

/** Makes the members call and measure each other. */
@ReplicatedStateMachine()
class State {
  apply(): void {}
  snapshot(): null {
    return null;
  }
  restore(): void {}
}

class WarmUp {
  async onApplicationBootstrap(): Promise<void> {
    report('starting');
    if (startsSlowly === true) await once(gate, 'open');
  }
}

const logger = { log: () => undefined, warn: report, error: report };
const times = leaseMs === undefined ? {} : { leaseMs };
const group = { lead, ...(members && { members }), ...(server !== undefined && { engine: engineAt(server, times) }) };

@Module({
  imports: [LeaderModule.forRoot({ ...group, logger, metrics: false })],
  providers: [WarmUp, ...has.map((name) => ({ work: Work, polling: Polling, hook: Hook, state: State })[name])],
})
class AppModule {}

type Methods = Readonly<Record<string, (...args: unknown[]) => unknown>>;
let methods: Methods = { open: () => gate.dispatchEvent(new Event('open')) };
process.on('disconnect', () => process.exit());
process.on('message', ({ id, name, args }: { id: number; name: string; args: unknown[] }) => {
  new Promise((resolve) => resolve(methods[name]?.(...args))).then(
    (result) => process.send?.({ id, result }),
    (error: Error) => process.send?.({ id, error: error.message }),
  );
});

const options = { logger: false as const, abortOnError: false };
const http = isWorker === true ? undefined : await NestFactory.create(AppModule, options);
const app = http ?? (await NestFactory.createApplicationContext(AppModule, options));
const [election, jobs] = [app.get<Election>(electionToken()), app.get(LeaderJobs)];
methods = {
  ...methods,
  state: () => election.state(),
  unassigned: () => app.get(LeaderGroups).find()?.jobs.unassigned,
  jobs: (name, ...args) => (jobs as unknown as Methods)[name as string]?.(...args),
};
app.enableShutdownHooks();
await http?.listen(process.env['PORT'] ?? '', '127.0.0.1');
report('ready');
