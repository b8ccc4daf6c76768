import { describe, expect, it } from '@jest/globals';
import { ForbiddenException, ServiceUnavailableException, StreamableFile } from '@nestjs/common';

import { compareResults, compareWithError } from './difference.js';
import { Payload, type HeaderValue } from './response/payload.js';
import { BufferedStream } from './response/streamed-body.js';
import { UnshareableResponse } from './response/unshareable-response.js';

function result(body: unknown, headers?: Record<string, HeaderValue>) {
  const value = new Payload(body, headers && new Map(Object.entries(headers)));
  return { kind: 'value', value } as const;
}

function file(chunks: readonly (string | Buffer)[], type = 'text/csv') {
  return result(new BufferedStream(chunks, new StreamableFile(Buffer.alloc(0), { type })));
}

class Toy {
  constructor(readonly loadedAt: number) {}

  toJSON(): object {
    return { name: 'tux' };
  }
}

describe('the comparison of a cached result with a fresh one', () => {
  it.each([
    ['a file in other chunks', file(['ab']), file(['a', Buffer.from('b')]), undefined],
    ['a file with other bytes', file(['ab']), file(['ac']), ''],
    ['a file of another type', file(['ab']), file(['ab'], 'text/plain'), ''],
    ['a file and a string', file(['ab']), result('ab'), ''],
    ['a changed header', result(1, { location: '/a' }), result(1, { location: '/b' }), 'header location'],
    ['an added header', result(1), result(1, { link: 'a' }), 'header link'],
    ['a removed header', result(1, { link: 'a' }), result(1), 'header link'],
    ['headers in another order', result(1, { a: 1, b: ['2'] }), result(1, { b: ['2'], a: '1' }), undefined],
    ['a timing header', result(1, { 'server-timing': 'dur=1' }), result(1, { 'server-timing': 'dur=2' }), undefined],
    ['a property that is not serialized', result(new Toy(1)), result(new Toy(2)), 'loadedAt'],
    ['a changed property', result({ toys: [1, 2] }), result({ toys: [1, 3] }), 'toys[1]'],
  ])('reports the path of the difference, if any, for %s', (_, cached, fresh, path) => {
    const expected = path === undefined ? { kind: 'equal' } : { kind: 'different', path };

    expect(compareResults(cached, fresh)).toEqual(expected);
  });

  it('does not fail for rows that are linked more deeply than the stack allows', () => {
    const rows = () => Array.from({ length: 50_000 }).reduce((next) => ({ next }), {});

    expect(compareResults(result(rows()), result(rows())).kind).not.toBe('different');
  });

  it.each([
    ['a 403', new ForbiddenException(), 'different'],
    ['a 410 of http-errors', Object.assign(new Error('gone'), { statusCode: 410 }), 'different'],
    ['a response with a cookie', new UnshareableResponse('set-cookie', {}, 1), 'different'],
    ['a response that a timeout has sent', new UnshareableResponse('ended', {}, 1, 408), 'inconclusive'],
    ['an empty response to HEAD', new UnshareableResponse('head', {}, undefined), 'inconclusive'],
    ['a 503', new ServiceUnavailableException(), 'inconclusive'],
    ['a lost connection', new Error('ECONNRESET'), 'inconclusive'],
  ])('classifies a load that fails with %s', (_, error, kind) => {
    expect(compareWithError(error).kind).toBe(kind);
  });
});
