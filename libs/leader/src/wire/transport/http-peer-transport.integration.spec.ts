import { describe, expect, it } from '@jest/globals';
import { type Server, createServer } from 'node:http';
import type { Socket } from 'node:net';
import type { Envelope, LogIndex, Message, ReplicaId, Term } from '@quorumkit/raft';
import { PeerIdentities, type OtherGroup } from '../group-id/peer-identities.js';
import { GroupIdentity } from '../group-id/group-identity.js';
import { groupHeader } from '../group-id/introduction.js';
import { SystemClock } from '../../primitives/clock.js';
import { ManualClock } from '../../testing/manual-clock.js';
import { describePeerTransport } from '../../testing/peer-transport-conformance.js';
import { HttpPeerTransport, type HttpPeerTransportOptions, WrongPeerError } from './http-peer-transport.js';
import { decodeEnvelope, encodeEnvelope } from './message-codec.js';
import { bootHeader, type SecondProcess } from './peer-processes.js';
import { listenOnLoopback } from '../../../test/loopback.js';

/** Starts a plain HTTP server that passes each request body to the transport, as the Nest controller does. */
async function listen(
  ofTransport: () => HttpPeerTransport | undefined,
): Promise<{ readonly server: Server; readonly url: string }> {
  const server = createServer((request, response) => {
    const chunks: Buffer[] = [];
    request.on('data', (chunk: Buffer) => chunks.push(chunk));
    request.on('end', () => {
      ofTransport()
        ?.receive(Buffer.concat(chunks), request.socket, request.headers[bootHeader])
        .then((result) => response.writeHead(result === undefined ? 204 : 200).end(result))
        .catch((error: Error) => response.writeHead(403).end(error.message));
    });
  });
  return { server, url: await listenOnLoopback(server) };
}

async function stop(server: Server): Promise<void> {
  server.closeAllConnections();
  if (server.listening) await new Promise((resolve) => server.close(resolve));
}

function transportOf(
  self: string,
  options: Pick<HttpPeerTransportOptions, 'members'> & Partial<HttpPeerTransportOptions>,
): HttpPeerTransport {
  const clock = new SystemClock();
  return new HttpPeerTransport({ group: 'g', self, auth: 'none', clock, bootId: `boot of ${self}`, ...options });
}

async function threeMembers() {
  const ids = ['a', 'b', 'c'];
  const transports = new Map<string, HttpPeerTransport>();
  const servers = new Map(
    await Promise.all(ids.map(async (id) => [id, await listen(() => transports.get(id))] as const)),
  );
  const members = ids.map((id) => ({ id, url: servers.get(id)?.url ?? '', priority: 1 }));
  for (const self of ids) transports.set(self, transportOf(self, { members }));
  const kill = async (id: string): Promise<void> => {
    await stop(servers.get(id)?.server as Server);
    await transports.get(id)?.close();
  };
  const dispose = async (): Promise<void> => {
    for (const id of ids) await kill(id);
  };
  return { transports, kill, dispose, members };
}

describePeerTransport('HttpPeerTransport', threeMembers);

