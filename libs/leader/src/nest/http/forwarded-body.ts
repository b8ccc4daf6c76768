import type { IncomingMessage } from 'node:http';
import { HttpException } from '@nestjs/common';
import { isPlaceholder } from '../hosting/raw-body.js';

/** A request with the properties that an Express body parser may add. Fastify parses only after forwarding. */
export type ParsedRequest = IncomingMessage & { readonly body?: unknown; readonly rawBody?: Buffer };

export interface ForwardedBody {
  readonly body: IncomingMessage | Buffer | string | null;
  /** Headers that describe `body` and replace the request's headers of the same name. */
  readonly described: Partial<Record<'content-type' | 'content-encoding' | 'content-length', string | undefined>>;
}

/** The header overrides for a body that a parser has already decompressed. The length is calculated again. */
const asParsed = { 'content-encoding': undefined, 'content-length': undefined };

/**
 * Returns the body to forward. An unread body is forwarded unchanged. If a parser has consumed it, the result is the
 * decompressed bytes, or else the parsed content encoded as JSON. In each case, the leader's handler receives the same
 * content.
 *
 * @throws `HttpException` if a middleware has read the body without keeping all of its content.
 */
export function bodyOf(incoming: ParsedRequest): ForwardedBody {
  const { headers, body, rawBody } = incoming;
  if (!hasBody(incoming)) return { body: null, described: { 'content-length': undefined } };
  if (!incoming.readableDidRead) return { body: incoming, described: {} };
  const bytes = rawBody ?? body;
  if (Buffer.isBuffer(bytes)) return { body: bytes, described: asParsed };
  const mediaType = (headers['content-type'] ?? '').replace(/;.*/, '').trim();
  // The parser has decoded the text from its original charset, and it is forwarded as UTF-8.
  if (typeof body === 'string')
    return { body, described: { ...asParsed, 'content-type': `${mediaType}; charset=utf-8` } };
  const isLost = body === undefined || (isPlaceholder(body) && !/(json|urlencoded)$/i.test(mediaType));
  if (isLost || /^multipart\//i.test(mediaType))
    throw new HttpException(
      `A middleware of this application read the request body (${mediaType}) before @ForwardToLeader, so the ` +
        'request cannot be forwarded to the leader. Nothing was done. Read such bodies in an interceptor or in ' +
        'the handler, which run on the leader.',
      500,
    );
  const type = /[/+]json$/i.test(mediaType) ? mediaType : 'application/json';
  return { body: JSON.stringify(body), described: { ...asParsed, 'content-type': type } };
}

function hasBody({ headers, httpVersionMajor, method }: IncomingMessage): boolean {
  const { 'content-length': length, 'transfer-encoding': encoding } = headers;
  // HTTP/2 has no `Transfer-Encoding` header, so a request without `Content-Length` may still have a body.
  const mayFollow = httpVersionMajor > 1 && length === undefined && method !== 'GET' && method !== 'HEAD';
  return encoding !== undefined || Number(length) > 0 || mayFollow;
}
