import type { IncomingMessage } from 'node:http';
import type { FastifyReply, FastifyRequest } from 'fastify';

const sentWithSlash = new WeakSet<IncomingMessage>();

/** Records that the server has removed a trailing slash from the path of this request. */
export function markTrailingSlash(request: IncomingMessage): void {
  sentWithSlash.add(request);
}

/**
 * Redirects the request for a page if its path ended with a slash, below which the page's relative links would find
 * nothing. The location is relative too, so that it keeps a proxy's path prefix. Returns whether it has responded.
 */
export function redirectFromTrailingSlash(request: FastifyRequest, reply: FastifyReply): boolean {
  if (!sentWithSlash.has(request.raw)) return false;
  const [path = ''] = request.url.split('?', 1);
  void reply.redirect(`..${request.url.slice(path.lastIndexOf('/'))}`, 308);
  return true;
}
