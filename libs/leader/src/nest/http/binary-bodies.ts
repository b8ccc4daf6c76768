import { randomUUID } from 'node:crypto';
import type { AbstractHttpAdapter } from '@nestjs/core';
import { peerMessageBytesMax } from '../hosting/raw-body.js';
import { type FastifyLike, type NodeRequest, prependRequestHook } from './intercept-requests.js';

const binaryType = 'application/octet-stream';

interface FastifyParsing {
  addHook(
    name: 'preParsing',
    hook: (request: { readonly raw: NodeRequest }, reply: unknown, payload: unknown, done: () => void) => void,
  ): void;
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
 * A parser and its body limit apply to all routes. This one therefore has a parameter that no client can guess. A
 * member's call carries it only while it is parsed, because the application's hooks may check the content type.
 */
export function acceptBinaryBodies(
  adapter: AbstractHttpAdapter,
  isMemberCall: (request: NodeRequest) => boolean,
): void {
  if (adapter.getType() !== 'fastify') return;
  const fastify = adapter.getInstance<FastifyLike & FastifyParsing>();
  if (fastify.hasContentTypeParser(binaryType)) return;
  const privateType = `${binaryType}; quorumkit=${randomUUID()}`;
  fastify.addContentTypeParser(
    privateType,
    { parseAs: 'buffer', bodyLimit: peerMessageBytesMax },
    ({ raw }, body, done) => {
      raw.headers['content-type'] = binaryType;
      done(null, body);
    },
  );
  const isBinaryCall = (raw: NodeRequest): boolean => raw.headers['content-type'] === binaryType && isMemberCall(raw);
  prependRequestHook(fastify, (request, _reply, done) => {
    if (isBinaryCall(request.raw)) {
      // Once a hook has read `mediaType`, Fastify selects the parser by the header as it was at that time.
      request.raw.headers['content-type'] = privateType;
      void request.mediaType;
      request.raw.headers['content-type'] = binaryType;
    }
    done();
  });
  fastify.addHook('preParsing', ({ raw }, _reply, _payload, done) => {
    if (isBinaryCall(raw)) raw.headers['content-type'] = privateType;
    done();
  });
}
