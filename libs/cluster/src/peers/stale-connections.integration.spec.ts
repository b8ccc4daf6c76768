import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import type { AddressInfo, Socket } from 'node:net';
import { HttpService } from '@nestjs/axios';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { LeaderDirectory } from '@quorumkit/leader';
import { AxiosTransport } from '../calls/axios-transport.js';
import { callLeader } from '../calls/call-leader.js';

describe('calls to a peer whose open connections have become useless', () => {
  const call = { method: 'GET', path: '/', deadlineMs: 20_000 } as const;
  const status = {
    id: 'a',
    term: 1,
    role: 'leader',
    leader: { id: 'a' },
    lastLogIndex: 1,
    lastLogTerm: 1,
    leaderContactAgeMs: 0,
  };
  const sockets = new Map<Socket, number | 'silent'>();
  const spoil = (fault: number | 'silent') => sockets.forEach((_, socket) => sockets.set(socket, fault));
  const fillPool = () => Promise.all([1, 2, 3].map(async () => (await transport.request(call)).status));
  let server: Server;
  let url: string;
  let transport: AxiosTransport;

  beforeEach(async () => {
    sockets.clear();
    server = createServer({ keepAliveTimeout: 60_000 }, ({ socket }, response) => {
      const outcome = sockets.get(socket) ?? 200;
      sockets.set(socket, outcome);
      if (outcome !== 'silent') response.writeHead(outcome).end(JSON.stringify(status));
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    transport = new AxiosTransport(new HttpService(), { baseUrl: url, receiver: 'a', connections: 3 });
    await fillPool();
  });

  afterEach(async () => {
    await transport.close();
    server.close().closeAllConnections();
  });

  it.each([401, 'silent'] as const)('use new connections after one was %s', async (fault) => {
    spoil(fault);

    await Promise.allSettled([transport.request({ ...call, deadlineMs: fault === 401 ? 20_000 : 50 })]);

    expect(await fillPool()).toEqual([200, 200, 200]);
  });

  it('keep their connections after an ordinary error', async () => {
    spoil(503);
    await fillPool();

    expect(await fillPool()).toEqual([503, 503, 503]);
  });

  it('succeed when they are repeated, even if dead connections fill the pool', async () => {
    const directory = new LeaderDirectory({ group: 'g', members: [{ id: 'a', url, priority: 1 }], auth: 'none' });
    const send = () => callLeader(directory, { ...call, deadlineMs: 10_000 }, (_, sent) => transport.request(sent));
    spoil('silent');

    const calls = [1, 2, 3, 4].map(async () => (await send()).status);

    expect(await Promise.all(calls).finally(() => directory.close())).toEqual([200, 200, 200, 200]);
  });
});
