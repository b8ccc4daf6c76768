import { AsyncLocalStorage } from 'node:async_hooks';
import { describe, expect, it } from '@jest/globals';
import { Module, type Type } from '@nestjs/common';
import { LazyModuleLoader, NestFactory } from '@nestjs/core';
import { until } from '@toystore/harness';
import { afterTest, temporaryFolder } from '../../../test/after-test.js';
import { memoryEngine } from '../../../test/http/memory-engine.js';
import { freeUrl } from '../../../test/loopback.js';
import type { GroupSettings } from '../../group/options/group-settings.js';
import { FitToLead, LeaderJob, LeaderJobs, OnDeposed, OnElected, OnJobEnded } from '../../index.js';
import { ReplicatedStateMachine } from '../decorators/replicated-state-machine.decorator.js';
import { LeaderModule } from '../leader.module.js';
import type { HostedGroup } from './hosted-group.js';
import { LeaderGroups } from './leader-groups.js';

const engines: [string, () => Promise<Partial<GroupSettings>>][] = [
  ['embedded Raft', async () => ({ dataDir: await temporaryFolder('context-') })],
  ['a log server', () => Promise.resolve({ engine: memoryEngine(), auth: 'none' })],
];

describe.each(engines)('on %s, hooks and log lines see the context of the startup', (_, settingsOf) => {
  /** Each hook notes the user that it sees, and then enters a user of its own. */
  async function start({ isLazy = false } = {}) {
    const user = new AsyncLocalStorage<string>();
    const seen: [what: string, user: string | undefined][] = [];
    const note = (what: string): void => void seen.push([what, user.getStore()]);
    const see = (what: string): true => (note(what), user.enterWith('an earlier hook'), true);
    class Hooks {
      @OnElected() elected(_fence: unknown, signal: AbortSignal) {
        signal.addEventListener('abort', () => note('abort'));
        see('@OnElected');
      }
      @OnDeposed() deposed() {
        see('@OnDeposed');
      }
      @OnJobEnded() ended() {
        see('@OnJobEnded');
      }
      @FitToLead() isFit() {
        return see('@FitToLead');
      }
      @LeaderJob('mail') mail() {}
    }
    @ReplicatedStateMachine()
    class State {
      apply = (): void => note('apply');
      snapshot = (): null => null;
      restore(): void {}
    }
    const logger = { log: note, warn: note, error: note, debug: note };
    const members = [{ id: 'a', url: await freeUrl() }];
    const imports = [LeaderModule.forRoot({ ...(await settingsOf()), members, logger, metrics: false })];
    const providers: Type[] = isLazy ? [State] : [State, Hooks];
    const app = await user.run('system', () =>
      NestFactory.createApplicationContext({ module: class {}, imports, providers }, { logger: false }),
    );
    afterTest(() => app.close());
    const group = app.get(LeaderGroups).find() as HostedGroup;
    await until('leadership', () => group.election.state().serving);
    const count = (what: string): number => seen.filter(([each]) => each.includes(what)).length;
    const strangers = () => seen.filter(([, name]) => name !== 'system');
    return { app, group, user, Hooks, note, count, strangers };
  }

  it('after a request has made the leader resign', async () => {
    const { group, user, note, count, strangers } = await start();
    user.run('system', () => group.election.state$.subscribe(() => note('state')));

    await user.run('ada', () => group.election.resign());
    await until('the next term', () => count('@OnElected') >= 2 && group.election.state().serving);

    expect([count('abort'), count('@OnDeposed'), strangers()]).toEqual([1, 1, []]);
  });

  it('after requests have scheduled a job, caused a warning, proposed a command and checked the fitness', async () => {
    const { app, group, user, count, strangers } = await start();
    const checks = count('@FitToLead');

    await user.run('ada', async () => {
      await app.get(LeaderJobs).schedule('mail', { id: 'one', at: new Date() });
      await until('the end of the run', () => count('@OnJobEnded') > 0);
      app.get(LeaderGroups).warn('a warning');
      await group.log.propose(1);
      await group.fitness();
    });

    expect([count('apply'), count('@FitToLead') > checks, count('a warning') > 0, strangers()]).toEqual([
      1,
      true,
      true,
      [],
    ]);
  });

  it('if a request has loaded their module', async () => {
    const { app, user, Hooks, count, strangers } = await start({ isLazy: true });
    @Module({ providers: [Hooks] })
    class LazyModule {}

    await user.run('ada', () => app.get(LazyModuleLoader).load(() => LazyModule));
    await until('the hook', () => count('@OnElected') > 0);

    expect(strangers()).toEqual([]);
  });
});
