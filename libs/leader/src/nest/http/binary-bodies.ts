import { randomUUID } from 'node:crypto';
import type { AbstractHttpAdapter } from '@nestjs/core';
import { peerMessageBytesMax } from '../hosting/raw-body.js';
import { type NodeRequest, interceptRequests } from './intercept-requests.js';

const binaryType = 'application/octet-stream';

interface FastifyLike {
  hasContentTypeParser(type: string): boolean;
  addContentTypeParser(
    type: string,
    options: { parseAs: 'buffer'; bodyLimit: number },
    parse: (request: { readonly raw: NodeRequest }, body: Buffer, done: (error: null, body: Buffer) => void) => void,
  ): void;
}

/**
 * Lets Fastify accept binary bodies for the calls of members, unless the application has a parser for them.
 *
 * A parser and its body limit apply to all routes. This one therefore has a media type that no client can guess, and a
 * member's call carries that type only until it is parsed.
 */
export function acceptBinaryBodies(
  adapter: AbstractHttpAdapter,
  isMemberCall: (request: NodeRequest) => boolean,
): void {
  if (adapter.getType() !== 'fastify') return;
  const fastify = adapter.getInstance<FastifyLike>();
  if (fastify.hasContentTypeParser(binaryType)) return;
  const privateType = `application/x-quorumkit-${randomUUID()}`;
  fastify.addContentTypeParser(
    privateType,
    { parseAs: 'buffer', bodyLimit: peerMessageBytesMax },
    ({ raw }, body, done) => {
      raw.headers['content-type'] = binaryType;
      done(null, body);
    },
  );
  interceptRequests(adapter, (request, _response, actions) => {
    if (request.headers['content-type'] === binaryType && isMemberCall(request))
      request.headers['content-type'] = privateType;
    actions.pass();
  });
}
