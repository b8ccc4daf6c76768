import { readFileSync } from 'node:fs';
import http, { createServer, type IncomingMessage, request, type Server } from 'node:http';
import https from 'node:https';
import { type AddressInfo, connect, type Socket } from 'node:net';
import { text as textOf } from 'node:stream/consumers';
import { describe, expect, it } from '@jest/globals';
import { TestAuthority, until } from '@toystore/harness';
import type { HostedCall } from './hosted-stream.js';
import { StreamCaller } from './stream-caller.js';
import { StreamHost } from './stream-host.js';
import { afterTest, temporaryFolder } from '../../../test/after-test.js';
import { listenOnLoopback } from '../../../test/loopback.js';

const secret = Buffer.alloc(32, 7);
const path = '/of/tests';

async function listen(server = createServer((_, response) => response.end('an ordinary answer'))) {
  const sockets = new Set<Socket>();
  server.on('connection', (socket: Socket) => sockets.add(socket));
  const url = await listenOnLoopback(server);
  afterTest(() => {
    for (const socket of sockets) socket.destroy();
    return new Promise((resolve) => server.close(resolve));
  });
  return { server, baseUrl: url };
}

function serveAt(server: Server, serve: (call: HostedCall) => void, more = {}): StreamHost {
  const host = StreamHost.of(server);
  host.serve(path, { purpose: 'tests', host: 'b', secret, serve, ...more });
  return host;
}

function callerOf(baseUrl: string, more = {}) {
  const time = { now: 0 };
  const parties = { purpose: 'tests', caller: 'a', host: 'b' };
  // While `time` stands still, an attempt that has timed out is never repeated.
  const openTimeoutMs = 30_000;
  const caller = new StreamCaller({ baseUrl, path, secret, parties, openTimeoutMs, now: () => time.now, ...more });
  afterTest(() => caller.close());
  return { caller, time };
}

const call = (caller: StreamCaller, head: string, body = Buffer.alloc(0)): Promise<string> =>
  new Promise((resolve, reject) =>
    caller.call(head, body, { answered: (response, bytes) => resolve(`${response} ${bytes.length}`), failed: reject }),
  );

const echo = ({ head, body, caller, answer: response }: HostedCall): void => response(`${head} of ${caller}`, body);

