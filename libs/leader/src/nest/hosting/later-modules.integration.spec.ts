import { afterEach, describe, expect, it } from '@jest/globals';
import { type INestApplicationContext, Injectable, Module, type OnModuleInit, type Type } from '@nestjs/common';
import { LazyModuleLoader, NestFactory } from '@nestjs/core';
import { polling } from '@toystore/harness';
import type { Election, Fence } from '../../group/election/election.js';
import { FitToLead } from '../decorators/fit-to-lead.decorator.js';
import { OnDeposed, OnElected } from '../decorators/leadership-hooks.decorator.js';
import { LeaderModule } from '../leader.module.js';
import { MemoryLogStore } from '../../log-store/memory-log-store.js';
import { ReplicatedStateMachine } from '../decorators/replicated-state-machine.decorator.js';
import { LeaderCron } from '../../jobs/nest/leader-cron.decorator.js';
import { LeaderInterval } from '../../jobs/nest/leader-interval.decorator.js';
import { electionToken } from '../tokens.js';

let happened: string[];
let errors: string[];
let app: INestApplicationContext | undefined;

afterEach(() => app?.close());

/**
 * A dependency of `Reports`. Its use proves that the methods of `Reports` are called on the real provider, and not on
 * Nest's placeholder instance, which has no dependencies.
 */
@Injectable()
class Readers {
  note(event: string): void {
    happened.push(event);
  }
}

@Injectable()
class Reports {
  constructor(private readonly readers: Readers) {}

  @OnElected()
  elected({ term }: Fence): void {
    this.readers.note(`elected in ${term}`);
  }

  @LeaderInterval(1)
  tick(): void {
    this.readers.note('interval');
  }

  @LeaderCron('* * * * * *')
  second(): void {
    this.readers.note('cron');
  }

  @OnDeposed()
  deposed(): void {
    this.readers.note('deposed');
  }

  @FitToLead()
  isFit(): boolean {
    this.readers.note('asked');
    return true;
  }
}

@Module({ providers: [Readers, Reports] })
class ReportsModule {}

async function start(providers: Type[] = []): Promise<LazyModuleLoader> {
  happened = [];
  errors = [];
  @Module({
    imports: [
      LeaderModule.forRoot({
        metrics: false,
        logger: { log: () => undefined, warn: () => undefined, error: (text: string) => errors.push(text) },
        members: 'a=http://127.0.0.1:1',
        dataDir: 'memory',
        auth: 'none',
        logStore: new MemoryLogStore({ name: 'main' }),
      }),
    ],
    providers,
  })
  class AppModule {}
  app = await NestFactory.createApplicationContext(AppModule, { logger: false, abortOnError: false });
  return app.get(LazyModuleLoader);
}

const until = polling({ everyMs: 1, details: () => happened });

const election = (): Election => (app as INestApplicationContext).get(electionToken());

describe('a module that is lazy-loaded while this process serves as leader', () => {
  it('runs its hooks and jobs once, however often it is loaded, and stops them when leadership ends', async () => {
    const loader = await start();
    await until('leadership', () => election().state().serving === true);

    await Promise.all([loader.load(() => ReportsModule), loader.load(() => ReportsModule)]);
    await loader.load(() => ReportsModule);
    await until('everything', () => ['interval', 'cron', 'asked'].every((event) => happened.includes(event)));
    await election().resign();
    await until('the next term', () => happened.includes('elected in 2'));

    expect(happened[0]).toBe('elected in 1');
    expect(happened.filter((event) => /elected|deposed/.test(event))).toEqual([
      'elected in 1',
      'deposed',
      'elected in 2',
    ]);
  });

  it('ends leadership if its @OnElected method fails', async () => {
    @Injectable()
    class Failing {
      @OnElected()
      elected({ term }: Fence): void {
        happened.push(`elected in ${term}`);
        if (term === 1) throw new Error('no connection');
      }
    }
    @Module({ providers: [Failing] })
    class FailingModule {}
    const loader = await start();
    await until('leadership', () => election().state().serving === true);

    await loader.load(() => FailingModule);

    await until('the next term', () => happened.includes('elected in 2'));
    expect(errors).toEqual([expect.stringContaining('failed: no connection')]);
  });

  it('logs an error if it names an unknown group or declares a state machine, which must exist at startup', async () => {
    @ReplicatedStateMachine()
    class TooLate {
      apply(): void {}
      snapshot(): null {
        return null;
      }
      restore(): void {}
    }
    @Injectable()
    class Misspelt {
      @LeaderInterval('mian', 1)
      tick(): void {
        happened.push('interval');
      }
    }
    @Module({ providers: [TooLate, Misspelt] })
    class WrongModule {}
    const loader = await start();

    await loader.load(() => WrongModule);

    expect(errors).toEqual([expect.stringContaining('@LeaderInterval on Misspelt.tick specifies group mian')]);
    expect(errors[0]).toContain('@ReplicatedStateMachine on TooLate was loaded too late');
  });
});

it('a module that is lazy-loaded during application startup has its jobs run once, not twice', async () => {
  @Injectable()
  class Loading implements OnModuleInit {
    constructor(private readonly modules: LazyModuleLoader) {}

    onModuleInit(): void {
      // Not awaited, so that the module may still be loading when the leader module scans providers for jobs.
      void this.modules.load(() => ReportsModule);
    }
  }

  await start([Loading]);

  await until('its interval', () => happened.includes('interval'));
  expect(happened.filter((event) => event.startsWith('elected'))).toEqual(['elected in 1']);
});
