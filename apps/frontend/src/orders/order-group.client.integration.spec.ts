import { afterEach, describe, expect, it } from '@jest/globals';
import { HttpService } from '@nestjs/axios';
import type { Attempt, GroupMember, Leader } from '@quorumkit/leader';
import { PeerConnections } from '@toystore/cluster';
import { LoopbackPeer } from '@toystore/contracts/testing';
import { OrderGroupClient } from './order-group.client.js';

const closing: (() => Promise<unknown>)[] = [];
afterEach(async () => {
  for (const close of closing.splice(0)) await close();
});

/** A leader directory whose members and leader the test sets. */
class FakeDirectory {
  leader: Leader = { id: 'order-1', url: '', term: 1 };
  known: readonly GroupMember[] = [];

  call<T>(fn: (leader: Leader, attempt: Attempt) => Promise<T>): Promise<T> {
    return fn(this.leader, {
      signal: new AbortController().signal,
      deadline: 0,
      number: 1,
      indeterminateBefore: false,
    });
  }

  members(): readonly GroupMember[] {
    return this.known;
  }
}

function setUp() {
  const directory = new FakeDirectory();
  const receivers: string[] = [];
  const sign = ({ receiver }: { readonly receiver: string }) => {
    receivers.push(receiver);
    return {};
  };
  const authenticator = { calling: { sign, deriveKey: () => Buffer.alloc(32) } };
  const http = new HttpService();
  // With a chosen adapter, lookups open no stream in the background, so the connections can be counted.
  http.axiosRef.defaults.adapter = 'http';
  const peers = new PeerConnections(http, authenticator as never, { nodeId: 'frontend-1' } as never);
  const group = new OrderGroupClient(directory as never, peers);
  closing.push(() => group.onApplicationShutdown());
  return { directory, group, receivers };
}

/** An order replica that finds every order, and identifies itself in its response. */
async function startReplica(name: string): Promise<LoopbackPeer & { readonly url: string }> {
  const peer = new LoopbackPeer(async () => ({
    kind: 'answer',
    status: 200,
    json: { number: 0, name, quantity: 1 },
  }));
  const url = await peer.start();
  closing.push(() => peer.stop());
  return Object.assign(peer, { url });
}

const callLeader = (group: OrderGroupClient) =>
  group.call(async (leader) => {
    const found = await group.replica(leader).getOrder(0, { deadlineMs: 5000 });
    return found.kind === 'order' ? found.order.name : found.kind;
  });

describe('OrderGroupClient', () => {
  it('reaches a leader that joined the group after this process was started', async () => {
    const { directory, group, receivers } = setUp();
    const replica = await startReplica('tux');
    directory.leader = { id: 'order-4', url: replica.url, term: 7 };

    expect(await callLeader(group)).toBe('tux');
    expect(await callLeader(group)).toBe('tux');
    expect([replica.connections, receivers]).toEqual([1, ['order-4', 'order-4']]);
  });

  it('reaches a leader whose address has changed', async () => {
    const { directory, group } = setUp();
    const [before, after] = [await startReplica('old'), await startReplica('new')];

    directory.leader = { id: 'order-1', url: before.url, term: 7 };
    const first = await callLeader(group);
    directory.leader = { id: 'order-1', url: after.url, term: 8 };

    expect([first, await callLeader(group)]).toEqual(['old', 'new']);
  });

  it('returns the URL of a current group member, and undefined for any other id', () => {
    const { directory, group } = setUp();
    directory.known = [{ id: 'order-4', url: 'http://order-4', priority: 4, kind: 'voter' }];

    expect([group.urlOf('order-4'), group.urlOf('order-1')]).toEqual(['http://order-4', undefined]);
  });

  it('limits how many replicas it stays connected to, by closing the connection to the least recently used replica', async () => {
    const { directory, group } = setUp();
    const first = await startReplica('first');
    directory.leader = { id: 'order-1', url: first.url, term: 1 };
    await callLeader(group);
    const gone = await startReplica('gone');
    await gone.stop();

    for (let number = 2; number <= 18; number++) {
      directory.leader = { id: `order-${number}`, url: gone.url, term: number };
      await expect(callLeader(group)).rejects.toThrow();
    }
    directory.leader = { id: 'order-1', url: first.url, term: 19 };

    expect(await callLeader(group)).toBe('first');
    expect(first.connections).toBe(2);
  });
});
