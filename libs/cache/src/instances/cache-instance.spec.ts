import { afterEach, describe, expect, it } from '@jest/globals';

import { variantOf } from '../core/cache-key.js';
import type { CoherentCache } from '../serving/coherent-cache.service.js';
import { createInstanceInMemory, type InstanceInMemory } from '../testing/instance-in-memory.js';
import { ManualScheduler } from '../testing/manual-scheduler.js';
import { LeaderTakesNoPartError, type InstanceGroup } from './instance-group.js';
import { parseInstanceOptions, type InstanceOptions } from './instance-options.js';
import type { CallResponse } from './messages.js';

interface Link {
  failure?: Error | undefined;
  alter?: (response: CallResponse) => Promise<CallResponse>;
  readonly calls: string[];
}

const started: InstanceInMemory[] = [];
afterEach(() => started.splice(0).forEach(({ instance }) => instance.stop()));

/** Starts a reading and a writing cache instance. The reader is the leader, and has cached `toys/tux`. */
async function twoInstances(options: InstanceOptions = {}, link: Link = { calls: [] }) {
  const time = new ManualScheduler();
  const group = (isSelf: boolean): InstanceGroup => ({
    leader: () => ({ term: 1, isSelf }),
    proveLeadership: async () => 1,
    call: (term, call) => {
      link.calls.push(call.kind);
      if (link.failure) return Promise.reject(link.failure);
      const response = leader.instance.handleCall(term, call);
      return link.alter ? response.then(link.alter) : response;
    },
    hangUp: () => undefined,
  });
  const leader = createInstanceInMemory(group(true), time);
  const follower = createInstanceInMemory(group(false), time, options);
  started.push(leader, follower);
  await time.advance(100);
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
    const link: Link = { calls: [], alter: (response) => offer().then(() => response) };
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

describe('the fast path for short writes, in which other instances briefly stop caching a key instead of being notified after the commit,', () => {
  async function afterOneChange(options?: InstanceOptions, tookMs = 2) {
    const two = await twoInstances(options);
    const { time, writer, link } = two;
    const begin = (ms: number, keys = ['toys/tux']) =>
      writer.mutate(keys, () => new Promise<void>((resolve) => time.after(ms, resolve)));
    await Promise.all([begin(tookMs, ['toys/fox']), time.advance(1_000)]);
    link.calls.length = 0;
    return { ...two, begin };
  }

  it.each([
    ['takes 2 ms too', 2, ['toys/tux'], {}, ['hold-off']],
    ['leaves no margin for clock drift', 3.9, ['toys/tux'], {}, ['hold-off', 'tell']],
    ['also names a group', 2, ['toys/tux', 'groups/birds'], {}, ['note', 'tell']],
    ['also names another collection', 2, ['toys/tux', 'shelves/1'], {}, ['note', 'tell']],
    ['runs with overlap: false', 2, ['toys/tux'], { overlap: false }, ['note', 'tell']],
  ])(
    'calls the leader once for an eligible write that ends in time, and twice otherwise: the write %s',
    async (_, ms, keys, options, calls) => {
      const { time, link, reader, begin } = await afterOneChange(options);

      await Promise.all([begin(ms, keys), time.advance(30)]);

      expect(link.calls).toEqual(calls);
      expect(reader.get('toys/tux')).toBeUndefined();
    },
  );

  it.each(['toys/tux', variantOf('toys/tux', '/toys/tux')] as const)(
    'stops other instances from caching %j for 4 ms when the write is expected to take 2 ms, and explain() reports why',
    async (key) => {
      const { time, reader, begin } = await afterOneChange();
      await Promise.all([begin(2), time.advance(3)]);

      await reader.wrap(key, () => 11);
      const explained = reader.explain(key);
      await time.advance(1);
      await reader.wrap(key, () => 12);

      expect(explained).toMatchObject({
        wouldServe: 'pass',
        because: expect.stringContaining('is writing to this key'),
      });
      expect(explained.pastRequests).toContainEqual(expect.objectContaining({ reason: 'changing' }));
      expect(reader.get(key)).toBe(12);
    },
  );

  it.each(['toys/Tux', 'toys/5f0c1b2e-7a3d-4c68-9b1e-2d4f6a8c0e13'] as const)(
    'stops other instances from caching %s, which has several spellings',
    async (key) => {
      const { time, reader, begin } = await afterOneChange();
      await Promise.all([begin(2, [key]), time.advance(3)]);

      await reader.wrap(key, () => 11);

      expect(reader.get(key)).toBeUndefined();
    },
  );

  it.each([
    [3, true],
    [25, false],
  ])(
    'is not used if the previous write was too slow (%i ms), so the leader is called twice (the write starts without waiting: %s)',
    async (tookMs, isImmediate) => {
      const { link, writer } = await afterOneChange({}, tookMs);
      let hasWritten = false;

      const change = writer.mutate('toys/tux', () => (hasWritten = true));

      expect(hasWritten).toBe(isImmediate);
      await change;
      expect(link.calls).toEqual(['note', 'tell']);
    },
  );

  it.each([
    [0, true, 'cache_change_unacknowledged'],
    [600, true, 'cache_change_refused'],
    [0, false, 'cache_change_refused'],
  ])(
    'does not let a write succeed without the leader: after %i ms without contact (fast path enabled: %s), the error code is %s',
    async (ms, overlap, code) => {
      const { time, link, begin } = await afterOneChange({ overlap });
      link.failure = new Error('the cable is cut');
      await time.advance(ms);

      const change = caught(begin(2));
      await time.advance(5_100);

      expect(await change).toMatchObject({ code });
    },
  );

  it.each([
    ['keeps running', 0, false, false, 12],
    ['shuts down', 0, true, true, 12],
    ['crashes', 0, false, true, undefined],
    ['crashes a minute later', 61_000, false, true, 12],
  ])(
    "invalidates the key's whole collection only if the writer crashes soon after the write (the writer %s)",
    async (_, ms, leaves, ends, held) => {
      const { time, link, reader, follower, begin } = await afterOneChange();
      await Promise.all([begin(2), time.advance(30 + ms)]);
      for (const key of ['toys/tux', 'toys/owl']) await reader.wrap(key, () => 12);

      if (leaves) await follower.instance.leave();
      if (ends) link.failure = new Error('gone');
      await time.advance(13_000);

      expect([reader.get('toys/tux'), reader.get('toys/owl')]).toEqual([held, held]);
    },
  );
});

it('parseInstanceOptions throws one error that lists every invalid option', () => {
  const options = { serve: 'false', overlap: 0, waitMs: 1, changeMs: 1, withoutLeader: 'hope' } as never;

  expect(() => parseInstanceOptions(options)).toThrow(/serve[^]*overlap[^]*withoutLeader[^]*waitMs[^]*changeMs/);
});
