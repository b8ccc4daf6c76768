import { expect, it } from '@jest/globals';
import { type ParsedRequest, bodyOf } from './forwarded-body.js';

/** A request whose stream has been read, with the empty object that body-parser 1 leaves as the default body. */
function readRequest(type: string): ParsedRequest {
  const headers = { 'content-type': type, 'content-length': '2' };
  return { headers, body: {}, readableDidRead: true } as unknown as ParsedRequest;
}

it('forwards an empty JSON object that a parser has read', () => {
  expect(bodyOf(readRequest('application/json')).body).toBe('{}');
});

it('rejects a body that a middleware has read and discarded after body-parser 1, instead of forwarding an empty object', () => {
  expect(() => bodyOf(readRequest('text/csv'))).toThrow('read the request body (text/csv) before @ForwardToLeader');
});
