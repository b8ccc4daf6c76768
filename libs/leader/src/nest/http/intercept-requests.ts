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

interface Router {
  handle?(request: NodeRequest, response: ServerResponse, ...rest: unknown[]): unknown;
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
 *
 * @returns False if the adapter offers no place for that. Every request then takes Nest's normal routing.
 */
export function interceptRequests(adapter: AbstractHttpAdapter, inFront: RequestInterceptor): boolean {
  const instance = adapter.getInstance<unknown>();
  if (adapter.getType() === 'fastify') {
    interceptFastify(instance as FastifyLike, inFront);
    return true;
  }
  // An instance that is a function is a listener for the requests of Node.js.
  const isListener = adapter.getType() === 'express' || typeof instance === 'function';
  return isListener && interceptRouter(instance as Router, inFront);
}

/** Wraps the private `handle` method, to which an Express application and a `NodeRouter` pass each request. */
function interceptRouter(router: Router, inFront: RequestInterceptor): boolean {
  const { handle } = router;
  if (typeof handle !== 'function') return false;
  router.handle = (request, response, ...rest) => {
    let result: unknown;
    const pass = (): void => void (result = handle.call(router, request, response, ...rest));
    inFront(request, response, { pass, take: () => undefined });
    return result;
  };
  return true;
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
