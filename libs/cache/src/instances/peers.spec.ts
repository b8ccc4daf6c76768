import { afterEach, describe, expect, it } from '@jest/globals';

import { createInstanceInMemory, type InstanceInMemory } from '../testing/instance-in-memory.js';
import { ManualScheduler } from '../testing/manual-scheduler.js';
import type { InstanceGroup } from './instance-group.js';
import type { InstanceOptions } from './instance-options.js';

const started: InstanceInMemory[] = [];
afterEach(() => started.splice(0).forEach(({ instance }) => instance.stop()));

/**
 * Starts instances of which the first is the leader and the second has made one write. `network` controls and counts
 * the connections from the second instance to its peers.
 */
async function afterOneChange({
  count = 3,
  tookMs = 2,
  options = {} as InstanceOptions,
  urlOf = String as (at: number) => string,
} = {}) {
  const time = new ManualScheduler();
  const network = { state: 'open', connections: 0, relayed: 0 };
  const group = (at: number): InstanceGroup => ({
    leader: () => ({ term: 1, isSelf: at === 0 }),
    proveLeadership: async () => 1,
    call: (term, call) => {
      if (call.kind === 'poll') network.relayed += call.acknowledged.length;
      return started[0]!.instance.handleCall(term, call);
    },
    hangUp: () => undefined,
    url: () => urlOf(at),
    connect: (url) => {
      network.connections += 1;
      const { instance } = started.find((_, other) => urlOf(other) === url)!;
      return {
        call: (call, onResponse) =>
          network.state !== 'silent' && onResponse(network.state === 'open' && instance.handlePeerCall(call)),
        close: () => (network.connections -= 1),
      };
    },
  });
  for (let at = 0; at < count; at += 1) started.push(createInstanceInMemory(group(at), time, options));
  const [, writer, reader] = started as [unknown, InstanceInMemory, InstanceInMemory];
  /** Makes a write. Resolves with its duration, and with the value that the peer has cached afterwards. */
  const change = async () => {
    await reader.cache.wrap('toys/tux', () => 10);
    const beganAt = time.now();
    const write = () => new Promise<void>((resolve) => time.after(tookMs, resolve));
    const done = writer.cache
      .mutate('toys/tux', write)
      .then(() => [time.now() - beganAt, reader.cache.get('toys/tux')]);
    await time.advance(1_100);
    return done;
  };
  await time.advance(100);
  await change();
  network.relayed = 0;
  return { time, network, writer, change };
}

describe('a fast write on a follower instance, which can send its invalidation directly to the other followers (peers)', () => {
  it.each([
    ['taking 2 ms, so that peers pause caching its key', { tookMs: 2 }, 1, 0],
    ['taking 10 ms, so that it invalidates after its commit', { tookMs: 10 }, 1, 0],
    ['among 16 instances', { count: 16 }, 14, 0],
    ['among 17 instances', { count: 17 }, 0, 15],
    ['with two workers on one port', { count: 5, urlOf: (at: number) => String(Math.min(at, 3)) }, 1, 2],
    ['with overlap: false', { options: { overlap: false } }, 0, 1],
  ])(
    "invalidates a peer's entry directly where possible (up to 16 instances, distinct addresses), and otherwise through the leader: a write %s",
    async (_, fleet, connections, relayed) => {
      const { network, change } = await afterOneChange(fleet);

      const [, held] = await change();

      expect({ ...network, held }).toMatchObject({ connections, relayed, held: undefined });
    },
  );

  it.each([
    ['silent', 500],
    ['broken', 2],
  ])(
    "is relayed by the leader while a peer's connection is %s, so at most the first write is delayed, and is sent directly again after recovery",
    async (state, firstMs) => {
      const { time, network, change } = await afterOneChange();
      network.state = state;

      const changes = [await change(), await change()];
      network.state = 'open';
      await time.advance(1_100);
      changes.push(await change());

      expect(changes).toEqual([firstMs, 2, 2].map((ms) => [ms, undefined]));
      expect(network).toMatchObject({ connections: 1, relayed: 2 });
    },
  );
});

describe('the direct connections between follower instances', () => {
  it('close after a minute in which no write has used them', async () => {
    const { time, network } = await afterOneChange();

    await time.advance(61_000);

    expect(network.connections).toBe(0);
  });

  it('close when the application shuts down', async () => {
    const { time, network, writer } = await afterOneChange();

    writer.instance.stop();
    await time.advance(0);

    expect(network.connections).toBe(0);
  });
});
