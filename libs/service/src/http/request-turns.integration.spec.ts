import { once } from 'node:events';
import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import { type AddressInfo, connect, type Socket } from 'node:net';
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';
import { afterEach, describe, expect, it } from '@jest/globals';
import { until } from '@toystore/harness';

import { parseResponses } from '../testing/raw-http.js';
import { drainServer } from './drain.js';
import type { ArrivalLimits } from './request-turns.js';
import { createHardenedServer, respondToClientError, type ServerOptions } from './server-factory.js';

const patient: ArrivalLimits = { headersTimeoutMs: 100_000, requestTimeoutMs: 100_000 };
const strict: ArrivalLimits = { headersTimeoutMs: 300, requestTimeoutMs: 400 };

const head = (line: string, headers = ''): string => `${line} HTTP/1.1\r\nHost: x\r\n${headers}\r\n`;
const post = (path: string, headers = ''): string => `${head(`POST ${path}`, `${headers}Content-Length: 4\r\n`)}body`;
const chunked = (path: string): string => head(`POST ${path}`, 'Transfer-Encoding: chunked\r\n');
const upgrade = (protocol: string): string => `Connection: upgrade\r\nUpgrade: ${protocol}\r\n`;

let server: Server;
let client: Socket;
let accepted: Socket;
let received: Buffer;
/** The targets of the requests that the handler has read completely. */
let executed: string[];
let startedCount: number;
let held: ServerResponse | undefined;
let clientErrorCount: number;

/** Connects to a server that leaves the response to `/held` to the test, and responds to `/early` before its body. */
async function open(kind: ServerOptions['kind'], arrival: ArrivalLimits): Promise<void> {
  [received, executed, held, startedCount, clientErrorCount] = [Buffer.alloc(0), [], undefined, 0, 0];
  const limits = { keepAliveTimeoutMs: 100_000, sendTimeoutMs: 100_000, targetBytesMax: 4096, headersMax: 100 };
  server = createHardenedServer(
    (request, response) => {
      startedCount += 1;
      if (request.url === '/early') return void response.end();
      request.resume().on('end', () => {
        executed.push(request.url ?? '');
        if (request.url === '/held') held = response.setHeader('content-length', 4);
        else response.end(request.url);
      });
    },
    { kind, limits: { ...limits, ...arrival } },
  );
  server.on('clientError', (error, socket) => (clientErrorCount++, respondToClientError(error, socket as Socket)));
  Object.assign(server, { shouldUpgradeCallback: ({ headers }: IncomingMessage) => headers.upgrade === 'stream' });
  server.on('upgrade', (_request, socket) => socket.write('HTTP/1.1 101 Switching Protocols\r\n\r\n'));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  client = connect({ port: (server.address() as AddressInfo).port, host: '127.0.0.1', noDelay: true });
  client.on('error', () => undefined).on('data', (chunk: Buffer) => (received = Buffer.concat([received, chunk])));
  [[accepted]] = (await Promise.all([once(server, 'connection'), once(client, 'connect')])) as [[Socket], unknown];
}

/** Sends bytes, and waits until the server has read them. */
async function send(bytes: string): Promise<void> {
  const bytesRead = accepted.bytesRead + bytes.length;
  client.write(bytes);
  await until(() => accepted.destroyed || accepted.bytesRead >= bytesRead);
}

async function release(rest = 'held'): Promise<void> {
  await until(() => held !== undefined);
  held?.end(rest);
}

async function statusesAtClose(): Promise<number[]> {
  await until(() => client.closed);
  return parseResponses(received).map(({ status }) => status);
}

afterEach(async () => {
  client.destroy();
  accepted.destroy();
  await new Promise((resolve) => server.close(resolve));
});

