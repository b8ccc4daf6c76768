import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import type { INestApplication } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { MemoryLogStore } from '../../log-store/memory-log-store.js';
import { InMemoryNetwork } from '../../testing/in-memory-network.js';
import { ManualClock } from '../../testing/manual-clock.js';
import { LeaderModule } from '../leader.module.js';
import { LeaderGroups } from './leader-groups.js';

let app: INestApplication;
let clock: ManualClock;
let warnings: string[];

async function init(options: { readonly serveFrom?: 'bootstrap' } = {}, ids = ['a']): Promise<void> {
  const warn = (line: string): void => void warnings.push(line);
  const module = LeaderModule.forRoot({
    ...options,
    metrics: false,
    logger: { log: () => undefined, warn, error: warn },
    nodeId: 'a',
    members: ids.map((id) => ({ id, url: `http://${id}.invalid` })),
    dataDir: 'memory',
    auth: 'none',
    clock,
    logStore: new MemoryLogStore({ name: 'a' }),
    transport: new InMemoryNetwork(clock).transport('a'),
  });
  app = await NestFactory.create(module, { logger: false, abortOnError: false });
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
  it('names serveFrom once, after 10 s', async () => {
    await init();

    jest.advanceTimersByTime(9999);
    expect(warnings).toEqual([]);
    jest.advanceTimersByTime(60_000);
    expect(warnings).toEqual([expect.stringContaining("serveFrom: 'bootstrap'")]);
  });

  it.each<[string, () => Promise<unknown>]>([
    ['listens in time', () => init().then(() => app.listen(0, '127.0.0.1'))],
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

it('warns of a task that delays the shutdown for 10 s', async () => {
  await init();
  app
    .get(LeaderGroups)
    .find()
    ?.beforeHandOver(async () => jest.advanceTimersByTime(10_000));

  await close();

  expect(warnings).toEqual([expect.stringContaining('beforeHandOver')]);
});
