import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Http2ServerRequest } from 'node:http2';

/**
 * Returns the Node.js request, which is the same object at every stage of a request. Fastify wraps it, and Express
 * extends it.
 */
export function nodeRequestOf(request: object): object {
  return (request as { readonly raw?: object }).raw ?? request;
}

/** Whether the request announces a body. The handler may read one that the framework has not parsed. */
export function hasBody(request: { readonly headers: Readonly<Record<string, unknown>> }): boolean {
  const { headers } = request;
  if (headers['transfer-encoding'] !== undefined) return true;
  if (headers['content-length'] !== undefined) return Number(headers['content-length']) !== 0;
  if (headers[':method'] === undefined) return false;
  // HTTP/2 needs neither header: a body can follow unless the headers have ended the stream.
  return (nodeRequestOf(request) as Partial<Http2ServerRequest>).stream?.endAfterHeaders === false;
}

/** Whether no client waits for the response any more, because it has disconnected or the response has ended. */
export function hasClientLeft(request: object, response: unknown): boolean {
  const { aborted, socket } = nodeRequestOf(request) as Partial<IncomingMessage>;
  const { raw = response } = Object(response) as { readonly raw?: unknown };
  const { destroyed } = Object(raw) as Partial<ServerResponse>;
  // These become true at different times, and a handler may react to the first of them.
  return [aborted, socket?.readableEnded, socket?.destroyed, destroyed].includes(true);
}
