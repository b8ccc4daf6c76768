import type { LogFacts } from '@toystore/service';
import type { FastifyReply } from 'fastify';

/** Adds a response's `Cache-Status` to its line in the request log. */
export function cacheFacts(reply: FastifyReply): LogFacts | undefined {
  const status = reply.getHeader('cache-status');
  return status === undefined ? undefined : { cache: status };
}
