import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { type AddressInfo, connect, createServer as createTcpServer, type Socket } from 'node:net';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { describe, expect, it } from '@jest/globals';
import { dispatchStreamedCall } from './dispatch-streamed-call.js';

/** `disconnect` closes the caller's end of the connection. */
type Handler = (request: IncomingMessage, response: ServerResponse, disconnect: () => void) => unknown;

const headers = { host: 'order-1', 'idempotency-key': 'k', 'content-type': 'application/json', 'content-length': '2' };
const body = '{}';
const channels = ['http.server.request.start', 'http.server.response.finish'];

/** Reads and hooks the same properties as morgan, pino-http, on-headers, on-finished and tracing agents. */
function observe(request: IncomingMessage, response: ServerResponse) {
  const { method, url, httpVersion, rawHeaders, headersDistinct, socket } = request;
  const seen = {
    request: { method, url, httpVersion, rawHeaders, headers: { ...request.headers }, from: socket.remoteAddress },
    headersDistinct: { ...headersDistinct },
    requestEvents: [] as unknown[],
    responseEvents: [] as unknown[],
  };
  const record = (event: string): void => {
    const { headersSent, statusCode, statusMessage, writableEnded, destroyed, closed } = response;
    const state = { headersSent, statusCode, statusMessage, writableEnded, destroyed, closed };
    seen.responseEvents.push({
      event,
      ...state,
      headers: { ...response.getHeaders() },
      from: response.socket?.remoteAddress,
      ...(event === 'finish' && { writableFinished: response.writableFinished }),
    });
  };
  const writeHead = response.writeHead.bind(response) as (...args: unknown[]) => ServerResponse;
  response.writeHead = (...args: unknown[]) => {
    record('before writeHead');
    writeHead(...args);
    record('after writeHead');
    return response;
  };
  for (const event of ['prefinish', 'finish', 'close']) response.on(event, () => record(event));
  for (const event of ['end', 'close']) request.on(event, () => seen.requestEvents.push([event, request.complete]));
  return seen;
}

/** Sends one call over a loopback connection, and returns what the middleware saw. */
async function serve(transport: 'http' | 'stream', handler: Handler) {
  const server: Server = createServer();
  const listener = transport === 'http' ? server : createTcpServer((socket) => dispatch(server, socket));
  await once(listener.listen(0, '127.0.0.1'), 'listening');
  const published: unknown[] = [];
  const onMessage = (message: unknown, name: string | symbol): void => {
    if ((message as { server: unknown }).server === server) published.push([name, Object.keys(message as object)]);
  };
  for (const name of channels) subscribe(name, onMessage);
  const caller = connect((listener.address() as AddressInfo).port, '127.0.0.1').resume();
  const lines = Object.entries(headers).map(([name, value]) => `${name}: ${value}\r\n`);
  if (transport === 'http') caller.write(`POST /orders?a=1 HTTP/1.1\r\n${lines.join('')}\r\n${body}`);
  try {
    return await new Promise<object>((resolve, reject) => {
      server.on('request', (request, response) => {
        const seen = observe(request, response);
        const closed = [once(request, 'close'), once(response, 'close')];
        Promise.all([handler(request, response, () => caller.end()), ...closed])
          .then(() => nextTurn())
          .then(() => resolve({ ...seen, published }), reject);
      });
    });
  } finally {
    for (const name of channels) unsubscribe(name, onMessage);
    caller.destroy();
    listener.close();
  }
}

function dispatch(server: Server, connection: Socket): void {
  connection.on('error', () => connection.destroy()).resume();
  const head = JSON.stringify(['POST', '/orders?a=1', headers]);
  dispatchStreamedCall(server, { caller: 'frontend', connection, head, body: Buffer.from(body), answer: () => null });
}

describe('HTTP middleware in a call that arrives over a persistent stream', () => {
  it.each<[string, Handler]>([
    ['the handler calls writeHead', (_, response) => response.writeHead(409, { 'Content-Length': 2 }).end('{}')],
    [
      'the handler mixes setHeader and writeHead',
      (_, response) => response.setHeader('A', '1').writeHead(201, ['B', '2']).end(),
    ],
    ['the handler sets a status message', (_, response) => response.writeHead(200, 'Fine').end()],
    ['the headers are implicit', async (request, response) => response.setHeader('A', '1').end(await text(request))],
    ['the body is piped', (_, response) => Readable.from(['a', 'b']).pipe(response)],
    [
      'the headers are flushed and then changed',
      (_, response) => {
        response.flushHeaders();
        expect(() => response.setHeader('A', '1')).toThrow(/after they are sent/);
        response.cork();
        response.end();
      },
    ],
    [
      'the caller disconnects before the response',
      async (request, response, disconnect) => {
        await text(request);
        disconnect();
        await once(response, 'close');
      },
    ],
  ])('observes the same request, response and events as over HTTP when %s', async (_, handler) => {
    const overHttp = await serve('http', handler);

    expect(await serve('stream', handler)).toEqual(overHttp);
  });

  it('observes status 500, as the caller does, when the handler destroys the response', async () => {
    expect(await serve('stream', (_, response) => response.destroy())).toMatchObject({
      responseEvents: ['prefinish', 'finish', 'close'].map((event) => ({ event, statusCode: 500 })),
    });
  });
});
