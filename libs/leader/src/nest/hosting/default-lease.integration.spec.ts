import { expect, it } from '@jest/globals';
import { Controller, Get, type Type } from '@nestjs/common';
import { Test } from '@nestjs/testing';
import { postgres } from '../../engines/postgres/index.js';
import type { SharedLogEngine } from '../../log-store/shared-log.js';
import { LeaderOnly } from '../decorators/leader-only.guard.js';
import { OnElected } from '../decorators/leadership-hooks.decorator.js';
import { ReplicatedStateMachine } from '../decorators/replicated-state-machine.decorator.js';
import { ForwardToLeader } from '../http/forward-to-leader.decorator.js';
import { memoryEngine } from '../../../test/http/memory-engine.js';
import { LeaderModule } from '../leader.module.js';
import { LeaderCron } from '../../jobs/nest/leader-cron.decorator.js';
import type { HostedGroup } from './hosted-group.js';
import { LeaderGroups } from './leader-groups.js';

class Job {
  @LeaderCron('0 0 1 1 *') run(): void {}
}

class Hook {
  @OnElected() begin(): void {}
}

@ReplicatedStateMachine()
class Machine {
  apply(): void {}
  restore(): void {}
  snapshot(): null {
    return null;
  }
}

@LeaderOnly()
@Controller('guarded')
class Guarded {
  @Get() get(): void {}
}

@Controller('forwarded')
class Forwarded {
  @ForwardToLeader() @Get() get(): void {}
}

interface Setup {
  readonly providers?: Type[];
  readonly controllers?: Type[];
  readonly lead?: boolean;
  readonly leaseMs?: number;
  readonly hasStreams?: boolean;
}

/** Returns an engine with the same lease durations as the given one, but with its log in memory. */
function inMemory({ forJobs, ...engine }: SharedLogEngine): SharedLogEngine {
  return { ...engine, open: memoryEngine().open, ...(forJobs && { forJobs: inMemory(forJobs) }) };
}

it.each<[string, number, Setup]>([
  ['only jobs', 20_000, { providers: [Job] }],
  ['no jobs and lead: false', 20_000, { lead: false }],
  ['only an election', 1000, {}],
  ['jobs and a leaseMs', 2000, { providers: [Job], leaseMs: 2000 }],
  ['jobs and a hook', 1000, { providers: [Job, Hook] }],
  ['jobs and a state machine', 1000, { providers: [Job, Machine] }],
  ['jobs and @LeaderOnly', 1000, { providers: [Job], controllers: [Guarded] }],
  ['jobs and @ForwardToLeader', 1000, { providers: [Job], controllers: [Forwarded] }],
  ['jobs and the streams of another package', 1000, { providers: [Job], hasStreams: true }],
])(
  'the leader lease on PostgreSQL defaults to 20 s if the application needs a leader for nothing but jobs, otherwise to 1 s: with %s, it is %d ms',
  async (_what, expected, setup) => {
    const { providers = [], controllers = [], lead = true, leaseMs, hasStreams = false } = setup;
    const engine = inMemory(postgres('postgres://user@127.0.0.1:1/unused', leaseMs === undefined ? {} : { leaseMs }));
    const imports = [LeaderModule.forRoot({ engine, lead, auth: 'none', metrics: false })];
    const app = (await Test.createTestingModule({ imports, providers, controllers }).compile()).createNestApplication();
    const groups = app.get(LeaderGroups);
    const group = groups.find() as HostedGroup;
    if (hasStreams) groups.memberStreams.add(group, '/other', { secret: 'none' } as never);

    await app.init();
    await app.close();

    expect(group.config.sharedLog?.leaseMs).toBe(expected);
  },
);
