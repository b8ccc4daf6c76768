import { afterEach, describe, expect, it } from '@jest/globals';

import type { CoherentCache } from '../serving/coherent-cache.service.js';
import { createInstanceInMemory, type InstanceInMemory } from '../testing/instance-in-memory.js';
import { ManualScheduler } from '../testing/manual-scheduler.js';
import { LeaderTakesNoPartError, type InstanceGroup } from './instance-group.js';
import { parseInstanceOptions, type InstanceOptions } from './instance-options.js';
import type { CallResponse } from './messages.js';

interface Link {
  failure?: Error | undefined;
  alter?: (response: CallResponse) => Promise<CallResponse>;
}

const started: InstanceInMemory[] = [];
afterEach(() => started.splice(0).forEach(({ instance }) => instance.stop()));

/** Starts a reading and a writing cache instance. The reader is the leader, and has cached `toys/tux`. */
async function twoInstances(options: InstanceOptions = {}, link: Link = {}, startupMs = 100) {
  const time = new ManualScheduler();
  const group = (isSelf: boolean): InstanceGroup => ({
    leader: () => ({ term: 1, isSelf }),
    proveLeadership: async () => 1,
    call: (term, call) => {
      if (link.failure) return Promise.reject(link.failure);
      const response = leader.instance.handleCall(term, call);
      return link.alter ? response.then(link.alter) : response;
    },
    hangUp: () => undefined,
  });
  const leader = createInstanceInMemory(group(true), time);
  const follower = createInstanceInMemory(group(false), time, options);
  started.push(leader, follower);
  await time.advance(startupMs);
  await leader.cache.wrap('toys/tux', () => 10);
  expect(leader.cache.get('toys/tux')).toBe(10);
  return { time, link, reader: leader.cache, writer: follower.cache, leader, follower };
}

const caught = (pending: Promise<unknown>) => pending.catch((error: unknown) => error);

describe('a cache instance whose leader is slow', () => {
  it('reports the measured time as the reason why it does not cache', async () => {
    const { time, link, writer } = await twoInstances();
    link.alter = (response) => new Promise((resolve) => time.after(1_900, () => resolve(response)));

    await time.advance(9_000);

    expect(writer.explain('toys/tux').because).toContain('takes 1900 ms');
  });
});