describe('a multiplexed stream connection between two processes', () => {
  it('carries large and small calls, and delivers responses in any order', async () => {
    const { server, baseUrl } = await listen();
    const held: HostedCall[] = [];
    serveAt(server, (each) => (each.head === 'first' ? held.push(each) : echo(each)));
    const { caller } = callerOf(baseUrl);
    await until('an open stream', () => caller.isReady);

    const first = call(caller, 'first', Buffer.alloc(3_000_000));
    expect(await call(caller, 'second')).toBe('second of a 0');
    held.forEach(echo);

    expect(await first).toBe('first of a 3000000');
    expect(caller.inFlight).toBe(0);
  });

  it.each([7, 8])(
    'accepts a caller with the old or the new authentication secret during a rotation (secret %i)',
    async (byte) => {
      const { server, baseUrl } = await listen();
      serveAt(server, echo, { secondSecret: Buffer.alloc(32, 8) });
      const { caller } = callerOf(baseUrl, { secret: Buffer.alloc(32, byte) });
      await until('an open stream', () => caller.isReady);

      expect(await call(caller, 'hello')).toBe('hello of a 0');
    },
  );

  const strangers: [string, object][] = [
    ['has another secret', { secret: Buffer.alloc(32, 8) }],
    ['addresses another process', { parties: { purpose: 'tests', caller: 'a', host: 'c' } }],
    ['requests a stream for another purpose', { parties: { purpose: 'orders', caller: 'a', host: 'b' } }],
  ];
  it.each(strangers)('is not opened if the caller %s', async (_, more) => {
    const { server, baseUrl } = await listen();
    const served: string[] = [];
    serveAt(server, ({ head }) => served.push(head));
    const responded = new Promise((resolve) =>
      server.on('connection', (socket: Socket) => socket.on('close', resolve)),
    );
    const { caller } = callerOf(baseUrl, more);

    expect(caller.isReady).toBe(false);
    await responded;

    expect([caller.isReady, served]).toEqual([false, []]);
  });

  it('is closed if a client that lacks the shared authentication secret sends data after the handshake', async () => {
    const { server } = await listen();
    const served: string[] = [];
    serveAt(server, ({ head }) => served.push(head));
    const { port } = server.address() as AddressInfo;

    const socket = connect(port, '127.0.0.1');
    socket.write(
      `GET ${path} HTTP/1.1\r\nHost: b\r\nConnection: Upgrade\r\nUpgrade: quorumkit-stream/1\r\nx-stream-caller: a\r\nx-stream-nonce: ${'n'.repeat(32)}\r\n\r\n`,
    );
    socket.once('data', () => socket.write(Buffer.concat([Buffer.from([0, 0, 0, 40]), Buffer.alloc(40)])));
    await new Promise((resolve) => socket.once('close', resolve));

    expect(served).toEqual([]);
  });

  it('is retried only after a delay if the peer does not accept the HTTP upgrade', async () => {
    let requested = 0;
    const { baseUrl } = await listen(createServer((_, response) => response.writeHead(404).end(void (requested += 1))));
    const { caller, time } = callerOf(baseUrl);
    const request = (): boolean => caller.isReady;

    expect(request()).toBe(false);
    await until(
      'the first attempt to end',
      () => requested === 1 && !(caller as unknown as { opening?: unknown }).opening,
    );
    time.now += 9_000;
    request();
    await new Promise((resolve) => setImmediate(resolve));
    expect(requested).toBe(1);
    time.now += 1_001;
    request();

    await until('the second attempt', () => requested === 2);
  });

  it('fails all its pending calls when it breaks, and is reopened', async () => {
    const { server, baseUrl } = await listen();
    const held: HostedCall[] = [];
    serveAt(server, (each) => (each.head === 'lost' ? held.push(each) : echo(each)));
    const { caller, time } = callerOf(baseUrl);
    await until('an open stream', () => caller.isReady);
    time.now += 60_000;

    const lost = call(caller, 'lost');
    await until('a held call', () => held.length === 1);
    held[0]?.connection.destroy();

    await expect(lost).rejects.toThrow();
    time.now += 60_000;
    await until('an open stream', () => caller.isReady);
    expect(await call(caller, 'next')).toBe('next of a 0');
  });

  it('is closed before a shutdown, as soon as the calls in flight have their responses', async () => {
    const { server, baseUrl } = await listen();
    const held: HostedCall[] = [];
    const host = serveAt(server, (each) => held.push(each));
    const { caller } = callerOf(baseUrl);
    await until('an open stream', () => caller.isReady);
    const response = call(caller, 'last');
    await until('a held call', () => held.length === 1);

    const drained = host.drain(60_000);
    await until('the stream to stop taking calls', () => !caller.isReady);
    held.forEach(echo);

    expect(await response).toBe('last of a 0');
    await drained;
  });

  it('limits the number of concurrent calls, and serves the others later', async () => {
    const { server, baseUrl } = await listen();
    const held: HostedCall[] = [];
    let most = 0;
    serveAt(server, (each) => (most = Math.max(most, held.push(each))), { callsMax: 2 });
    const { caller } = callerOf(baseUrl);
    await until('an open stream', () => caller.isReady);

    const responses: Promise<string>[] = [];
    for (let count = 0; count < 6; count++) {
      responses.push(call(caller, String(count)));
      // Pause so that each call is sent separately. Calls that arrive in one batch are all served despite `callsMax`.
      await new Promise((resolve) => setTimeout(resolve, 2));
    }
    while (held.length > 0 || caller.inFlight > 0) {
      held.splice(0).forEach(echo);
      await new Promise((resolve) => setImmediate(resolve));
    }

    expect(await Promise.all(responses)).toHaveLength(6);
    expect(most).toBeLessThan(6);
  });

  it('stops counting a cancelled call as in flight, and ignores a late response to it', async () => {
    const { server, baseUrl } = await listen();
    const held: HostedCall[] = [];
    serveAt(server, (each) => (each.head === 'long' ? held.push(each) : echo(each)));
    const { caller } = callerOf(baseUrl);
    await until('an open stream', () => caller.isReady);
    let received = 0;
    const id = caller.call('long', Buffer.alloc(0), { answered: () => (received += 1), failed: () => (received += 1) });
    await until('a held call', () => held.length === 1);

    caller.cancel(id);
    await call(caller, 'behind it');
    held.forEach(echo);
    await call(caller, 'behind its answer');

    expect([received, caller.inFlight]).toEqual([0, 0]);
  });
});

