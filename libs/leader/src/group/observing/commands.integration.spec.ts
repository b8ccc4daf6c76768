import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from '@jest/globals';
import {
  type DynamicModule,
  type INestApplicationContext,
  Injectable,
  type LoggerService,
  Module,
} from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { FastifyAdapter } from '@nestjs/platform-fastify';
import { hasEtcd, hasPostgres, startEtcd, startPostgres, type TestServer, until } from '@toystore/harness';
import type { Election } from '../election/election.js';
import { OnElected } from '../../nest/decorators/leadership-hooks.decorator.js';
import { engineAt } from '../../engines/testing/engine-at.js';
import { ApplyError, MemberInUseError, NoLeaderError, NotLeaderError } from '../../primitives/errors/leader-errors.js';
import type { MemberOptions } from '../../primitives/member.js';
import type { GroupSettings } from '../options/group-settings.js';
import { raft } from '../options/raft-engine.js';
import { LeaderGroups } from '../../nest/hosting/leader-groups.js';
import { LeaderModule } from '../../nest/leader.module.js';
import type { ReplicatedLog } from '../replicated-log/replicated-log.js';
import { ReplicatedStateMachine } from '../../nest/decorators/replicated-state-machine.decorator.js';
import type { CommittedEntry } from '../replicated-log/state-machine.js';
import { LeaderInterval } from '../../jobs/nest/leader-interval.decorator.js';
import { electionToken, replicatedLogToken } from '../../nest/tokens.js';
import { temporaryFolder } from '../../../test/after-test.js';
import { freeUrl } from '../../../test/loopback.js';
import { Total } from '../../../test/state-machines/counters.js';

@ReplicatedStateMachine()
class Counter extends Total {
  readonly commands = 2;

  apply({ command }: CommittedEntry<{ add: number }>): number {
    if (command.add < 0) throw new RangeError('only up');
    return (this.total += command.add);
  }
}

/** The providers that have run a job or a leadership hook. */
let worked: Set<object>;

@Injectable()
class Jobs {
  @OnElected()
  elected(): void {
    worked.add(this);
  }

  @LeaderInterval(5)
  tick(): void {
    worked.add(this);
  }
}

let folder: string;
let apps: INestApplicationContext[];

beforeEach(async () => {
  folder = await temporaryFolder('commands-');
  apps = [];
  worked = new Set();
});

afterEach(async () => {
  await Promise.all(apps.map((app) => app.close()));
});

async function membersOf(...ids: string[]): Promise<MemberOptions[]> {
  return Promise.all(ids.map(async (id) => ({ id, url: await freeUrl(), priority: 1 })));
}

const silent: LoggerService = { log: () => undefined, warn: () => undefined, error: () => undefined };

/** The application's module. It is the same for servers and scripts. */
function appModule(
  nodeId: string,
  members: readonly MemberOptions[],
  more: Partial<GroupSettings> = {},
): DynamicModule {
  @Module({})
  class AppModule {}
  const dataDir = join(folder, nodeId);
  return {
    module: AppModule,
    imports: [
      LeaderModule.forRoot({ metrics: false, logger: silent, nodeId, members, dataDir, auth: 'none', ...more }),
    ],
    providers: [Counter, Jobs],
  };
}

/** Starts the application with the global prefix `/api`, which the one-off scripts under test do not know. */
function serve(
  member: MemberOptions,
  members: readonly MemberOptions[],
  more?: Partial<GroupSettings>,
): Promise<INestApplicationContext> {
  return listen(appModule(member.id, members, more), member);
}

async function listen(module: DynamicModule, member: MemberOptions): Promise<INestApplicationContext> {
  const adapter = new FastifyAdapter({ forceCloseConnections: true });
  const app = await NestFactory.create(module, adapter, { logger: false, abortOnError: false });
  app.setGlobalPrefix('api');
  apps.push(app);
  await app.listen(new URL(member.url).port, '127.0.0.1');
  return app;
}

async function command(module: DynamicModule): Promise<INestApplicationContext> {
  const app = await NestFactory.createApplicationContext(module, { logger: false, abortOnError: false });
  apps.push(app);
  return app;
}

