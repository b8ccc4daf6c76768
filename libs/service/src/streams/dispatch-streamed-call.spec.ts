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

describe('a call on a stream', () => {
  it('is a request with its caller, target, headers and body', async () => {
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
  ])('returns %s', async (_what, listener, expected) => {
    expect(await call(listener)).toEqual(expected);
  });

  it('neither resumes, corks nor closes the connection, which other calls share', async () => {
    connection.pause();

    await call((request, response) => {
      request.resume().destroy();
      response.cork();
      response.end();
    }, 'unread');

    expect([connection.isPaused(), connection.writableCorked, connection.destroyed]).toEqual([true, 0, false]);
  });
});
