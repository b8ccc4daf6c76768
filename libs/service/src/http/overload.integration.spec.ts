import { once } from 'node:events';
import type { Server, ServerResponse } from 'node:http';
import { type AddressInfo, connect, type Socket } from 'node:net';
import { Readable } from 'node:stream';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { afterEach, describe, expect, it, jest } from '@jest/globals';
import { until } from '@toystore/harness';

import { exchangeRaw } from '../testing/raw-http.js';
import { createHardenedServer, type RequestHandler } from './server-factory.js';

const sendTimeoutMs = 60_000;
const limits = {
  headersTimeoutMs: 100_000,
  requestTimeoutMs: 100_000,
  keepAliveTimeoutMs: 100_000,
  sendTimeoutMs,
  targetBytesMax: 4096,
  headersMax: 100,
};
/** More than the kernel buffers for a connection. */
const largeBody = Buffer.alloc(64 * 1024 * 1024);
const get = (path: string): string => `GET ${path} HTTP/1.1\r\nHost: x\r\n\r\n`;

let server: Server;
let port: number;
let clients: Socket[] = [];

async function listen(handler: RequestHandler): Promise<void> {
  jest.useFakeTimers({
    doNotFake: ['nextTick', 'setImmediate', 'setTimeout', 'clearTimeout', 'performance', 'hrtime'],
  });
  server = createHardenedServer(handler, { kind: 'public', limits });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  ({ port } = server.address() as AddressInfo);
}

function send(requests: string): Socket {
  const client = connect(port, '127.0.0.1').on('error', () => undefined);
  clients.push(client);
  client.write(requests);
  return client;
}

async function open(requests: string): Promise<{ client: Socket; accepted: Socket }> {
  const client = send(requests);
  const [accepted] = (await once(server, 'connection')) as [Socket];
  return { client, accepted };
}

async function turns(count: number): Promise<void> {
  for (let turn = 0; turn < count; turn++) await nextTurn();
}

afterEach(async () => {
  for (const client of clients) client.destroy();
  clients = [];
  server.closeAllConnections();
  await once(server.close(), 'close');
  jest.useRealTimers();
});

describe('a public server whose open connections send requests without a pause', () => {
  it.each([
    [50, 50],
    [10, 100],
    [100, 10],
  ])(
    'serves at most two requests for each of %i of them before it has served %i newcomers',
    async (count, newCount) => {
      const served = { '/open': 0, '/new': 0 };
      let servedBeforeLastNewcomer = 0;
      await listen((request, response) => {
        served[request.url as keyof typeof served] += 1;
        if (request.url === '/new') servedBeforeLastNewcomer = served['/open'];
        response.end();
      });
      for (let number = 0; number < count; number++) {
        const { client } = await open(get('/open'));
        client.on('data', () => client.write(get('/open')));
      }

      served['/open'] = 0;
      for (let number = 0; number < newCount; number++) send(get('/new'));
      await until(() => served['/new'] === newCount);

      expect(servedBeforeLastNewcomer).toBeLessThanOrEqual(2 * count);
    },
  );
});

describe('a public server with waiting requests', () => {
  it.each(['/health/live', '/health/ready'])('serves %s before them', async (probe) => {
    const started: unknown[] = [];
    await listen((request, response) => (started.push(request.url), response.end()));
    const idle: Socket[] = [];
    for (let number = 0; number < 100; number++) idle.push((await open('')).client);

    for (const client of idle) client.write(get(client === idle.at(-1) ? probe : '/'));
    await until(() => started.length === idle.length);

    expect(started.indexOf(probe)).toBeLessThan(idle.length / 2);
  });
});

describe('a public server with pipelined requests', () => {
  it('builds one response for a connection that reads nothing', async () => {
    let builtCount = 0;
    await listen((_request, response) => (builtCount++, response.end(largeBody)));

    const { accepted } = await open(get('/').repeat(50));
    await until(() => builtCount > 0);
    await turns(100);

    expect(builtCount).toBe(1);
    expect(accepted.writableLength).toBeLessThan(largeBody.length + 1024);
  });

  it.each([
    ['GET', get('/')],
    ['POST', `POST / HTTP/1.1\r\nHost: x\r\nContent-Length: 100\r\n\r\n${'x'.repeat(100)}`],
  ])('stops reading %s requests behind one that waits for its response', async (_, request) => {
    let isStarted = false;
    await listen(() => (isStarted = true));

    const { accepted } = await open(request.repeat(20_000));
    await until(() => isStarted);
    await turns(100);

    expect(accepted.bytesRead).toBeLessThanOrEqual(3 * 64 * 1024);
  });

  it('responds to thousands of them in order', async () => {
    await listen((request, response) => response.end(request.url));
    const paths = Array.from({ length: 1500 }, (_, number) => `/${number}/${'x'.repeat(100)}`);

    const { responses } = await exchangeRaw(port, paths.map(get).join(''), { count: paths.length });

    expect(responses.map(({ body }) => body)).toEqual(paths);
  }, 60_000);
});

describe('the send timeout', () => {
  it.each([
    ['is silent', ''],
    ['keeps sending', get('/')],
  ])('closes a connection that reads nothing and %s', async (_, more) => {
    await listen((_request, response) => response.end(largeBody));
    const { client, accepted } = await open(get('/'));
    await until(() => accepted.writableLength > 0);

    let elapsedMs = 0;
    for (; !accepted.destroyed && elapsedMs < 10 * sendTimeoutMs; elapsedMs += 1000) {
      client.write(more);
      await turns(3);
      jest.advanceTimersByTime(1000);
    }

    expect(accepted.destroyed).toBe(true);
    expect(elapsedMs).toBeGreaterThanOrEqual(sendTimeoutMs);
  });

  it('lets a slow reader take many times as long for one response', async () => {
    const slices = Array.from({ length: 1024 }, () => largeBody.subarray(0, largeBody.length / 1024));
    await listen((_request, response) => Readable.from(slices).pipe(response));
    const { client } = await open(get('/'));
    let receivedBytes = 0;
    let pauseCount = 0;

    for await (const chunk of client as AsyncIterable<Buffer>) {
      receivedBytes += chunk.length;
      if (receivedBytes >= largeBody.length) break;
      if (receivedBytes < ((pauseCount + 1) * largeBody.length) / 4) continue;
      pauseCount += 1;
      jest.advanceTimersByTime(sendTimeoutMs - 2000);
    }

    expect([receivedBytes >= largeBody.length, pauseCount]).toEqual([true, 3]);
  });

  it.each<[string, (response: ServerResponse) => unknown]>([
    ['a response that has not begun', () => undefined],
    ['an idle stream', (response) => response.write('first event')],
  ])('does not apply to %s', async (_, begin) => {
    let pending: ServerResponse | undefined;
    await listen((_request, response) => begin((pending = response)));
    const { client, accepted } = await open(get('/'));
    let received = '';
    client.on('data', (chunk) => (received += String(chunk)));
    await until(() => pending !== undefined && accepted.writableLength === 0);

    jest.advanceTimersByTime(10 * sendTimeoutMs);

    expect(accepted.destroyed).toBe(false);
    pending?.end('last');
    await until(() => received.includes('last'));
  });
});
