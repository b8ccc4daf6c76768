import { afterEach, describe, expect, it } from '@jest/globals';
import { createCache } from 'cache-manager';

import { coherentCacheManagerOptions } from '../cache-manager/cache-manager-options.js';
import type { CoherentCache } from '../serving/coherent-cache.service.js';
import { createInstanceInMemory, type InstanceInMemory } from '../testing/instance-in-memory.js';
import { ManualScheduler } from '../testing/manual-scheduler.js';
import { LeaderTakesNoPartError, type InstanceGroup } from './instance-group.js';
import { parseInstanceOptions, type InstanceOptions } from './instance-options.js';

const started: InstanceInMemory[] = [];
afterEach(() => started.splice(0).forEach(({ instance }) => instance.stop()));

/** The reader leads, and holds `toys/tux`. */
async function twoInstances(options: InstanceOptions = {}) {
  const time = new ManualScheduler();
  const link: { failure?: Error | undefined } = {};
  const group = (isSelf: boolean): InstanceGroup => ({
    leader: () => ({ term: 1, isSelf }),
    proveLeadership: async () => 1,
    call: (term, call) => (link.failure ? Promise.reject(link.failure) : leader.instance.answer(term, call)),
    hangUp: () => undefined,
  });
  const leader = createInstanceInMemory(group(true), time);
  const follower = createInstanceInMemory(group(false), time, options);
  started.push(leader, follower);
  await time.advance(100);
  await leader.cache.wrap('toys/tux', () => 10);
  expect(leader.cache.get('toys/tux')).toBe(10);
  return { time, link, reader: leader.cache, writer: follower.cache, follower };
}

const managerOf = (cache: CoherentCache) => createCache(coherentCacheManagerOptions(cache));
const caught = (pending: Promise<unknown>) => pending.catch((error: unknown) => error);

describe('an instance that reaches no leader', () => {
  it('refuses a change before it runs, loads each read, and says why', async () => {
    const { time, link, writer } = await twoInstances();
    link.failure = new Error('the cable is cut');
    let price = 10;

    const change = caught(writer.mutate('toys/tux', () => (price = 12)));
    await time.advance(5_000);

    expect(await change).toMatchObject({ code: 'cache_change_refused', definite: true, status: 503 });
    expect(await writer.wrap('toys/tux', () => price)).toBe(10);
    expect(writer.explain('toys/tux').because).toContain('the cable is cut');
  });

  it('says after a commit that the change is made', async () => {
    const { time, link, writer } = await twoInstances();

    const change = caught(
      writer.mutate('toys/tux', () => {
        link.failure = new Error('the cable is cut');
        return 12;
      }),
    );
    await time.advance(5_000);

    expect(await change).toMatchObject({ result: 12, definite: false, message: expect.stringContaining('is made') });
  });

  it('proceeds without waiting again where the application chose that, and tells later', async () => {
    const { time, link, writer, reader } = await twoInstances({ withoutLeader: 'proceed' });
    link.failure = new Error('the cable is cut');
    await time.advance(6_000);

    expect(await writer.mutate('toys/tux', () => 12)).toBe(12);
    link.failure = undefined;
    await time.advance(100);

    expect(reader.get('toys/tux')).toBeUndefined();
  });

  it.each([
    [false, 12],
    [true, expect.objectContaining({ code: 'cache_change_refused' })],
  ])(
    'goes on under a leader of the earlier release only while it does not serve (serve: %s)',
    async (serve, outcome) => {
      const { time, link, writer } = await twoInstances({ serve });
      link.failure = new LeaderTakesNoPartError('404');

      const change = caught(writer.mutate('toys/tux', () => 12));
      await time.advance(5_000);

      expect(await change).toEqual(outcome);
    },
  );
});

describe('a change', () => {
  const keys = (count: number) => Array.from({ length: count }, (_, at) => `shelves/${at}`);

  it('does not wait for an instance that has left', async () => {
    const { link, reader, follower } = await twoInstances();
    await follower.instance.leave();
    link.failure = new Error('gone');

    expect(await reader.mutate('toys/tux', () => 12)).toBe(12);
  });

  it.each([
    [1_000, 10],
    [1_001, undefined],
  ])('of %i other keys leaves %s', async (count, held) => {
    const { writer, reader } = await twoInstances();

    await writer.mutate(keys(count), () => undefined);

    expect(reader.get('toys/tux')).toBe(held);
  });

  it('is refused while 10,000 keys are being changed', async () => {
    const { writer } = await twoInstances();
    for (let count = 0; count < 10; count += 1) void writer.mutate(keys(1_000), () => new Promise(() => undefined));

    await expect(writer.mutate('toys/tux', () => 12)).rejects.toThrow('10000 of at most 10000 keys');
  });

  it.each([
    ['/toys/tux', 'Write toys/tux.'],
    ['toys:tux', 'Write toys/tux.'],
    ['toys', 'toys/ for a whole collection'],
  ])('of %s is refused with the right key', async (key, advice) => {
    const { writer } = await twoInstances();

    await expect(writer.mutate(key, () => 12)).rejects.toThrow(advice);
  });
});

describe('CACHE_MANAGER across instances', () => {
  it.each(['del', 'clear', 'set'] as const)('%s has reached the others when it resolves', async (method) => {
    const { writer, reader } = await twoInstances();

    await managerOf(writer)[method]('toys/tux', 12);

    expect([reader.get('toys/tux'), writer.get('toys/tux')]).toEqual([undefined, method === 'set' ? 12 : undefined]);
  });

  it('keeps what wrap loads, and leaves the others their entries', async () => {
    const { writer, reader } = await twoInstances();

    await managerOf(writer).wrap('toys/tux', () => 10);

    expect([reader.get('toys/tux'), writer.get('toys/tux')]).toEqual([10, 10]);
  });

  it.each(['toys/tux', 'toys/'])('does not keep a load that a change of %s elsewhere has overtaken', async (key) => {
    const { writer, reader } = await twoInstances();

    await managerOf(writer).wrap('toys/tux', () => reader.mutate(key, () => 10));

    expect(writer.get('toys/tux')).toBeUndefined();
  });
});

it('names every option that is wrong', () => {
  const options = { serve: 'false', waitMs: 1, changeMs: 1, withoutLeader: 'hope' } as never;

  expect(() => parseInstanceOptions(options)).toThrow(/serve[^]*withoutLeader[^]*waitMs[^]*changeMs/);
});