const electionOf = (app: INestApplicationContext): Election => app.get(electionToken());
const logOf = (app: INestApplicationContext): ReplicatedLog<{ add: number }, number> => app.get(replicatedLogToken());

async function leaderOf(servers: readonly INestApplicationContext[]): Promise<INestApplicationContext> {
  await until('a leader that all know', () => {
    const found = servers.map((app) => electionOf(app).state()).find(({ serving }) => serving === true);
    return found !== undefined && servers.every((app) => electionOf(app).state().leader === found.id);
  });
  return servers.find((app) => electionOf(app).state().serving) as INestApplicationContext;
}

/** With these settings, a stall of the test machine or of its disk does not end a term. */
const steady: Partial<GroupSettings> = {
  firstStart: 'assumeNew',
  electionTimeoutMs: [10_000, 15_000],
  engine: raft({ storageStallMs: 0 }),
  limits: { slowFsyncMs: 0 },
};

/** Like `leaderOf`, but does not wait for the long election timeout of `steady`. */
function elect(servers: readonly INestApplicationContext[]): Promise<INestApplicationContext> {
  electionOf(servers[0] as INestApplicationContext).nominate();
  return leaderOf(servers);
}

describe('a one-off script that starts the module of an already running application', () => {
  it.each([
    ['the leader', (servers: INestApplicationContext[], leads: INestApplicationContext) => servers.indexOf(leads)],
    [
      'a follower',
      (servers: INestApplicationContext[], leads: INestApplicationContext) => servers.findIndex((app) => app !== leads),
    ],
  ])(
    'can read state and propose commands, but runs no jobs or hooks, when it is configured with the member id of %s',
    async (_, place) => {
      const members = await membersOf('a', 'b');
      const servers = await Promise.all(members.map((member) => serve(member, members, steady)));
      const leads = await elect(servers);
      await logOf(leads).propose({ add: 3 });
      const { id } = members[place(servers, leads)] as MemberOptions;

      const app = await command(appModule(id, members));
      const counter = app.get(Counter);
      const log = logOf(app);
      const atStart = counter.total;
      const { result } = await log.propose({ add: 4 }, { key: 'seed' });
      const again = await log.propose({ add: 4 }, { key: 'seed' });

      expect([atStart, result, again.replayed, counter.total]).toEqual([3, 7, true, 7]);
      await expect(log.propose({ add: 5 }, { key: 'seed' })).rejects.toMatchObject({ code: 'KEY_REUSED', result: 7 });
      expect(await log.propose({ add: 5 }, { key: 'seed', replayIfDifferent: true })).toEqual(again);
      await expect(log.propose({ add: -1 })).rejects.toThrow(ApplyError);
      await expect(log.propose({ add: -1 })).rejects.toMatchObject({
        errorName: 'RangeError',
        errorMessage: 'only up',
      });
      await logOf(leads).propose({ add: 1 });
      expect(await log.read(() => counter.total, { consistency: 'linearizable' })).toBe(8);
      expect(electionOf(app).state()).toMatchObject({
        id: `${id}-observer`,
        role: 'learner',
        leader: electionOf(leads).state().id,
      });
      await expect(electionOf(app).verifyLeader()).rejects.toThrow(NotLeaderError);
      await app.close();
      expect(worked).toEqual(new Set([leads.get(Jobs)]));
      expect(await logOf(leads).propose({ add: 1 })).toMatchObject({ result: 9 });
    },
  );

  it('switches to another member when the member it is connected to stops, and finds the next leader', async () => {
    const members = await membersOf('a', 'b', 'c');
    const servers = await Promise.all(members.map((member) => serve(member, members)));
    const leads = await leaderOf(servers);
    const app = await command(appModule(electionOf(leads).state().id, members));

    await leads.close();
    const { result } = await logOf(app).propose({ add: 5 }, { deadline: performance.now() + 30_000 });

    expect([result, app.get(Counter).total]).toEqual([5, 5]);
  });

  it('starts from a snapshot if the log has been compacted', async () => {
    const [member] = (await membersOf('a')) as [MemberOptions];
    const engine = raft({ trailingEntries: 0 });
    const limits = { snapshotEveryEntries: 2 };
    const server = await serve(member, [member], { engine, limits });
    await leaderOf([server]);
    for (const add of [1, 2, 3, 4, 5]) await logOf(server).propose({ add });

    const app = await command(appModule('a', [member]));

    expect(app.get(Counter).total).toBe(15);
    expect(await logOf(app).propose({ add: 1 })).toMatchObject({ result: 16 });
  });
});