describe('HttpPeerTransport', () => {
  const heartbeat = (from: string, to: string): Buffer =>
    encodeEnvelope({
      from: from as ReplicaId,
      to: to as ReplicaId,
      message: { kind: 'heartbeatRequest', requestId: 1, term: 1 as Term, commitIndex: 0 as LogIndex },
    });

  const rejected: [string, Buffer, RegExp][] = [
    ['a message that names the receiver as its sender', heartbeat('a', 'a'), /from "a", which is this replica/],
    ['a message for another member', heartbeat('b', 'c'), /for "c", but this is a/],
  ];
  it.each(rejected)('rejects %s', async (_, body, why) => {
    const { transports, dispose } = await threeMembers();

    const received = transports.get('a')?.receive(body, undefined);

    await expect(received).rejects.toThrow(WrongPeerError);
    await expect(received).rejects.toThrow(why);
    await dispose();
  });

  it('accepts messages from a limited number of unknown senders, which may be members that its log does not list yet', async () => {
    const { transports, dispose } = await threeMembers();
    const a = transports.get('a') as HttpPeerTransport;
    const received: string[] = [];
    a.open({ message: (from) => void received.push(from), peerGone: () => undefined, dropped: () => undefined });
    const onResponse = a.receive(heartbeat('z', 'a'), undefined);
    a.send({
      from: 'a' as ReplicaId,
      to: 'z' as ReplicaId,
      message: { kind: 'heartbeatResponse', requestId: 1, term: 1 as Term },
    });

    expect((await onResponse)?.length).toBeGreaterThan(10);
    expect(received).toEqual(['z']);
    for (let count = 1; count < 32; count++) void a.receive(heartbeat(`z${count}`, 'a'), undefined);
    await expect(a.receive(heartbeat('one too many', 'a'), undefined)).rejects.toThrow(WrongPeerError);
    await dispose();
  });

  it('reaches members that joined later, and members whose address changed', async () => {
    const { transports, dispose, members } = await threeMembers();
    const d = await listen(() => transports.get('d'));
    const arrived: string[] = [];
    transports.set(
      'd',
      new HttpPeerTransport({
        group: 'g',
        self: 'd',
        members,
        auth: 'none',
        clock: new SystemClock(),
        bootId: 'boot of d',
      }),
    );
    transports
      .get('d')
      ?.open({ message: (from) => void arrived.push(from), peerGone: () => undefined, dropped: () => undefined });
    const a = transports.get('a') as HttpPeerTransport;
    a.open({ message: () => undefined, peerGone: () => undefined, dropped: () => undefined });
    const message = { kind: 'heartbeatRequest', requestId: 1, term: 1 as Term, commitIndex: 0 as LogIndex } as const;

    for (const url of ['http://127.0.0.1:9', d.url]) {
      a.reach([...members, { id: 'd', url }]);
      a.send({ from: 'a' as ReplicaId, to: 'd' as ReplicaId, message });
    }
    while (arrived.length === 0) await new Promise((resolve) => setImmediate(resolve));

    expect(arrived).toEqual(['a']);
    await transports.get('d')?.close();
    await stop(d.server);
    await dispose();
  });

  it('replaces connections on which responses have stopped arriving', async () => {
    const requests: Buffer[] = [];
    const connections = new Set<Socket>();
    const server = createServer((request) => {
      connections.add(request.socket);
      request.on('data', (chunk: Buffer) => requests.push(chunk));
    });
    const url = await listenOnLoopback(server);
    const members = [
      { id: 'a', url: 'http://127.0.0.1:1', priority: 1 },
      { id: 'b', url, priority: 1 },
    ];
    const clock = new ManualClock();
    const transport = transportOf('a', { members, clock, controlTimeoutMs: 1000 });
    const beat = (requestId: number): void =>
      transport.send({
        from: 'a' as ReplicaId,
        to: 'b' as ReplicaId,
        message: { kind: 'heartbeatRequest', requestId, term: 1 as Term, commitIndex: 0 as LogIndex },
      });
    const arrived = async (count: number): Promise<void> => {
      while (requests.length < count) await new Promise((resolve) => setImmediate(resolve));
    };

    for (let requestId = 1; requestId <= 5; requestId++) beat(requestId);
    await arrived(2);
    clock.jump(1001);
    beat(6);
    await arrived(3);

    expect(connections.size).toBe(2);
    expect(decodeEnvelope(requests[2] as Buffer).message.requestId).toBe(6);
    await transport.close();
    await stop(server);
  });

  it('signs every request for the specific member that receives it', async () => {
    const calls: unknown[] = [];
    const { members, dispose } = await threeMembers();
    const transport = transportOf('a', {
      members,
      auth: {
        sign: ({ method, path, receiver, body }) => ({
          'x-signed': String(calls.push({ method, path, receiver, bytes: body.length })),
        }),
      },
    });
    const envelope: Envelope = {
      from: 'a' as ReplicaId,
      to: 'b' as ReplicaId,
      message: { kind: 'timeoutNowRequest', requestId: 1, term: 1 as Term },
    };

    transport.send(envelope);

    expect(calls).toEqual([
      { method: 'POST', path: '/raft/g/messages', receiver: 'b', bytes: encodeEnvelope(envelope).length },
    ]);
    await transport.close();
    await dispose();
  });

  const foreign: [string, Partial<Envelope>, Partial<Message>][] = [
    ['another member', { from: 'c' as ReplicaId }, {}],
    ['another request', {}, { requestId: 2 }],
    ['no request, because its body is itself a request', {}, { kind: 'heartbeatRequest', commitIndex: 0 as LogIndex }],
  ];
  it.each(foreign)('ignores a response that belongs to %s', async (_, envelope, message) => {
    const result = { kind: 'heartbeatResponse', requestId: 1, term: 1 as Term, ...message } as Message;
    const body = encodeEnvelope({ from: 'b' as ReplicaId, to: 'a' as ReplicaId, message: result, ...envelope });
    const server = createServer((request, response) => {
      request.resume().on('end', () => response.writeHead(200).end(body));
    });
    const url = await listenOnLoopback(server);
    const urls = ['http://127.0.0.1:1', url];
    const members = ['a', 'b'].map((id, position) => ({ id, url: urls[position] as string, priority: 1 }));
    const a = transportOf('a', { members });
    const taken: Message[] = [];
    const dropped = new Promise<string>((resolve) =>
      a.open({
        message: (_from, each) => {
          taken.push(each);
          resolve('it was taken');
        },
        peerGone: () => undefined,
        dropped: ({ why }) => resolve(why),
      }),
    );

    a.send({
      from: 'a' as ReplicaId,
      to: 'b' as ReplicaId,
      message: { kind: 'heartbeatRequest', requestId: 1, term: 1 as Term, commitIndex: 0 as LogIndex },
    });

    expect(await dropped).toBe('the response does not match the request');
    expect(taken).toEqual([]);
    await a.close();
    await stop(server);
  });

  it('reports when the address of a member leads to another group, and ignores responses from there', async () => {
    const server = createServer((request, response) => {
      request.resume().on('end', () => {
        const result = {
          from: 'b',
          to: 'a',
          message: { kind: 'heartbeatResponse', requestId: 1, term: 9 },
        } as Envelope;
        response.writeHead(200, { [groupHeader]: 'theirs http://b.invalid' }).end(encodeEnvelope(result));
      });
    });
    const url = await listenOnLoopback(server);
    const clock = new SystemClock();
    const found: OtherGroup[] = [];
    const peerIdentities = new PeerIdentities(
      new GroupIdentity('ours'),
      'http://a.invalid',
      () => clock.now(),
      (other) => found.push(other),
    );
    const members = [{ id: 'b', url, priority: 1 }];
    const a = transportOf('a', { members, clock, bootId: 'a', peerIdentities });
    const received = await new Promise<string>((resolve) => {
      a.open({ message: resolve, peerGone: resolve, dropped: ({ why }) => resolve(why) });
      a.send(decodeEnvelope(heartbeat('a', 'b')));
    });

    expect(received).toBe(`${url} belongs to group theirs`);
    expect(found).toEqual([{ peer: 'b', url, theirs: 'theirs', own: 'ours' }]);
    await a.close();
    await stop(server);
  });

  describe('when two processes have the same member id', () => {
    const found: SecondProcess[] = [];
    const transportOfA = (urlOfB: string): HttpPeerTransport => {
      found.length = 0;
      return transportOf('a', {
        members: [
          { id: 'a', url: 'http://127.0.0.1:1', priority: 1 },
          { id: 'b', url: urlOfB, priority: 1 },
        ],
        onSecondProcess: (second) => found.push(second),
      });
    };
    const receiver = { message: () => undefined, peerGone: () => undefined, dropped: () => undefined };

    it('reports the conflict if the two processes send requests alternately', async () => {
      const a = transportOfA('http://127.0.0.1:1');
      a.open(receiver);

      for (const boot of ['P', 'Q', 'P', 'Q', 'P', 'Q']) void a.receive(heartbeat('b', 'a'), undefined, boot);

      expect(found).toEqual([{ peer: 'b', boots: ['Q', 'P'] }]);
      await a.close();
    });

    it('reports the duplicate id if it receives responses from one of the processes and requests from the other', async () => {
      const calls: unknown[] = [];
      const server = createServer((request, response) => {
        calls.push(request.headers[bootHeader]);
        request.resume().on('end', () => response.writeHead(204, { [bootHeader]: 'P' }).end());
      });
      const a = transportOfA(await listenOnLoopback(server));
      let responses = 0;
      a.open(receiver);

      for (let requestId = 1; found.length === 0 && responses < 100; requestId++) {
        void a.receive(heartbeat('b', 'a'), undefined, 'Q');
        a.send({
          from: 'a' as ReplicaId,
          to: 'b' as ReplicaId,
          message: { kind: 'heartbeatRequest', requestId, term: 1 as Term, commitIndex: 0 as LogIndex },
        });
        while (calls.length === responses) await new Promise((resolve) => setImmediate(resolve));
        responses = calls.length;
      }

      expect(found).toEqual([{ peer: 'b', boots: expect.arrayContaining(['P', 'Q']) }]);
      expect(new Set(calls)).toEqual(new Set(['boot of a']));
      await a.close();
      await stop(server);
    });
  });
});