describe('an HTTP server that upgrades connections from group members to a multiplexed stream', () => {
  it.each(['GET', 'POST'])(
    'serves a %s request that offers an upgrade to another protocol (h2c) as an ordinary request',
    async (method) => {
      const server = createServer((message, response) => {
        const chunks: Buffer[] = [];
        message.on('data', (chunk: Buffer) => chunks.push(chunk));
        message.on('end', () => response.end(`${message.method} ${message.url} ${Buffer.concat(chunks).length}`));
      });
      const { baseUrl } = await listen(server);
      serveAt(server, echo);
      const body = method === 'POST' ? 'x'.repeat(100_000) : '';

      const result = await new Promise<string>((resolve, reject) => {
        const headers = { connection: 'Upgrade, HTTP2-Settings', upgrade: 'h2c', 'http2-settings': 'AAMAAABkAAQAAP__' };
        const sent = request(`${baseUrl}/anything`, { method, headers }, (response: IncomingMessage) => {
          let text = '';
          response.on('data', (chunk) => (text += String(chunk)));
          response.on('end', () => resolve(text));
        });
        sent.on('error', reject);
        sent.end(body);
      });

      expect(result).toBe(`${method} /anything ${body.length}`);
    },
  );

  it('serves an HTTPS request that offers an upgrade to another protocol [needs OpenSSL]', async () => {
    const folder = await temporaryFolder('streams-');
    const authority = new TestAuthority(folder);
    const { certFile, keyFile } = authority.sign('server');
    const server = https.createServer(
      { cert: readFileSync(certFile), key: readFileSync(keyFile) },
      (message, response) => {
        void textOf(message).then((body) => response.end(String(body.length)));
      },
    );
    const { baseUrl } = await listen(server);
    serveAt(server, echo);
    const options = {
      method: 'POST',
      ca: readFileSync(authority.caFile),
      headers: { connection: 'Upgrade', upgrade: 'h2c' },
    };

    const result = await new Promise((resolve, reject) => {
      const sent = https.request(baseUrl.replace('http', 'https'), options, (response) => resolve(textOf(response)));
      sent.on('error', reject).end('x'.repeat(100_000));
    });

    expect(result).toBe('100000');
  });

  it('is reached directly by a stream client, even when the global HTTP agent uses a proxy', async () => {
    const [{ server, baseUrl }, proxy] = [await listen(), await listen()];
    serveAt(server, echo);
    class ProxyingAgent extends http.Agent {
      override createConnection(): Socket {
        return connect(Number(new URL(proxy.baseUrl).port), '127.0.0.1');
      }
    }
    const { globalAgent } = http;
    http.globalAgent = new ProxyingAgent();
    afterTest(() => (http.globalAgent = globalAgent));

    expect(await callerOf(baseUrl).caller.open()).toBeUndefined();
  });

  it('hides stream upgrades from upgrade listeners that reject unknown protocols, as WebSocket gateways do', async () => {
    const { server, baseUrl } = await listen();
    const rejected: unknown[] = [];
    const reject = ({ headers }: IncomingMessage, socket: Socket): unknown =>
      rejected.push(headers.upgrade) && socket.end('HTTP/1.1 400 Bad Request\r\n\r\n');
    server.on('upgrade', reject);
    serveAt(server, echo);
    server.on('upgrade', reject);
    const { caller } = callerOf(baseUrl);

    await until('an open stream', () => caller.isReady);

    expect(await call(caller, 'first')).toBe('first of a 0');
    expect(rejected).toEqual([]);
  });

  it('passes upgrades to other protocols to their own listeners', async () => {
    const { server, baseUrl } = await listen();
    serveAt(server, echo);
    const taken = new Promise((resolve) =>
      server.on('upgrade', (message: IncomingMessage, socket: Socket) => {
        socket.destroy();
        resolve(message.headers.upgrade);
      }),
    );

    const sent = request(baseUrl, { headers: { connection: 'Upgrade', upgrade: 'websocket' } });
    sent.on('error', () => undefined);
    sent.end();

    expect(await taken).toBe('websocket');
  });
});