describe('a process without an HTTP server', () => {
  it('fails with MemberInUseError if another such process has the same member id, unless the observer option is set', async () => {
    const members = await membersOf('a', 'b');
    const workers = await Promise.all(members.map(({ id }) => command(appModule(id, members, steady))));
    const leads = await elect(workers);

    await expect(command(appModule('a', members))).rejects.toThrow(MemberInUseError);
    const app = await command(appModule('a', members, { observer: true }));

    expect(await logOf(app).propose({ add: 2 })).toMatchObject({ result: 2 });
    expect(worked).toEqual(new Set([leads.get(Jobs)]));
  });

  it('becomes a group member and runs the jobs if no other instance of the application is running', async () => {
    const [member] = (await membersOf('a')) as [MemberOptions];

    const app = await command(appModule('a', [member]));

    await until('its jobs to run', () => worked.size > 0);
    expect(electionOf(app).state()).toMatchObject({ id: 'a', role: 'leader' });
  });

  it('fails to start with NoLeaderError if it is only an observer (observer: true) and no member of the group is running', async () => {
    const members = await membersOf('a');

    const started = command(appModule('a', members, { observer: true, limits: { deadlineMs: 200 } }));

    await expect(started).rejects.toThrow(NoLeaderError);
  });
});

for (const [name, isInstalled, start] of [
  ['PostgreSQL', hasPostgres, startPostgres],
  ['etcd', hasEtcd, startEtcd],
] as const) {
  (isInstalled ? describe : describe.skip)(
    `a one-off script whose group stores its log on ${name} [needs a POSIX shell]`,
    () => {
      let server: TestServer;
      beforeAll(async () => {
        server = await start();
      });
      afterAll(() => server.dispose());

      it('can read and propose commands, and leaves leadership to the running application', async () => {
        const [member] = (await membersOf('a')) as [MemberOptions];
        const instance = (id: string): DynamicModule =>
          appModule(id, [{ ...member, id }], { engine: engineAt(server.url, { leaseMs: 5000 }) });
        const application = await listen(instance('a'), member);
        await leaderOf([application]);
        await logOf(application).propose({ add: 1 });

        const app = await command(instance('command'));
        const atStart = app.get(Counter).total;
        const { result } = await logOf(app).propose({ add: 2 });
        await electionOf(application).resign();
        await until('the next term', () => electionOf(application).state().serving === true);

        expect([atStart, result, app.get(Counter).total]).toEqual([1, 3, 3]);
        expect(worked).toEqual(new Set([application.get(Jobs)]));
      });

      it.each([
        ['0 with one warning if no members are listed', false, 0, 1],
        ['the version of the listed members', true, 2, 0],
      ])('gets from commandsOfAll() %s', async (_, isListed, version, warningCount) => {
        const [member] = (await membersOf('a')) as [MemberOptions];
        const warnings: string[] = [];
        const settings = {
          name: `versions-${version}`,
          engine: engineAt(server.url),
          members: isListed ? [member] : undefined,
          logger: { ...silent, warn: (line: string) => void warnings.push(line) },
        };
        const app = await listen(appModule('a', [], settings as Partial<GroupSettings>), member);
        const group = app.get(LeaderGroups).find();

        const versions = [await group?.commandsOfAll(), await group?.commandsOfAll()];

        expect(versions).toEqual([version, version]);
        expect(warnings.filter((line) => /commandsOfAll.*members/.test(line))).toHaveLength(warningCount);
      });

      it('leads like any member if no application is running', async () => {
        const [member] = (await membersOf('a')) as [MemberOptions];
        const engine = engineAt(server.url, { leaseMs: 5000 });
        const app = await command(appModule('a', [member], { name: 'alone', engine }));

        await until('its jobs to run', () => worked.size > 0);

        expect(await logOf(app).propose({ add: 1 })).toMatchObject({ result: 1 });
      });
    },
  );
}
