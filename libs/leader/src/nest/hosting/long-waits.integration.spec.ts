import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { Controller, Get, type INestApplication, type ModuleMetadata } from '@nestjs/common';
import { LazyModuleLoader, NestFactory } from '@nestjs/core';
import { afterTest } from '../../../test/after-test.js';
import { memoryEngine } from '../../../test/http/memory-engine.js';
import { Reminders } from '../../../test/http/server-application.js';
import { freeUrl } from '../../../test/loopback.js';
import { LeaderOnly, OnElected, ReplicatedStateMachine } from '../../index.js';
import { MemoryLogStore } from '../../log-store/memory-log-store.js';
import { InMemoryNetwork } from '../../testing/in-memory-network.js';
import { ManualClock } from '../../testing/manual-clock.js';
import type { SoleGroupOptions } from '../leader-module-options.js';
import { LeaderModule } from '../leader.module.js';
import { LeaderGroups } from './leader-groups.js';

let app: INestApplication;
let clock: ManualClock;
let warnings: string[];

async function init(
  options: SoleGroupOptions = {},
  ids = ['a'],
  parts: ModuleMetadata = { providers: [Reminders] },
): Promise<void> {
  const warn = (line: string): void => void warnings.push(line);
  const module = LeaderModule.forRoot({
    isGlobal: true,
    metrics: false,
    logger: { log: () => undefined, warn, error: warn },
    nodeId: 'a',
    members: ids.map((id) => ({ id, url: `http://${id}.invalid`, priority: ids.indexOf(id) })),
    dataDir: 'memory',
    auth: 'none',
    clock,
    ...(!options.engine && {
      logStore: new MemoryLogStore({ name: 'a' }),
      transport: new InMemoryNetwork(clock).transport('a'),
    }),
    ...options,
  });
  app = await NestFactory.create(
    { module: class AppModule {}, imports: [module], ...parts },
    { logger: false, abortOnError: false },
  );
  await app.init();
  await clock.advance(2000);
}

const close = (): Promise<unknown> => Promise.all([app.close(), clock.advance(5000)]);

beforeEach(() => {
  clock = new ManualClock();
  warnings = [];
  jest.useFakeTimers({ doNotFake: ['nextTick', 'setImmediate', 'queueMicrotask', 'performance'] });
});
afterEach(async () => {
  jest.restoreAllMocks();
  jest.useRealTimers();
  await close();
});

describe('the warning about an application that does not listen', () => {
  class Hook {
    @OnElected()
    begin(): void {}
  }
  @ReplicatedStateMachine()
  class Machine {
    apply(): void {}
    snapshot(): void {}
    restore(): void {}
  }
  @Controller()
  class Route {
    @Get()
    @LeaderOnly()
    read(): void {}
  }
  const loadJob = () => app.get(LazyModuleLoader).load(() => ({ module: class Lazy {}, providers: [Reminders] }));

  it.each<[string, () => Promise<unknown>]>([
    ['a job', () => init()],
    ['a hook', () => init({}, ['a'], { providers: [Hook] })],
    ['a state machine', () => init({}, ['a'], { providers: [Machine] })],
    ['a route', () => init({}, ['a'], { controllers: [Route] })],
    [
      'a lazily loaded job',
      () =>
        init({}, ['a'], {})
          .then(loadJob)
          .then(() => clock.advance(10)),
    ],
  ])('names serveFrom and lead: false once, when %s has waited for 10 s', async (_, start) => {
    await start();

    jest.advanceTimersByTime(9999);
    expect(warnings).toEqual([]);
    jest.advanceTimersByTime(60_000);
    expect(warnings).toEqual([expect.stringMatching(/serveFrom: 'bootstrap'.*lead: false/)]);
  });

  it.each<[string, () => Promise<unknown>]>([
    ['listens in time', () => init().then(() => app.listen(0, '127.0.0.1'))],
    ['has nothing that waits', () => init({}, ['a'], {})],
    ['is closed', () => init().then(close)],
    ['serves from bootstrap', () => init({ serveFrom: 'bootstrap' })],
  ])('is not logged if the application %s', async (_, start) => {
    await start();

    jest.advanceTimersByTime(60_000);

    expect(warnings).toEqual([]);
  });

  it('does not keep the process alive', async () => {
    jest.useRealTimers();
    const { mock } = jest.spyOn(globalThis, 'setTimeout');

    await init();

    const timers = mock.results.filter((_, offset) => mock.calls[offset]?.[1] === 10_000);
    expect([...new Set(timers.map(({ value }) => (value as NodeJS.Timeout).hasRef()))]).toEqual([false]);
  });
});

it('warns once if a member without a majority has known no leader for 10 s', async () => {
  await init({ serveFrom: 'bootstrap' }, ['a', 'b', 'c']);

  jest.advanceTimersByTime(60_000);

  expect(warnings.filter((line) => line.includes('no leader for 10 s'))).toHaveLength(1);
});

describe.each(['a server', 'embedded Raft'])('members with lead: false on %s', (kind) => {
  it.each([
    [false, kind === 'a server' ? 3 : 1],
    [true, 0],
  ])('warn once after a minute, unless another may lead (%s)', async (lead, count) => {
    const [server, network] = [memoryEngine(), new InMemoryNetwork(clock)];
    // While the clock stands still, a notification would make a member read again and again.
    const open = (name: string) => ({ ...server.open(name), follow: () => () => undefined });
    const engine = { ...server, leaseMs: 1000, open };
    const members: INestApplication[] = [];
    afterTest(() => Promise.all([...members.map((member) => member.close()), clock.advance(5000)]));
    for (const nodeId of 'abc') {
      const place =
        kind === 'a server'
          ? { engine, members: `${nodeId}=${await freeUrl()}` }
          : { transport: network.transport(nodeId) };
      await init({ ...place, nodeId, lead: lead && nodeId === 'c', serveFrom: 'bootstrap' }, ['a', 'b', 'c']);
      members.push(app);
    }
    await clock.advance(10_000);
    const leaders = () => members.map((member) => member.get(LeaderGroups).find()?.election.state().leader);
    if (kind !== 'a server') await clock.until(() => leaders().every((id) => id === 'c'), 'an election');

    jest.advanceTimersByTime(59_999);
    expect(warnings).toEqual([]);
    jest.advanceTimersByTime(600_000);
    expect(warnings).toEqual(Array(count).fill(expect.stringContaining('lead: false')));
  });
});

it('warns of a task that delays the shutdown for 10 s', async () => {
  await init();
  app
    .get(LeaderGroups)
    .find()
    ?.beforeHandOver(async () => jest.advanceTimersByTime(10_000));

  await close();

  expect(warnings).toEqual([expect.stringContaining('beforeHandOver')]);
});
