import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { type INestApplication, Injectable } from '@nestjs/common';
import { ScheduleModule, SchedulerRegistry } from '@nestjs/schedule';
import { HealthCheck, HealthCheckService, TerminusModule } from '@nestjs/terminus';
import { Test } from '@nestjs/testing';
import { until } from '@toystore/harness';
import { freePort } from './testing/free-port.js';
// example: counter
import { Body, Controller, Get, Module, Post } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import {
  type CommittedEntry,
  ForwardToLeader,
  InjectReplicatedLog,
  LeaderModule,
  ReplicatedLog,
  ReplicatedStateMachine,
} from './index.js';

@ReplicatedStateMachine()
class Counter {
  total = 0;
  apply({ command }: CommittedEntry<{ add: number }>) {
    return (this.total += command.add);
  }
  snapshot() {
    return this.total;
  }
  restore(total: number) {
    this.total = total;
  }
}

@Controller('counter')
@ForwardToLeader() // followers forward these requests to the leader
class CounterController {
  constructor(
    @InjectReplicatedLog() private readonly log: ReplicatedLog<{ add: number }, number>,
    private readonly counter: Counter,
  ) {}
  @Get() async read() {
    return { total: await this.log.read(() => this.counter.total, { consistency: 'linearizable' }) };
  }
  @Post() add(@Body() { add, key }: { add: number; key?: string }) {
    return this.log.propose({ add }, key ? { key } : {});
  }
}

@Module({ imports: [LeaderModule.forRoot()], controllers: [CounterController], providers: [Counter] })
class AppModule {}

// end
import { runProgram } from '../test/hosting/example-program.js';
import { temporaryFolder } from '../test/after-test.js';
import {
  type JobRun,
  type Election,
  Fence,
  LeaderCron,
  LeaderDirectory,
  LeaderHealthIndicator,
  LeaderInterval,
  OnElected,
  electionToken,
  replicatedLogToken,
  sharedSecret,
} from './index.js';
import { InMemoryCluster, LeaderTestingModule, ManualClock } from './testing/index.js';

async function program(): Promise<void> {
  // example: counter
  const app = await NestFactory.create(AppModule);
  app.enableShutdownHooks();
  await app.listen(process.env.PORT ?? 3000, '127.0.0.1');
  // end
}

@Injectable()
class Readers {
  readonly events: string[] = [];

  async all(): Promise<readonly string[]> {
    return ['ada', 'bob'];
  }

  async mail(reader: string, { group }: Fence): Promise<void> {
    this.events.push(`${reader} by ${group}`);
  }

  mailAgain(): void {
    this.events.push('again');
  }

  follow(signal: AbortSignal): void {
    this.events.push(`serving: ${!signal.aborted}`);
  }
}

// example: long-run
@Injectable()
class Mailing {
  constructor(private readonly readers: Readers) {}

  @LeaderCron('0 8 * * 1-5', { name: 'digest', timeZone: 'Europe/Berlin', graceMs: 120_000 })
  async digest({ signal, fence }: JobRun) {
    for (const reader of await this.readers.all()) {
      signal.throwIfAborted(); // throws two minutes after leadership has ended
      await this.readers.mail(reader, fence);
    }
  }

  @LeaderInterval(60_000)
  retry() {
    return this.readers.mailAgain();
  }
}
// end

// example: hooks
@Injectable()
class Feed {
  constructor(private readonly readers: Readers) {}

  @OnElected()
  connect(fence: Fence, signal: AbortSignal) {
    this.readers.follow(signal); // not awaited, because the leader serves only after this method returns
  }
}
// end

// example: health
@Controller('health')
class HealthController {
  constructor(
    private readonly health: HealthCheckService,
    private readonly leader: LeaderHealthIndicator,
  ) {}
  @Get('live') @HealthCheck() live() {
    return this.health.check([() => this.leader.livenessCheck()]);
  }
  @Get('ready') @HealthCheck() ready() {
    return this.health.check([() => this.leader.readinessCheck()]);
  }
}
// end

async function leads(app: { get(token: symbol): unknown }): Promise<void> {
  const election = app.get(electionToken()) as Election;
  await until('leadership', () => election.state().serving);
}

