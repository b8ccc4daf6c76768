import type { IncomingMessage } from 'node:http';
import { PassThrough } from 'node:stream';
import { setImmediate as turn } from 'node:timers/promises';
import { expect, it } from '@jest/globals';
import { holdBody } from './held-body.js';

/**
 * Creates a request that throws if it is read in a busy loop, which would prevent the rest of its body from arriving.
 */
function request(): PassThrough & IncomingMessage {
  const stream = new PassThrough();
  const read = stream.read.bind(stream);
  let reads = 0;
  stream.read = (bytes) => {
    if (++reads > 100) throw new Error('read 100 times');
    return read(bytes) as unknown;
  };
  return stream as unknown as PassThrough & IncomingMessage;
}

it('holdBody waits for the whole request body when it arrives in several chunks', async () => {
  const incoming = request();
  incoming.write('half');
  const held = holdBody(incoming, 100_004);
  await turn();
  incoming.write(Buffer.alloc(60_000));
  await turn();
  incoming.write(Buffer.alloc(40_000));

  expect((await held)?.length).toBe(100_004);
});

it('holdBody returns undefined for a truncated request body', async () => {
  const incoming = request();
  incoming.write('half');
  const held = holdBody(incoming, 10);
  await turn();
  incoming.destroy();

  expect(await held).toBeUndefined();
});
