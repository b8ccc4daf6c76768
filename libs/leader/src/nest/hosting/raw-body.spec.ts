import { Readable } from 'node:stream';
import { describe, expect, it } from '@jest/globals';
import { storedBody, readBody } from './raw-body.js';

describe('readBody', () => {
  it('returns the buffer that a body parser has produced', async () => {
    expect(await readBody({ body: Buffer.from('abc') })).toEqual(Buffer.from('abc'));
  });

  it('reads the request stream if no body parser has consumed it (Express without a raw parser)', async () => {
    const request = Readable.from([Buffer.from('ab'), Buffer.from('c')], { objectMode: false });

    expect(await readBody(request as unknown as { body?: unknown })).toEqual(Buffer.from('abc'));
  });

  it('returns undefined if a body parser has consumed the request without keeping the raw bytes', async () => {
    expect(await readBody({ body: { parsed: true } })).toBeUndefined();
  });
});

describe('storedBody', () => {
  it('returns the raw bytes kept alongside a parsed body, and an empty buffer if there was no body', () => {
    expect(storedBody({ body: { a: 1 }, rawBody: Buffer.from('{"a":1}') })).toEqual(Buffer.from('{"a":1}'));
    expect(storedBody({})).toEqual(Buffer.alloc(0));
  });
});
