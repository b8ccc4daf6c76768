import { Readable } from 'node:stream';

import { describe, expect, it } from '@jest/globals';

import { bufferStream } from './streamed-body.js';

describe('a stream that is destroyed while the cache buffers it', () => {
  it.each([
    ['with an error', new Error('The disk failed.'), 'The disk failed.'],
    ['without an error', undefined, 'Premature close'],
  ])('is not stored, and fails after the same bytes when it is sent: %s', async (_, error, message) => {
    const source = new Readable({ objectMode: true, read: () => undefined });
    source.push('tux');
    const pending = bufferStream(source, 100);
    source.destroy(error);
    const body = (await pending) as Readable;
    const chunks: unknown[] = [];

    const failure = await new Promise((resolve) => body.on('data', (chunk) => chunks.push(chunk)).on('error', resolve));

    expect({ chunks, failure }).toMatchObject({ chunks: ['tux'], failure: { message } });
  });
});