describe('the counter example in the manual', () => {
  const secret = '0123456789abcdef';
  let folder: string;
  let url: string;
  let app: INestApplication;

  beforeAll(async () => {
    folder = await temporaryFolder('leader-manual-');
    const port = await freePort();
    url = `http://127.0.0.1:${port}`;
    const environment = {
      PORT: String(port),
      LEADER_MEMBERS: `a=${url}`,
      LEADER_DATA_DIR: folder,
      LEADER_SECRET: secret,
    };
    Object.assign(process.env, environment);
    app = await runProgram(program);
    await leads(app);
  });

  afterAll(async () => {
    await app.close();
  });

  it('increments its total when it receives the documented request', async () => {
    const post = { method: 'POST', headers: { 'content-type': 'application/json' }, body: '{"add":1}' };

    await fetch(`${url}/counter`, post);
    await fetch(`${url}/counter`, post);

    expect(await (await fetch(`${url}/counter`)).json()).toEqual({ total: 2 });
  });

  it('can be called through the leader-discovery client LeaderDirectory, and applies a repeated idempotency key only once', async () => {
    const members = [{ id: 'a', url, priority: 1 }];
    const add = async (): Promise<unknown> => {
      // example: directory
      const directory = new LeaderDirectory({ group: 'main', members, auth: sharedSecret(secret) });
      directory.start();
      const result = await directory.call(
        (leader, { signal }) =>
          fetch(`${leader.url}/counter`, {
            method: 'POST',
            headers: { 'content-type': 'application/json' },
            body: JSON.stringify({ add: 1, key: 'order-4711' }), // every attempt sends the same key
            signal,
          }).then((response) => (response.ok ? response.json() : Promise.reject(new Error(`got ${response.status}`)))),
        { retryIndeterminate: true },
      );
      // end
      await directory.close();
      return result;
    };

    expect([await add(), await add()]).toMatchObject([{ replayed: false }, { replayed: true }]);
  });

  it("applies a seed script's increment only once when the script runs twice with the same idempotency key", async () => {
    const before = app.get(Counter).total;
    const seed = async (): Promise<void> => {
      // example: script
      const context = await NestFactory.createApplicationContext(AppModule);
      const log = context.get<ReplicatedLog>(replicatedLogToken());
      await log.propose({ add: 100 }, { key: 'seed-1' });
      await context.close();
      // end
    };

    await seed();
    await seed();

    expect(app.get(Counter).total).toBe(before + 100);
  });

  it('keeps its total after a failover in an in-memory cluster', async () => {
    // example: failover
    const clock = new ManualClock();
    const cluster = new InMemoryCluster({ clock, stateMachine: () => new Counter() });
    await cluster.start();
    await clock.until(() => cluster.leader !== undefined, 'a leader');

    const first = cluster.leader!;
    await Promise.all([first.log.propose({ add: 5 }), clock.advance(100)]);
    await cluster.crash(first.id);
    await clock.until(() => cluster.leader !== undefined, 'the next leader');

    expect(cluster.leader?.stateMachine.total).toBe(5);
    await cluster.stop();
    // end
  });
});

it('the job, hook and health examples in the manual work in a testing module', async () => {
  const providers = [Counter];
  {
    const module = await Test.createTestingModule({
      imports: [LeaderTestingModule.forGroups({ groups: ['main'] })], // replaces LeaderModule
      providers: [Counter],
    }).compile();
    await module.init();
    await leads(module);
    await module.close();
  }
  {
    // example: testing-application
    const builder = Test.createTestingModule({ imports: [AppModule] });
    const module = await LeaderTestingModule.replaceIn(builder).compile();
    // end
    await module.init();
    await leads(module);
    await module.close();
  }
  const module = await Test.createTestingModule({
    imports: [ScheduleModule.forRoot(), TerminusModule, LeaderTestingModule.forGroups({ groups: ['main'] })],
    controllers: [HealthController],
    providers: [...providers, Mailing, Feed, Readers],
  }).compile();
  await module.init();
  await leads(module);

  await module.get(SchedulerRegistry).getCronJob('digest').fireOnTick();
  const health = module.get(HealthController);

  expect(module.get(Readers).events).toEqual(['serving: true', 'ada by main', 'bob by main']);
  expect(await Promise.all([health.live(), health.ready()])).toMatchObject([{ status: 'ok' }, { status: 'ok' }]);
  await module.close();
});
