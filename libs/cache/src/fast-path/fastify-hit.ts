import type { OutgoingHttpHeaders } from 'node:http';

import type { IncomingRequest } from '../calls/call-auth.guard.js';
import { cachedRouteConfigKey, type CachedOptions } from '../interceptor/cached.decorator.js';
import type { CacheRuntime } from '../serving/cache-runtime.js';
import { mergedVary } from '../serving/response/merged-vary.js';
import type { DeclaredResponse } from './declared-response.js';
import { headersOfHits, writeHit, type Hit, type RawResponse } from './hit.js';

/** The parts of Fastify that the fast path uses. Importing Fastify's own types would make it a dependency. */
export interface FastifyLike {
  addHook(name: 'onRequest' | 'preHandler', hook: FastifyHook): void;
  addHook(name: 'onRoute', hook: (this: object, route: FastifyRouteLike) => void): void;
  addHook(name: 'onReady', hook: () => Promise<void>): void;
}
/** The options with which a route is registered in Fastify, including its route-level hooks. */
export interface FastifyRouteLike extends Readonly<
  Partial<Record<'onRequest' | 'preParsing' | 'preValidation' | 'preHandler' | 'preSerialization' | 'onSend', unknown>>
> {
  readonly method: string | readonly string[];
  readonly config?: { readonly [cachedRouteConfigKey]?: CachedOptions };
  readonly schema?: { readonly response?: unknown };
  readonly serializerCompiler?: unknown;
}
export type FastifyHook = (request: FastifyRequestLike, reply: FastifyReplyLike, done: () => void) => void;
export interface FastifyRequestLike extends IncomingRequest {
  readonly headers: Readonly<Record<string, string | undefined>>;
  readonly routeOptions: { readonly config?: { readonly [cachedRouteConfigKey]?: CachedOptions } };
}
export interface FastifyReplyLike {
  readonly raw: RawResponse;
  getHeaders(): Readonly<Record<string, string | number | readonly string[] | undefined>>;
  getHeader(name: string): string | number | readonly string[] | undefined;
  header(name: string, value: string): void;
  hijack(): void;
}

/** Sends a hit from a Fastify hook, including the headers that earlier hooks and guards have set on the reply. */
export function sendHit(
  runtime: CacheRuntime,
  reply: FastifyReplyLike,
  hit: Hit,
  { options, declared }: { readonly options: CachedOptions; readonly declared: DeclaredResponse },
): void {
  const given = reply.getHeaders();
  const written = writeHit(runtime, reply.raw, hit, {
    options,
    moreHeaders: moreHeaders(given, options, declared),
    status: declared.status,
    contentType: declared.contentType,
    cacheControl: declared.cacheControl() ?? given['cache-control']?.toString(),
  });
  reply.hijack();
  // Set the header for hooks that log the response. The reply is hijacked, so Fastify does not send it.
  reply.header('cache-status', written.cacheStatus);
}

function moreHeaders(
  given: ReturnType<FastifyReplyLike['getHeaders']>,
  { vary }: CachedOptions,
  declared: DeclaredResponse,
): OutgoingHttpHeaders {
  const headers: OutgoingHttpHeaders = {};
  for (const name in given) {
    const value = given[name];
    if (!headersOfHits.has(name)) headers[name] = Array.isArray(value) ? value.map(String) : String(value);
  }
  for (const [name, value] of declared.headers) headers[name] = typeof value === 'function' ? value() : value;
  if (vary === undefined || vary.length === 0) return headers;
  headers.vary = headers.vary === undefined ? vary.join(', ') : mergedVary(headers.vary, vary.join(', '));
  return headers;
}
