import compress from '@fastify/compress';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import { publicRoutes } from '@toystore/contracts';
import type { FastifyInstance, onSendHookHandler, RouteOptions } from 'fastify';

/** Lists below this size are sent uncompressed, because compression would not save a packet. */
export const compressedBytesMin = 1024;

/**
 * Compresses product lists for clients that accept it. Other responses are not compressed: a cached product is served
 * from prepared bytes, and is too small to benefit.
 */
export async function compressLists(application: NestFastifyApplication): Promise<void> {
  const fastify = application.getHttpAdapter().getInstance() as unknown as FastifyInstance;
  const isList = ({ url }: RouteOptions): boolean => url === publicRoutes.products;
  // The order of the two `onRoute` hooks matters. The first must mark the route before the compression plugin sees it.
  // The second adds `weakenTag` (which makes the ETag weak) so that it runs after compression.
  fastify.addHook('onRoute', (route) => {
    if (isList(route)) route.compress = {};
  });
  await fastify.register(compress, { global: false, encodings: ['br', 'gzip'], threshold: compressedBytesMin });
  fastify.addHook('onRoute', (route) => {
    if (isList(route)) route.onSend = [route.onSend ?? [], weakenTag].flat();
  });
}

/**
 * Makes the ETag of a compressed response weak, because a strong ETag identifies exact bytes (RFC 9110 §8.8.3). A 304
 * response repeats the ETag in the form that the 200 response had.
 */
const weakenTag: onSendHookHandler = (request, reply, payload, done) => {
  const tag = String(reply.getHeader('etag'));
  const ifNoneMatch = request.headers['if-none-match'] ?? '';
  if (reply.hasHeader('content-encoding') || (reply.statusCode === 304 && ifNoneMatch.includes(`W/${tag}`)))
    void reply.header('etag', `W/${tag}`);
  done(null, payload);
};
