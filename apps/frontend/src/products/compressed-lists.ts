import { Readable } from 'node:stream';
import zlib from 'node:zlib';
import compress from '@fastify/compress';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import { publicRoutes } from '@toystore/contracts';
import type { FastifyInstance, onSendHookHandler, preSerializationHookHandler, RouteOptions } from 'fastify';
import { sharedJsonOf } from './prepared-list.js';

/** Lists below this size are sent uncompressed, because compression would not save a packet. */
export const compressedBytesMin = 1024;
const sliceBytes = 64 * 1024;

/**
 * Sends each product list from the bytes that its readers share, and compresses those once for each encoding. Other
 * responses are not compressed, because they are too small to benefit.
 */
export async function compressLists(application: NestFastifyApplication): Promise<void> {
  const fastify = application.getHttpAdapter().getInstance() as unknown as FastifyInstance;
  const isList = ({ url }: RouteOptions): boolean => url === publicRoutes.products;
  // The order of the two `onRoute` hooks matters. The first must mark the route before the compression plugin sees it.
  // The second adds `weakenTag` (which makes the ETag weak) so that it runs after compression.
  fastify.addHook('onRoute', (route) => {
    if (!isList(route)) return;
    // The plugin passes the payload itself only to the synchronous compressors.
    route.compress = { threshold: compressedBytesMin, syncThreshold: Infinity, zlib: sharingCompressors() };
    route.preSerialization = [route.preSerialization ?? [], useSharedJson].flat();
  });
  await fastify.register(compress, { global: false });
  fastify.addHook('onRoute', (route) => {
    if (isList(route)) route.onSend = [route.onSend ?? [], weakenTag, inSlices].flat();
  });
}

const useSharedJson: preSerializationHookHandler = (_request, reply, body, done) => {
  const json = sharedJsonOf(body as object);
  // Fastify sends a serializer's buffer as it is, although its type allows only a string.
  if (json !== undefined) void reply.serializer(() => json as unknown as string);
  done(null, body);
};

type Compressor = (payload: Buffer, options: unknown) => Buffer;

/** Returns `gzipSync` and the other compressors of this Node.js release, under their names. */
function sharingCompressors(): Record<string, Compressor> {
  const compressors = Object.entries(zlib).filter(([name]) => /^(?:gzip|deflate|\w+Compress)Sync$/.test(name));
  return Object.fromEntries(compressors.map(([name, compressor]) => [name, oncePerPayload(compressor as Compressor)]));
}

function oncePerPayload(compressor: Compressor): Compressor {
  const results = new WeakMap<Buffer, Buffer>();
  return (payload, options) => {
    const result = results.get(payload) ?? compressor(payload, options);
    results.set(payload, result);
    return result;
  };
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

/** The send timeout sees a slow reader's progress only between writes. The slices share the list's memory. */
const inSlices: onSendHookHandler = (_request, reply, payload, done) => {
  if (!Buffer.isBuffer(payload) || payload.length <= sliceBytes) return done(null, payload);
  const slices = Array.from({ length: Math.ceil(payload.length / sliceBytes) }, (_, count) =>
    payload.subarray(count * sliceBytes, (count + 1) * sliceBytes),
  );
  void reply.header('content-length', payload.length);
  done(null, Readable.from(slices));
};