describe('a cache instance that cannot reach the leader, which coordinates invalidations between instances', () => {
  it('rejects a write before it runs, serves no hits, and reports why', async () => {
    const { time, link, writer } = await twoInstances();
    link.failure = new Error('the cable is cut');
    let price = 10;

    const change = caught(writer.mutate('toys/tux', () => (price = 12)));
    await time.advance(5_000);

    expect(await change).toMatchObject({ code: 'cache_change_refused', definite: true, status: 503 });
    expect(await writer.wrap('toys/tux', () => price)).toBe(10);
    expect(writer.explain('toys/tux').because).toContain('the cable is cut');
  });

  it('rejects mutate() with an error that says the write was committed, if contact was lost only after the commit', async () => {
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

  it.each<[string, (cache: CoherentCache) => Promise<unknown>]>([
    ['cache_change_refused', (cache) => cache.mutate('tokens/secret', () => 12)],
    ['cache_change_unacknowledged', (cache) => cache.acknowledged()],
  ])('names keys and addresses only in the fields of %s', async (code, write) => {
    const { time, link, writer } = await twoInstances();
    link.failure = new Error('connect ECONNREFUSED 127.0.0.2:3000');
    writer.invalidate('tokens/secret');

    const change = caught(write(writer));
    await time.advance(10_000);

    const error = (await change) as Error;
    expect(error).toMatchObject({ code, keys: expect.arrayContaining(['tokens/secret']), cause: link.failure });
    expect(`${error.message} ${error.stack}`).not.toMatch(/tokens\/|toys\/|127\.0\.0\.2/);
  });

  it('delays a shutdown by at most waitMs, however many invalidations are pending', async () => {
    const { time, link, writer, follower } = await twoInstances();
    link.failure = new Error('the cable is cut');
    writer.invalidate('toys/tux');
    await time.advance(100);
    writer.invalidate('toys/fox');
    let hasLeft = false;

    void follower.instance.leave().then(() => (hasLeft = true));
    await time.advance(5_000);

    expect(hasLeft).toBe(true);
  });

  it("with withoutLeader: 'proceed', writes without waiting and sends the invalidation once the leader is back", async () => {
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
    'may write under a leader that does not use acrossInstances() only if the instance itself does not cache (caching enabled: %s)',
    async (serve, outcome) => {
      const { time, link, writer } = await twoInstances({ serve });
      link.failure = new LeaderTakesNoPartError('404');

      const change = caught(writer.mutate('toys/tux', () => 12));
      await time.advance(5_000);

      expect(await change).toEqual(outcome);
    },
  );
});

describe('mutate() on a cache that runs on several instances', () => {
  const keys = (count: number) => Array.from({ length: count }, (_, at) => `shelves/${at}`);

  it('is acknowledged if it is nested, and invalidates again when the outer write ends', async () => {
    const { writer, reader } = await twoInstances();

    const afterInner = await writer.mutate('orders/1', async () => {
      await writer.mutate('toys/tux', () => undefined);
      return reader.wrap('toys/tux', () => 11);
    });

    expect([afterInner, reader.get('toys/tux')]).toEqual([11, undefined]);
  });

  it.each([
    ['is still running', true, 12],
    ['has ended meanwhile', false, expect.objectContaining({ code: 'cache_change_unacknowledged' })],
  ])('reports a missing acknowledgement only as the outermost call: the outer one %s', async (_, waits, outcome) => {
    const { time, link, writer } = await twoInstances();
    let inner: Promise<unknown> | undefined;
    const cutCable = () => ((link.failure = new Error('the cable is cut')), 12);

    const outer = caught(
      writer.mutate('orders/1', () => {
        inner = caught(writer.mutate('toys/tux', cutCable));
        return waits ? inner : new Promise((resolve) => time.after(100, () => resolve(0)));
      }),
    );
    await time.advance(0);
    await time.advance(11_000);

    expect([await inner, await outer]).toEqual([outcome, expect.objectContaining({ keys: ['orders/1', 'toys/tux'] })]);
  });

  it('does not wait for an instance that has shut down gracefully', async () => {
    const { link, reader, follower } = await twoInstances();
    await follower.instance.leave();
    link.failure = new Error('gone');

    expect(await reader.mutate('toys/tux', () => 12)).toBe(12);
  });

  it.each([
    [1_000, 10],
    [1_001, undefined],
  ])(
    'clears unrelated entries too if one write names more than 1,000 keys (%i keys: the unrelated cached value is %s)',
    async (count, held) => {
      const { writer, reader } = await twoInstances();

      await writer.mutate(keys(count), () => undefined);

      expect(reader.get('toys/tux')).toBe(held);
    },
  );

  it('clears only their collections if more than 1,000 separate invalidations are pending', async () => {
    const { writer, reader } = await twoInstances();
    await reader.wrap('rows/7', () => 7);

    for (let row = 0; row < 1_100; row += 1) writer.invalidate(`rows/${row}`);
    await writer.runtime.mode.acknowledged();

    expect([reader.get('rows/7'), reader.get('toys/tux')]).toEqual([undefined, 10]);
  });

  it('is rejected once the limit of 10,000 keys with writes in flight is reached', async () => {
    const { writer } = await twoInstances();
    for (let count = 0; count < 10; count += 1) void writer.mutate(keys(1_000), () => new Promise(() => undefined));

    await expect(writer.mutate('toys/tux', () => 12)).rejects.toThrow(
      'writes to 10000 keys are already in flight, and the limit is 10000 keys',
    );
  });

  it.each([
    ['/toys/tux', 'Write toys/tux.'],
    ['toys:tux', 'Write toys/tux.'],
    ['toys', 'toys/ for a whole collection'],
  ])('rejects the malformed key %s, and suggests a valid key', async (key, advice) => {
    const { writer } = await twoInstances();

    await expect(writer.mutate(key, () => 12)).rejects.toThrow(advice);
  });
});

describe('a cached value that is computed from another cached entry', () => {
  const others = (count: number, collection: string) => Array.from({ length: count }, (_, at) => `${collection}/${at}`);

  it.each([
    ['one write of 300 keys that include both', [], 298],
    ['a write to both that is queued behind 255 other invalidations', [1, 255], 0],
  ])('is not recomputed from the stale inner entry after %s', async (_, earlierWrites, between) => {
    let price = 10;
    let offer = async (): Promise<number> => price;
    // Read `offers/today` before each leader response is delivered, so that it is recomputed between invalidations.
    const link: Link = { alter: (response) => offer().then(() => response) };
    const { leader, follower } = await twoInstances({}, link);
    offer = () => follower.cache.wrap('offers/today', () => follower.cache.wrap('prices/tux', () => price));
    await Promise.all([offer(), follower.cache.wrap('names/tux', () => 7)]);

    await Promise.all([
      ...earlierWrites.map((count, at) => leader.cache.mutate(others(count, `earlier-${at}`), () => undefined)),
      leader.cache.mutate(['offers/today', ...others(between, 'prices'), 'prices/tux'], () => (price = 12)),
    ]);

    expect([await offer(), follower.cache.get('names/tux')]).toEqual([12, 7]);
  });
});

describe('a short write that follows other short writes', () => {
  async function afterShortWrites() {
    const two = await twoInstances();
    for (const key of ['toys/fox', 'toys/owl']) await two.writer.mutate(key, () => undefined);
    await two.time.advance(1_000);
    return two;
  }

  it('is rejected before it runs, from the moment when the leader is lost', async () => {
    const { time, link, writer } = await afterShortWrites();
    link.failure = new Error('the cable is cut');
    let price = 10;

    const change = caught(writer.mutate('toys/tux', () => (price = 12)));
    await time.advance(5_100);

    expect([await change, price]).toEqual([expect.objectContaining({ status: 503 }), 10]);
  });

  it('leaves the rest of its collection cached if its instance crashes afterwards', async () => {
    const { time, link, reader } = await afterShortWrites();

    link.failure = new Error('gone');
    await time.advance(13_000);

    expect(reader.get('toys/tux')).toBe(10);
  });
});

describe('an invalidation that release 0.11.0 sends before its commit', () => {
  const change = { id: `${'0'.repeat(32)}.1`, keys: ['toys/tux'] } as const;

  it('is applied by the leader when the time for the commit has passed', async () => {
    const { time, leader, writer: follower } = await twoInstances();

    const response = leader.instance.handleCall(1, { kind: 'hold-off', change, ms: 3.5 });
    await time.advance(3);
    await follower.wrap('toys/tux', () => 10);
    await time.advance(1);

    expect([await response, follower.get('toys/tux')]).toEqual([{ kind: 'done' }, undefined]);
  });

  it('is repeated by the leader if the writer crashes', async () => {
    const { time, leader, reader } = await twoInstances();
    await Promise.all([leader.instance.handleCall(1, { kind: 'hold-off', change, ms: 1 }), time.advance(10)]);
    await reader.wrap('toys/tux', () => 10);

    await time.advance(3_000);

    expect(reader.get('toys/tux')).toBeUndefined();
  });

  it('delays an instance’s first lease, by at most 5 ms', async () => {
    const link: Link = { alter: async (response) => ({ ...response, holdOffs: [{ ms: 60_000 }] }) };
    const { time, writer } = await twoInstances({}, link, 4);
    const early = writer.stats().leaseInForce;

    await time.advance(1);

    expect([early, writer.stats().leaseInForce]).toEqual([false, true]);
  });
});

it('parseInstanceOptions throws one error that lists every invalid option', () => {
  const options = { serve: 'false', waitMs: 1, changeMs: 1, withoutLeader: 'hope' } as never;

  expect(() => parseInstanceOptions(options)).toThrow(/serve[^]*withoutLeader[^]*waitMs[^]*changeMs/);
});