describe.each(['public', 'internal'] as const)('a connection to a server of the kind %s', (kind) => {
  describe.each([
    ['a space in its URL', head('GET /red kite'), 400],
    ['a malformed header', head('GET /', 'A : b\r\n'), 400],
    ['oversized headers', head('GET /', `A: ${'b'.repeat(17_000)}\r\n`), 431],
    ['too many headers', head('GET /', 'A: b\r\n'.repeat(101)), 431],
    ['a long URL', head(`GET /${'a'.repeat(5000)}`), 414],
    ['a malformed chunk', `${chunked('/bad')}zz\r\n`, 400],
    ['oversized chunk extensions', `${chunked('/bad')}1;${'a'.repeat(17_000)}\r\n`, 413],
    ['an unknown expectation', post('/bad', 'Expect: more\r\n'), 417],
    ['a long URL and a malformed chunk', `${chunked(`/${'a'.repeat(5000)}`)}zz\r\n`, 414],
    ['the version 2.0', 'GET / HTTP/2.0\r\nHost: x\r\n\r\n', 505],
    ['the method CONNECT', head('CONNECT x:1'), 405],
  ])('whose later request has %s', (_, bad, status) => {
    it('responds to running and waiting requests first, and executes nothing behind them', async () => {
      await open(kind, patient);

      await send(post('/held') + post('/waiting') + bad + post('/behind'));
      await release();

      expect(await statusesAtClose()).toEqual([200, 200, status]);
      expect(executed).toEqual(['/held', '/waiting']);
    });

    it('completes a response that has begun', async () => {
      await open(kind, patient);
      await send(post('/held'));
      await until(() => held !== undefined);
      held?.write('he');

      await send(bad);
      await release('ld');

      expect(await statusesAtClose()).toEqual([200, status]);
      expect(parseResponses(received)[0]?.body).toBe('held');
    });
  });

  it('gives a request its own response and then closes, if data follows although it is the last', async () => {
    await open(kind, patient);

    await send(post('/held', 'Connection: close\r\n') + post('/behind'));
    await send(post('/behind'));
    await release();

    expect([await statusesAtClose(), executed]).toEqual([[200], ['/held']]);
  });

  it('stays open for a client that offers h2c with every request, as that of Java does', async () => {
    await open(kind, patient);

    for (const count of [1, 2]) {
      await send(post('/', upgrade('h2c')));
      await until(() => parseResponses(received).length === count);
    }
    await send(post('/last', 'Connection: close\r\n'));

    expect(await statusesAtClose()).toEqual([200, 200, 200]);
  });

  it.each([
    ['headers', 'POST /bad HT'],
    ['body', post('/bad').slice(0, -1)],
  ])('responds to earlier requests first if the client half-closes within the %s', async (_, part) => {
    await open(kind, patient);

    client.end(post('/held') + part);
    await until(() => clientErrorCount > 0);
    await release();

    expect(await statusesAtClose()).toEqual([200, 400]);
    expect(executed).toEqual(['/held']);
  });

  it('responds to a running request before a malformed one while the server shuts down', async () => {
    await open(kind, patient);
    await send(post('/held') + head('GET /red kite'));
    await until(() => held !== undefined);

    const drained = drainServer(server, 100_000);
    await release();

    expect([await statusesAtClose(), await drained]).toEqual([[200, 400], true]);
  });

  it('stops reading a flood behind a malformed request', async () => {
    await open(kind, patient);

    client.write(post('/held') + '\0'.repeat(8 * 1024 * 1024));
    await until(() => accepted.isPaused());
    for (let turn = 0; turn < 100; turn++) await nextTurn();

    expect(accepted.bytesRead).toBeLessThan(2 * 1024 * 1024);
  });

  it.each([
    ['stalls', ''],
    ['is malformed', 'zz\r\n'],
  ])('sends no second response to a request whose body %s after its response', async (_, rest) => {
    await open(kind, strict);
    await send(chunked('/early'));
    await until(() => received.length > 0);

    await send(rest);

    expect(await statusesAtClose()).toEqual([200]);
  });

  describe.each([
    ['headers', 10, strict.headersTimeoutMs],
    ['body', -1, strict.requestTimeoutMs],
  ])('with a request whose %s Node.js has timed out behind a running request', (_, cut, timeoutMs) => {
    const [first, rest] = [post('/late').slice(0, cut), post('/late').slice(cut)];

    async function waitBehindHeld(): Promise<void> {
      await open(kind, strict);
      await send(post('/held') + first);
      await until(() => clientErrorCount > 0 && held !== undefined);
    }

    it('serves it if the rest arrives in its turn, and does not time the idle connection out', async () => {
      await waitBehindHeld();

      held?.end('held', () => client.write(rest));
      await until(() => parseResponses(received).length === 2);
      await sleep(2 * timeoutMs);
      await send(post('/last', 'Connection: close\r\n'));

      expect(await statusesAtClose()).toEqual([200, 200, 200]);
    });

    it('responds with 408 after the whole timeout has passed in its turn', async () => {
      await waitBehindHeld();
      const releasedAtMs = performance.now();

      await release();

      expect(await statusesAtClose()).toEqual([200, 408]);
      expect(performance.now() - releasedAtMs).toBeGreaterThanOrEqual(timeoutMs);
    });

    it('does not execute it if the rest arrives while the 408 is being sent', async () => {
      await waitBehindHeld();
      // The socket stays open, as it does until a slow client has taken the response.
      accepted.destroySoon = () => undefined;
      await release();
      await until(() => parseResponses(received).length === 2);

      client.write(rest);
      for (let turn = 0; turn < 100; turn++) await nextTurn();

      expect(executed).toEqual(['/held']);
    });
  });

  it('times out a body that stalls after its headers have waited', async () => {
    await open(kind, strict);
    await send(`${post('/held')}P`);
    await until(() => clientErrorCount > 0);

    await send(post('/late').slice(1, -1));
    await release();

    expect(await statusesAtClose()).toEqual([200, 408]);
  });

  it('times out a sender that trickles behind pipelined requests', async () => {
    await open(kind, strict);

    await send(`${post('/').repeat(100)}GET /`);
    const trickle = setInterval(() => client.write('a'), 50);
    const statuses = await statusesAtClose().finally(() => clearInterval(trickle));

    expect(statuses).toEqual([...Array<number>(100).fill(200), 408]);
  });

  it('serves thousands of requests that have waited for longer than the timeouts', async () => {
    await open(kind, strict);
    const requests = post('/', `A: ${'b'.repeat(100)}\r\n`).repeat(2000) + post('/', 'Connection: close\r\n');

    client.write(post('/held') + requests);
    await sleep(3 * strict.requestTimeoutMs);
    await release();

    expect(await statusesAtClose()).toEqual(Array<number>(2002).fill(200));
  }, 60_000);

  it.each([
    ['request', post('/'), 200],
    ['upgrade', head('GET /', upgrade('stream')), 101],
  ])('accepts the %s that arrived while the server was stalled', async (_, request, status) => {
    await open(kind, strict);
    server.prependOnceListener('clientError', () => client.write(request));

    await until(() => received.length > 0);
    await sleep(2 * strict.requestTimeoutMs);

    expect(parseResponses(received).map((response) => response.status)).toEqual([status]);
  });
});

describe('a waiting request of a public server', () => {
  it.each([
    ['alone', '', [400]],
    ['behind another', post('/'), [200, 400]],
  ])('is not started after it has been rejected %s', async (_, earlier, statuses) => {
    await open('public', patient);

    await send(`${earlier}${chunked('/early')}zz\r\n`);

    expect(await statusesAtClose()).toEqual(statuses);
    expect(startedCount).toBe(statuses.length - 1);
  });
});
