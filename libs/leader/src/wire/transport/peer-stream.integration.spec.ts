import { createServer, type Server } from 'node:http';
import type { AddressInfo, Socket } from 'node:net';
import { describe, expect, it } from '@jest/globals';
import type { LogIndex, ReplicaId, Term } from '@quorumkit/raft';
import { sharedSecret } from '../signing/shared-secret.js';
import { SystemClock } from '../../primitives/clock.js';
import { StreamHost } from '../stream/stream-host.js';
import { describePeerTransport } from '../../testing/peer-transport-conformance.js';
import { HttpPeerTransport, WrongPeerError } from './http-peer-transport.js';
import { encodeEnvelope } from './message-codec.js';
import { bootHeader } from './peer-processes.js';
import { peerStreamPath, peerStreamSecret, peerStreamService } from './peer-stream.js';
import { listenOnLoopback } from '../../../test/loopback.js';

const auth = sharedSecret('a secret of sixteen or more'.replaceAll(' ', '-'));
const secret = peerStreamSecret(auth, 'g') as Uint8Array;
const heartbeat = { kind: 'heartbeatRequest', requestId: 1, term: 1 as Term, commitIndex: 0 as LogIndex } as const;

/** Creates three members. `single` counts the messages that arrived as plain HTTP requests. */
async function members(withStreams: readonly string[] = ['a', 'b', 'c']) {
  const ids = ['a', 'b', 'c'];
  const transports = new Map<string, HttpPeerTransport>();
  const servers = new Map<string, { server: Server; sockets: Set<Socket> }>();
  const single = { calls: 0, streamed: 0 };
  for (const id of ids) {
    const sockets = new Set<Socket>();
    const server = createServer((request, response) => {
      if (request.method !== 'POST') {
        response.writeHead(404).end();
        return;
      }
      const chunks: Buffer[] = [];
      request.on('data', (chunk: Buffer) => chunks.push(chunk));
      request.on('end', () => {
        single.calls += 1;
        transports
          .get(id)
          ?.receive(Buffer.concat(chunks), request.socket, request.headers[bootHeader])
          .then((result) => response.writeHead(result === undefined ? 204 : 200).end(result))
          .catch((error: Error) => response.writeHead(403).end(error.message));
      });
    });
    server.on('connection', (socket: Socket) => sockets.add(socket));
    if (withStreams.includes(id)) {
      const service = peerStreamService({
        group: 'g',
        self: id,
        secret,
        transport: () => transports.get(id),
        speaker: () => ({ bootId: `boot of ${id}`.replaceAll(' ', '-'), group: undefined }),
        failed: (error) => {
          throw error;
        },
      });
      const serve: typeof service.serve = (call) => {
        single.streamed += 1;
        service.serve(call);
      };
      StreamHost.of(server).serve(peerStreamPath('g'), { ...service, serve });
    }
    await listenOnLoopback(server);
    servers.set(id, { server, sockets });
  }
  const urlOf = (id: string): string => `http://127.0.0.1:${(servers.get(id)?.server.address() as AddressInfo).port}`;
  const list = ids.map((id) => ({ id, url: urlOf(id), priority: 1 }));
  for (const self of ids)
    transports.set(
      self,
      new HttpPeerTransport({
        group: 'g',
        self,
        members: list,
        auth,
        streamSecret: secret,
        clock: new SystemClock(),
        bootId: `boot-of-${self}`,
      }),
    );
  const kill = async (id: string): Promise<void> => {
    const { server, sockets } = servers.get(id) as { server: Server; sockets: Set<Socket> };
    for (const socket of sockets) socket.destroy();
    if (server.listening) await new Promise((resolve) => server.close(resolve));
    await transports.get(id)?.close();
  };
  const dispose = async (): Promise<void> => {
    for (const id of ids) await kill(id);
  };
  return { transports, kill, dispose, single };
}

/** Sends requests from member `a` to `b` until one uses the persistent connection, or `callsMax` used plain HTTP. */
async function exchange(
  { transports, single }: Awaited<ReturnType<typeof members>>,
  callsMax = Infinity,
): Promise<void> {
  const [a, b] = [transports.get('a'), transports.get('b')] as [HttpPeerTransport, HttpPeerTransport];
  const quiet = { peerGone: () => undefined, dropped: () => undefined };
  let onResponse = 0;
  a.open({ ...quiet, message: () => (onResponse += 1) });
  b.open({
    ...quiet,
    message: (to, { requestId, term }) =>
      b.send({ from: 'b' as ReplicaId, to, message: { kind: 'heartbeatResponse', requestId, term } }),
  });
  for (let requestId = 1; single.streamed === 0 && single.calls < callsMax; requestId++) {
    a.send({ from: 'a' as ReplicaId, to: 'b' as ReplicaId, message: { ...heartbeat, requestId } });
    while (onResponse < requestId) await new Promise((resolve) => setTimeout(resolve, 1));
  }
}

describePeerTransport('HttpPeerTransport over streams', async () => {
  const group = await members();
  await exchange(group);
  return group;
});

describe('members that can send Raft messages over a persistent connection (a stream)', () => {
  it('fall back to plain HTTP requests for a member that does not support streams', async () => {
    const group = await members(['a', 'c']);

    await exchange(group, 20);

    expect(group.single).toEqual({ calls: 20, streamed: 0 });
    await group.dispose();
  });

  it('accept only messages whose sender is the member that opened the stream', async () => {
    const { transports, dispose } = await members();
    const body = encodeEnvelope({ from: 'c' as ReplicaId, to: 'a' as ReplicaId, message: heartbeat });

    const received = transports.get('a')?.receive(body, undefined, 'boot', undefined, 'b');

    await expect(received).rejects.toThrow(WrongPeerError);
    await dispose();
  });
});
