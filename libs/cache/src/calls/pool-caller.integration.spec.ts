import { once } from 'node:events';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';

import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';

import type { OutgoingCall } from './call-authenticator.js';
import { ResponseTooLargeError, CallTimeoutError } from './http-caller.js';
import { PoolCaller } from './pool-caller.js';

interface Arrived {
  readonly method: string | undefined;
  readonly url: string | undefined;
  readonly headers: IncomingMessage['headers'];
  readonly body: string;
}

const longTimeoutMs = 60_000;

describe('PoolCaller, a pooled HTTP client that signs its requests', () => {
  let server: Server;
  let arrived: Arrived[];
  let signed: OutgoingCall[];
  let respond: (response: ServerResponse, number: number) => void;
  let caller: PoolCaller;

  beforeEach(async () => {
    arrived = [];
    signed = [];
    respond = (response) => void response.writeHead(204).end();
    server = createServer((request, response) => {
      let body = '';
      request.on('data', (chunk: Buffer) => (body += chunk.toString()));
      request.on('end', () => {
        const { method, url, headers } = request;
        respond(response, arrived.push({ method, url, headers, body }));
      });
    });
    server.listen(0, '127.0.0.1');
    await once(server, 'listening');
    const sign = (call: OutgoingCall) => {
      signed.push(call);
      return { 'x-signature': call.refusedWith ?? `for ${call.receiver}` };
    };
    const { port } = server.address() as AddressInfo;
    caller = new PoolCaller({
      baseUrl: `http://127.0.0.1:${port}/base/`,
      receiver: 'cache-1',
      connections: 1,
      auth: { sign },
    });
  });

  afterEach(async () => {
    await caller.close();
    server.closeAllConnections();
    await new Promise((resolve) => server.close(resolve));
  });

  const remove = (name: string, timeoutMs = longTimeoutMs) =>
    caller.call({ method: 'DELETE', path: `/cache/products/${name}`, headers: { 'x-own': 'yes' }, timeoutMs });

  it("sends exactly the method, path and body that it signed, and returns the response's status, headers and body", async () => {
    respond = (response) => {
      response.writeHead(201, { 'x-more': 'm' });
      response.write('{"a"');
      response.end(':1}');
    };

    const got = await caller.call({
      method: 'POST',
      path: '/subscribers?x=1',
      body: { id: 'é' },
      timeoutMs: longTimeoutMs,
    });

    expect({ ...got, body: got.body.toString() }).toMatchObject({
      status: 201,
      headers: { 'x-more': 'm' },
      body: '{"a":1}',
    });
    expect(arrived).toMatchObject([
      {
        method: 'POST',
        url: '/base/subscribers?x=1',
        headers: { 'content-type': 'application/json', 'x-signature': 'for cache-1' },
        body: '{"id":"é"}',
      },
    ]);
    expect(signed).toMatchObject([{ method: 'POST', path: '/base/subscribers?x=1', receiver: 'cache-1' }]);
    expect(Buffer.from(signed[0]?.body ?? []).toString()).toBe('{"id":"é"}');
  });

  it('signs a call again after a 401 response, and retries it once', async () => {
    respond = (response, number) =>
      void response.writeHead(number === 1 ? 401 : 204, { 'www-authenticate': 'Test' }).end(number === 1 ? 'no' : '');

    const got = await remove('tux');

    expect([got.status, got.body.length]).toEqual([204, 0]);
    expect(arrived.map(({ headers }) => headers['x-signature'])).toEqual(['for cache-1', 'Test']);
    expect(signed.map(({ isRepeatable }) => isRepeatable)).toEqual([true, true]);
  });

  it('sends no body and no content type for a call without a body', async () => {
    const got = await remove('tux');

    expect([got.status, got.body.length]).toEqual([204, 0]);
    expect(arrived[0]?.headers).toMatchObject({ 'x-own': 'yes', 'x-signature': 'for cache-1' });
    expect(Object.keys(arrived[0]?.headers ?? {})).not.toContain('content-type');
    expect(signed[0]?.body).toHaveLength(0);
  });

  it.each([
    { what: 'nothing', reply: () => undefined },
    { what: 'half a response', reply: (response: ServerResponse) => void response.writeHead(200).write('{') },
  ])('times out a call if the server has sent $what by the deadline', async ({ reply }) => {
    respond = reply;

    await expect(remove('tux', 20)).rejects.toThrow(CallTimeoutError);
    await expect(remove('tux', 20)).rejects.toThrow(
      'DELETE /cache/products/tux received no complete response within 20 ms. The request may have been executed.',
    );
  });

  it('does not send a call that timed out while it waited for a connection', async () => {
    let free: () => void = () => undefined;
    const isBusy = new Promise<void>((resolve) => {
      respond = (response, number) => {
        if (number > 1) return void response.writeHead(204).end();
        free = () => void response.writeHead(204).end();
        resolve();
      };
    });
    const first = remove('first');
    await isBusy;

    await expect(remove('second', 1)).rejects.toThrow(CallTimeoutError);
    free();
    await first;
    await remove('third');

    expect(arrived.map(({ url }) => url)).toEqual(['/base/cache/products/first', '/base/cache/products/third']);
  });

  it('stops reading a response that is larger than 1 MiB', async () => {
    respond = (response) => void response.writeHead(200).write('x'.repeat(1024 * 1024 + 1));

    await expect(remove('tux')).rejects.toThrow(ResponseTooLargeError);
  });

  it('rejects when the connection is refused', async () => {
    await new Promise((resolve) => server.close(resolve));

    await expect(remove('tux')).rejects.toThrow('ECONNREFUSED');
  });

  it('rejects calls in flight and later calls once it is closed', async () => {
    const isInFlight = new Promise<void>((resolve) => (respond = () => resolve()));
    const inFlight = expect(remove('tux')).rejects.toThrow('destroyed');
    await isInFlight;

    await caller.close();

    await inFlight;
    await expect(remove('tux')).rejects.toThrow('destroyed');
  });

  it('clears the timeout timer of a call when the response arrives', async () => {
    const timers = () => process.getActiveResourcesInfo().filter((kind) => kind === 'Timeout').length;
    await remove('tux');
    const before = timers();

    for (let number = 0; number < 20; number += 1) await remove('tux');

    // The margin of 10 allows for the timers that the pool's connections start themselves.
    expect(timers()).toBeLessThan(before + 10);
  });
});
