import { EventEmitter, once } from 'node:events';
import { createServer, type IncomingHttpHeaders, type Server } from 'node:http';
import type { AddressInfo, Socket } from 'node:net';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { HttpService } from '@nestjs/axios';
import { StreamHost } from '@quorumkit/leader/internal';
import type { HttpTransport, TransportCall } from '@toystore/contracts';
import axios, { type InternalAxiosRequestConfig } from 'axios';
import { PeerConnections } from '../peers/peer-connections.js';
import { callStreamPath, callStreamPurpose } from './stream-transport.js';

const deriveKey = (purpose: string): Uint8Array => Buffer.alloc(32, purpose);
const order = { method: 'POST', path: '/toys' } as const;
const gate = new EventEmitter();
const sockets = new Set<Socket>();
let forgotten: Set<unknown>;
let last: { path?: string; headers: IncomingHttpHeaders };
let server: Server;
let url: string;
let http: HttpService;
let transport: HttpTransport;

/** Resolves to how the call has reached the peer. */
const send = async (call: Partial<TransportCall> = {}): Promise<string> =>
  String((await transport.request({ method: 'GET', path: '/toys/tux', deadlineMs: 20_000, ...call })).body);
const intercept = (change: (config: InternalAxiosRequestConfig) => unknown) =>
  http.axiosRef.interceptors.request.use((config) => (change(config), config));

async function untilStreamed(call = {}): Promise<void> {
  const deadline = performance.now() + 20_000;
  while ((await send(call)) !== 'stream') expect(performance.now()).toBeLessThan(deadline);
}

beforeEach(async () => {
  forgotten = new Set();
  server = createServer({ keepAliveTimeout: 60_000 }, ({ url: path, headers, socket }, response) => {
    last = { path, headers };
    if (!forgotten.has(socket) && !path?.endsWith('slow')) response.end('HTTP');
  }).on('connection', (socket) => sockets.add(socket));
  StreamHost.of(server).serve(callStreamPath, {
    purpose: callStreamPurpose,
    host: 'peer',
    secret: deriveKey(callStreamPurpose),
    serve: ({ head, connection, answer }) => {
      const [, path, headers] = JSON.parse(head) as [string, string, IncomingHttpHeaders];
      const respond = (): void => answer(JSON.stringify([200, {}]), Buffer.from('stream'));
      last = { path, headers };
      if (path.endsWith('slow')) gate.once('open', respond);
      else if (path.endsWith('crash')) connection.destroy();
      else if (!forgotten.has(connection)) respond();
    },
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  http = new HttpService(axios.create({ proxy: false }));
  const peers = new PeerConnections(
    http,
    { calling: { deriveKey, sign: () => ({ signature: 'yes' }) } } as never,
    { nodeId: 'frontend' } as never,
  );
  transport = peers.open(
    { id: 'peer', url },
    { connections: 4, streamedReads: '/toys/', stream: { takes: ({ method }) => method === 'POST' } },
  );
  expect(await send()).toBe('HTTP');
  await untilStreamed();
  await untilStreamed(order);
});

afterEach(async () => {
  await transport.close();
  for (const socket of sockets) socket.destroy();
  server.close();
});

describe('while a stream for reads is open', () => {
  it.each([
    ['a read', 'stream', {}],
    ['a list', 'HTTP', { path: '/toys?page=1' }],
    ['a repeated read', 'HTTP', { isRepeat: true }],
  ])("%s uses %s, with the application's default headers", async (_, route, call) => {
    http.axiosRef.defaults.headers.common['X-Tenant'] = 7;

    expect(await send(call)).toBe(route);

    expect([last.headers['x-tenant'], last.headers['content-type']]).toEqual(['7', undefined]);
    expect(last.headers['signature']).toBe(route === 'HTTP' ? 'yes' : undefined);
  });

  it.each(['request', 'response'] as const)('a read uses HTTP only while there is a %s interceptor', async (kind) => {
    const interceptors = http.axiosRef.interceptors[kind];
    let count = 0;
    const id = interceptors.use(<Value>(value: Value): Value => (count++, value));

    expect([await send(), await send(order), count]).toEqual(['HTTP', 'stream', 1]);
    interceptors.eject(id);

    expect(await send()).toBe('stream');
  });

  it('a response interceptor receives the HTTP request of a read', async () => {
    const paths: string[] = [];
    http.axiosRef.interceptors.response.use((response) => (paths.push(response.request.path), response));

    await send();

    expect(paths).toEqual(['/toys/tux']);
  });

  it.each([{ timeout: 20_000 }, { params: { a: 1 } }, { auth: { username: 'a', password: 'b' } }])(
    'a read uses HTTP if the application has the default %j',
    async (settings) => {
      Object.assign(http.axiosRef.defaults, settings);

      expect(await send()).toBe('HTTP');
    },
  );

  it.each<[string, () => object, object]>([
    ['parameters', () => ({ params: { a: 1 } }), { path: '/toys/tux?a=1', headers: { signature: 'yes' } }],
    ['URL', () => ({ url: `${url}/toys/fox` }), { path: '/toys/fox' }],
    ['credentials', () => ({ auth: { username: 'a', password: 'b' } }), { headers: { authorization: 'Basic YTpi' } }],
  ])("an interceptor can set a read's %s", async (_, settings, expected) => {
    intercept((config) => Object.assign(config, settings()));

    await send();

    expect(last).toMatchObject({ ...expected });
  });

  it("an interceptor can set a read's timeout", async () => {
    intercept((config) => (config.timeout = 20));

    await expect(send({ path: '/toys/slow' })).rejects.toThrow('timeout of 20ms');
  });

  it("the application's own calls use HTTP, and its own adapter sees every read", async () => {
    expect((await http.axiosRef.get(`${url}/toys/tux`)).data).toBe('HTTP');

    http.axiosRef.defaults.adapter = async (config) => ({
      status: 200,
      statusText: '',
      headers: {},
      data: 'own',
      config,
    });

    expect(await send()).toBe('own');
  });

  it('a read that times out fails no order', async () => {
    const isWaitingAtGate = once(gate, 'newListener');
    const placed = send({ ...order, path: '/slow' });
    await isWaitingAtGate;

    await expect(send({ path: '/toys/slow', deadlineMs: 1500 })).rejects.toMatchObject({ code: 'DEADLINE_EXCEEDED' });
    gate.emit('open');

    expect(await placed).toBe('stream');
  });

  it('a broken stream fails a read as a broken connection does', async () => {
    await expect(send({ path: '/toys/crash' })).rejects.toMatchObject({ code: 'CONNECTION_FAILED', definite: false });
  });

  it.each(['/toys/tux', '/toys'])(
    'forgotten connections to a single peer fail only the first call, to %s',
    async (path) => {
      forgotten = new Set(sockets);

      await expect(send({ path, deadlineMs: 100 })).rejects.toMatchObject({ code: 'DEADLINE_EXCEEDED' });

      expect(await send()).toBe('HTTP');
      await untilStreamed();
    },
  );
});
