import { createServer, type IncomingMessage, type RequestListener } from 'node:http';
import { PassThrough, Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { describe, expect, it } from '@jest/globals';
import { streamCallerOf } from '../auth/stream-caller.js';
import { dispatchStreamedCall } from './dispatch-streamed-call.js';

const connection = new PassThrough();

function call(listener: RequestListener, body = '') {
  return new Promise<unknown[]>((resolve) =>
    dispatchStreamedCall(createServer(listener), {
      caller: 'order-3',
      connection,
      head: JSON.stringify(['POST', '/sales?a=1', { 'deadline-ms': '5' }]),
      body: Buffer.from(body),
      answer: (head, bytes = new Uint8Array()) => resolve([...JSON.parse(head), Buffer.from(bytes).toString()]),
    }),
  );
}

describe('dispatchStreamedCall (passes a call from a persistent stream to the HTTP server)', () => {
  it('presents the call as an HTTP request with its caller, URL, headers and body', async () => {
    let seen: IncomingMessage | undefined;

    const reply = await call(async (request, response) => response.end(await text((seen = request))), 'Bär');

    expect(reply).toEqual([200, {}, 'Bär']);
    expect(seen).toMatchObject({
      method: 'POST',
      url: '/sales?a=1',
      headers: { 'deadline-ms': '5', 'content-length': '4' },
    });
    expect(streamCallerOf(seen as IncomingMessage)).toBe('order-3');
  });

  it.each<[string, RequestListener, unknown[]]>([
    [
      'headers as an object',
      (_, response) => response.setHeader('A', '1').writeHead(201, { B: '2' }).end(),
      [201, { a: '1', b: '2' }, ''],
    ],
    ['headers as a list', (_, response) => response.writeHead(204, 'Done', ['A', '1']).end(), [204, { a: '1' }, '']],
    ['headers as pairs', (_, response) => response.writeHead(200, [['A', '1']]).end(), [200, { a: '1' }, '']],
    ['a piped body', (_, response) => Readable.from(['a', Buffer.from('b')]).pipe(response), [200, {}, 'ab']],
    ['a response that is destroyed', (_, response) => response.destroy(), [500, {}, '']],
  ])('returns the status, headers and body to the caller for %s', async (_what, listener, expected) => {
    expect(await call(listener)).toEqual(expected);
  });

  it('does not let the handler resume, cork or close the connection, which other calls share', async () => {
    connection.pause();

    await call((request, response) => {
      request.resume().destroy();
      response.cork();
      response.end();
    }, 'unread');

    expect([connection.isPaused(), connection.writableCorked, connection.destroyed]).toEqual([true, 0, false]);
  });
});
