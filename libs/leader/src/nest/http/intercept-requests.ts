import type { IncomingMessage, ServerResponse } from 'node:http';
import type { AbstractHttpAdapter } from '@nestjs/core';

/** A Node request. If the Express application is mounted at a path, `url` is `originalUrl` without that path. */
export type NodeRequest = IncomingMessage & { readonly originalUrl?: string };

export interface RequestActions {
  /** Passes the request on to the application, as if it had not been intercepted. */
  pass(): void;
  /** Takes over the request, so that the application does not respond to it. Call it before using the response. */
  take(): void;
}

/** Intercepts a request. It must call either `pass` or `take`, synchronously or later. */
export type RequestInterceptor = (request: NodeRequest, response: ServerResponse, actions: RequestActions) => void;

interface ExpressLike {
  handle?(request: NodeRequest, response: ServerResponse, next?: unknown): void;
}

type FastifyHook = (
  request: { readonly raw: NodeRequest; readonly mediaType?: string },
  reply: { readonly raw: ServerResponse; hijack(): void },
  done: () => void,
) => void;

export interface FastifyLike {
  addHook(name: 'onRequest', hook: FastifyHook): void;
}

/**
 * Passes every request to `inFront` before the application's middleware, hooks, parsers and guards run. This applies to
 * every server that uses the adapter's instance, including servers that Nest did not create.
 */
export function interceptRequests(adapter: AbstractHttpAdapter, inFront: RequestInterceptor): void {
  if (adapter.getType() === 'express') interceptExpress(adapter.getInstance<ExpressLike>(), inFront);
  if (adapter.getType() === 'fastify') interceptFastify(adapter.getInstance<FastifyLike>(), inFront);
}

/**
 * Wraps the private `handle` method, which an Express application calls for each request. If that method does not
 * exist, nothing is intercepted, and every request takes Nest's normal routing.
 */
function interceptExpress(express: ExpressLike, inFront: RequestInterceptor): void {
  const { handle } = express;
  if (typeof handle !== 'function') return;
  express.handle = (request, response, next) =>
    inFront(request, response, { pass: () => handle.call(express, request, response, next), take: () => undefined });
}

function interceptFastify(fastify: FastifyLike, inFront: RequestInterceptor): void {
  prependRequestHook(fastify, (request, reply, done) =>
    inFront(request.raw, reply.raw, { pass: done, take: () => reply.hijack() }),
  );
}

export function prependRequestHook(fastify: FastifyLike, hook: FastifyHook): void {
  // Fastify's public API can only append hooks, so this one is inserted into its private list. If a future version
  // moves that list, the hook is appended instead, and still runs before Nest's guards and interceptors.
  const symbol = Object.getOwnPropertySymbols(fastify).find(({ description }) => description === 'fastify.hooks');
  const hooks =
    symbol && (fastify as unknown as Record<symbol, { readonly onRequest?: FastifyHook[] }>)[symbol]?.onRequest;
  if (Array.isArray(hooks)) hooks.unshift(hook);
  else fastify.addHook('onRequest', hook);
}
