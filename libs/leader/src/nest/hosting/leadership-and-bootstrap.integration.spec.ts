import { afterEach, describe, expect, it } from '@jest/globals';
import {
  type INestApplication,
  Injectable,
  Module,
  type OnApplicationBootstrap,
  type OnModuleDestroy,
} from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import type { Election } from '../../group/election/election.js';
import { OnDeposed, OnElected } from '../decorators/leadership-hooks.decorator.js';
import type { ProcessOptions } from '../leader-module-options.js';
import { LeaderModule } from '../leader.module.js';
import { MemoryLogStore } from '../../log-store/memory-log-store.js';
import { LeaderInterval } from '../../jobs/nest/leader-interval.decorator.js';
import { InMemoryNetwork } from '../../testing/in-memory-network.js';
import { ManualClock } from '../../testing/manual-clock.js';
import { electionToken } from '../tokens.js';
import { CommandCounter } from '../../../test/state-machines/counters.js';

let bootstrap: PromiseWithResolvers<void>;
const events: string[] = [];

/** Stands for a resource, such as a connection pool, that must not be destroyed before leadership has ended. */
@Injectable()
class Connections implements OnModuleDestroy {
  onModuleDestroy(): void {
    events.push('connections destroyed');
  }
}

/** Simulates startup work that an application must finish first, such as filling a cache. */
@Injectable()
class SlowService implements OnApplicationBootstrap, OnModuleDestroy {
  constructor(readonly connections: Connections) {}

  onModuleDestroy(): void {
    events.push('service destroyed');
  }

  async onApplicationBootstrap(): Promise<void> {
    events.push('bootstrap begins');
    await bootstrap.promise;
    events.push('bootstrap ends');
  }

  @OnElected()
  elected(): void {
    events.push('elected');
  }

  @OnDeposed()
  deposed(): void {
    events.push('deposed');
  }

  @LeaderInterval('counter', 1000)
  work(): void {
    events.push('interval');
  }
}

let app: INestApplication | undefined;

afterEach(async () => {
  await app?.close();
});

async function newApplication(clock: ManualClock, options: ProcessOptions = {}): Promise<INestApplication> {
  bootstrap = Promise.withResolvers();
  events.length = 0;

  @Module({
    imports: [
      LeaderModule.forRoot({
        ...options,
        metrics: false,
        logger: { log: () => undefined, warn: () => undefined, error: () => undefined },
        groups: [
          {
            name: 'counter',
            nodeId: 'a',
            members: [{ id: 'a', url: 'http://a.invalid', priority: 1 }],
            dataDir: 'memory',
            auth: 'none',
            clock,
            logStore: new MemoryLogStore({ name: 'a' }),
            transport: new InMemoryNetwork(clock).transport('a'),
          },
        ],
      }),
    ],
    providers: [CommandCounter, Connections, SlowService],
  })
  class SlowModule {}

  app = await NestFactory.create(SlowModule, new FastifyAdapter({ forceCloseConnections: true }), { logger: false });
  return app;
}

describe('leadership during application startup and shutdown', () => {
  it('no leadership hook runs before every onApplicationBootstrap has finished and the application listens', async () => {
    const clock = new ManualClock();
    const started = await newApplication(clock);
    const listening = started.listen(0, '127.0.0.1');
    while (!events.includes('bootstrap begins')) await clock.settle();

    // Time passes while the replica is already the leader but its application has not finished starting.
    await clock.advance(60_000);
    const election = started.get<Election>(electionToken('counter'));
    const meanwhile = [election.state().role, election.state().serving, ...events];
    bootstrap.resolve();
    await listening;
    await clock.advance(2500);

    expect(meanwhile).toEqual(['leader', false, 'bootstrap begins']);
    expect(events).toEqual(['bootstrap begins', 'bootstrap ends', 'elected', 'interval', 'interval']);
  });

  it('no leadership hook runs in an application that is initialised but never listens, even when it is closed', async () => {
    const clock = new ManualClock();
    const started = await newApplication(clock);
    bootstrap.resolve();
    await started.init();

    await clock.advance(60_000);
    const closed = started.close();
    await Promise.all([closed, clock.advance(60_000)]);
    app = undefined;

    expect(events).toEqual(['bootstrap begins', 'bootstrap ends', 'service destroyed', 'connections destroyed']);
  });

  it('leadership hooks run in an application that never calls listen() if it is configured to lead from bootstrap', async () => {
    const clock = new ManualClock();
    const started = await newApplication(clock, { serveFrom: 'bootstrap' });
    bootstrap.resolve();

    await started.init();
    await clock.advance(2500);

    expect(events).toContain('elected');
  });

  it('leadership ends before Nest destroys the providers that have leadership hooks, or their dependencies', async () => {
    const clock = new ManualClock();
    const started = await newApplication(clock);
    bootstrap.resolve();
    const listening = started.listen(0, '127.0.0.1');
    await clock.until(() => events.includes('elected'), 'leadership');
    await listening;

    await Promise.all([started.close(), clock.advance(60_000)]);
    app = undefined;

    expect(events.slice(events.indexOf('elected'))).toEqual([
      'elected',
      'deposed',
      'service destroyed',
      'connections destroyed',
    ]);
  });
});
