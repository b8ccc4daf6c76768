import { EventEmitter, once } from 'node:events';
import { createServer } from 'node:http';
import type { Socket } from 'node:net';
import { afterEach, describe, expect, it } from '@jest/globals';
import { listenOnLoopback } from '../../../test/loopback.js';
import { ManualClock } from '../../testing/manual-clock.js';
import { HttpPeerTransport } from '../transport/http-peer-transport.js';
import { PeerLane } from '../transport/peer-lane.js';
import { HttpMemberCalls } from './member-calls.js';

const closing: (() => unknown)[] = [];
afterEach(async () => {
  for (const close of closing.splice(0)) await close();
});

/** After `spoil`, the connections that are open by then respond as another member would, or not at all. */
async function startMember() {
  const sockets = new Map<Socket, number | 'silent' | undefined>();
  const server = createServer(({ socket }, response) => {
    const fault = sockets.get(socket);
    const status = { id: fault ? 'b' : 'a', term: 1, role: 'follower', lastLogIndex: 0, lastLogTerm: 0 };
    if (fault !== 'silent') response.writeHead(fault ?? 200).end(JSON.stringify(status));
  }).on('connection', (socket) => sockets.set(socket, undefined));
  server.keepAliveTimeout = 60_000;
  closing.push(() => server.close().closeAllConnections());
  const spoil = (fault: number | 'silent') => sockets.forEach((_, socket) => sockets.set(socket, fault));
  return { id: 'a', priority: 1, url: await listenOnLoopback(server), sockets, spoil };
}

describe('calls to a member', () => {
  it('keep a pool whose first call has timed out, because its handshake may have been slow', async () => {
    const server = createServer();
    const calls = new HttpMemberCalls('main', 'none');
    closing.push(
      () => calls.close(),
      () => server.close(),
    );

    await calls.status({ id: 'a', priority: 1, url: await listenOnLoopback(server) }, 50);

    expect(calls.peers).toBe(1);
  });

  it.each([200, 401, 403, 421, 'silent'] as const)(
    'use none of the old connections after one was %s',
    async (fault) => {
      const member = await startMember();
      const calls = new HttpMemberCalls('main', 'none');
      closing.unshift(() => calls.close());
      const queryMany = () => Promise.all([1, 2, 3, 4].map(async () => (await calls.status(member, 20_000)).kind));
      await queryMany();
      member.spoil(fault);

      await calls.status(member, fault === 'silent' ? 50 : 20_000);

      expect(await queryMany()).toEqual(Array(4).fill('status'));
    },
  );
});

describe('Raft messages over HTTP', () => {
  it('send an append on a new connection after a heartbeat has timed out', async () => {
    const member = await startMember();
    const clock = new ManualClock();
    const transport = new HttpPeerTransport({
      group: 'g',
      self: 'b',
      members: [member],
      auth: 'none',
      clock,
      bootId: 'boot',
    });
    closing.unshift(() => transport.close());
    // The server's responses are not Raft messages, so each one is reported as dropped.
    const dropped = new EventEmitter();
    transport.open({
      message: () => undefined,
      peerGone: () => undefined,
      dropped: ({ messageKind }) => dropped.emit(messageKind),
    });
    const fields = { requestId: 1, term: 1, commitIndex: 0, prevLogIndex: 0, prevLogTerm: 0, entries: [] };
    const send = (kind: string) => transport.send({ from: 'b', to: 'a', message: { kind, ...fields } } as never);
    const exchange = (kind: string) => (send(kind), once(dropped, kind));
    await Promise.all([exchange('heartbeatRequest'), exchange('appendRequest')]);
    member.spoil('silent');
    send('heartbeatRequest');
    await clock.advance(1000);

    await exchange('appendRequest');

    expect([...member.sockets.values()]).toContain(undefined);
  });

  it.each([
    [401, 200],
    [403, 200],
    [404, 200],
    [503, 503],
  ])('change their connection only if it leads to another process: %i', async (fault, next) => {
    const { url: baseUrl, spoil } = await startMember();
    const limits = { inFlightMax: 4, requestTimeoutMs: 20_000, connectTimeoutMs: 20_000, answerBytesMax: 1000 };
    const lane = new PeerLane({ baseUrl, path: '/', ...limits, now: () => 0 });
    closing.unshift(() => lane.close());
    const post = () =>
      new Promise((resolve, failed) =>
        lane.post(Buffer.from('x'), {}, { answered: (status) => setImmediate(resolve, status), failed }),
      );
    await post();
    spoil(fault);

    expect([await post(), await post()]).toEqual([fault, next]);
  });
});
