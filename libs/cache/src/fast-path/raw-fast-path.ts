import type { IncomingMessage, ServerResponse } from 'node:http';

import type { INestApplicationContext } from '@nestjs/common';

import { variantOf, type CacheKey } from '../core/cache-key.js';
import { isRouteKey } from '../core/stored-key.js';
import { keyForHost } from '../interceptor/host-key.js';
import { hasBody } from '../interceptor/node-request.js';
import { credentialIn } from '../interceptor/request-key.js';
import { headerKeyOf } from '../interceptor/route-headers.js';
import { isWrapped, keyForRoute, type Route } from '../interceptor/route-identity.js';
import type { CoherentCache } from '../serving/coherent-cache.service.js';
import { FastPathRefusedError, UnknownFastRouteError } from './fast-path-errors.js';
import { findHit, writeHit, type WrittenHit } from './hit.js';
import { RouteSurvey, type CachedRoute, type SkippedStep } from './route-survey.js';

/** A route that `createRawFastPath` serves. */
export interface RawFastRoute {
  /**
   * The part of the URL before the resource's name, such as `/products/`, or `/api/v1/products/` with a global prefix
   * and URI versioning. The name is the rest of the path. It must be one segment, and is percent-decoded.
   */
  readonly prefix: string;
  /** Returns the same key that the route's `@Cached` computes for this name. */
  readonly key: (name: string) => CacheKey | undefined;
  /** Whether to also serve requests that carry an `Authorization` or `Cookie` header. The default is false. */
  readonly public?: boolean;
  /**
   * The application that the fast path runs in front of. `createRawFastPath` throws if the cached route under `prefix`
   * has a guard, another interceptor, `@Header` or `@HttpCode`, because the fast path would skip it. Set the
   * application's global prefix and versioning first. The check does not detect middleware and framework hooks, which
   * are skipped too.
   *
   * Pass `'unchecked'` if there is no such application, or if you know that skipping those steps is safe. The route's
   * own `ignoreHeaders` is then unknown, so set that option on the module.
   */
  readonly before: INestApplicationContext | 'unchecked';
  /** Called after each response. Use it for logging, because the framework's hooks do not see these requests. */
  readonly answered?: (request: IncomingMessage, response: ServerResponse, hit: WrittenHit) => void;
}

/**
 * Creates a function that serves the cache hits of one route in front of the framework. This is the fastest way to
 * serve a hit. Call the function in the `request` handler of the HTTP server, for example in a Fastify `serverFactory`.
 *
 * A hit skips routing, middleware, hooks, serializers, guards and the request log, so use this function only for routes
 * that every client may read. It does not check for middleware, hooks or serializers. It serves nothing from a cache
 * that follows a database, because it cannot wait for a poll, and nothing for a route whose method a decorator above
 * `@Cached` wraps.
 *
 * @example
 * ```ts
 * const serveHit = createRawFastPath(cache, { prefix: '/toys/', key: (name) => `toys/${name}`, before: app });
 * // In the server's request handler:
 * if (!serveHit(request, response)) frameworkHandler(request, response);
 * ```
 *
 * @returns A function that returns `true` if it has responded. If it returns `false`, pass the request to the
 * framework.
 * @throws {@link FastPathRefusedError} if the route has a guard, another interceptor or a response decorator.
 * @throws {@link UnknownFastRouteError} if no cached route matches `prefix`.
 */
export function createRawFastPath(
  cache: CoherentCache,
  route: RawFastRoute,
): (request: IncomingMessage, response: ServerResponse) => boolean {
  const { prefix, key: keyOf, answered } = route;
  const routes = route.before === 'unchecked' ? [] : unguardedRoutes(route.before, prefix);
  const { runtime } = cache;
  if (runtime.mode.learnsOfWritesLate) return () => false;
  const only = routes.length === 1 ? routes[0] : undefined;
  // The route's `vary` must reach the client, which only the framework ensures, so such a route's entries are not found.
  const options = only?.options;
  const headerKey = headerKeyOf(runtime, options !== undefined && options.vary === undefined ? options : {});
  let served: readonly Route[] | undefined;
  return (request, response) => {
    const { method, url, headers } = request;
    if (method !== 'GET' || url === undefined || !url.startsWith(prefix)) return false;
    if (credentialIn(headers, route) !== undefined || hasBody(request)) return false;
    const name = nameIn(url, prefix.length);
    const resource = name === undefined ? undefined : keyOf(name);
    // The routes are known only once the application has started.
    served ??= runtime.routes.filter(({ paths }) => paths.some((path) => isPrefixWithOneParameter(prefix, path)));
    if (!isRouteKey(resource) || served.some(isWrapped)) return false;
    const keys = served.map((each) => keyForRoute(runtime, each, headerKeyOf(runtime, each.options), resource));
    const base = keys[0] ?? resource;
    if (keys.some((other) => other !== base)) return false;
    const variant = headerKey.variantOf(request);
    const key = keyForHost(runtime, variant === undefined ? base : variantOf(base, variant), headers);
    const hit = key === undefined ? undefined : findHit(runtime, request, key);
    if (hit === undefined) return false;
    const written = writeHit(runtime, response, hit, { options, cacheControl: only?.declared.cacheControl() });
    answered?.(request, response, written);
    return true;
  };
}

/** Returns the cached routes under the prefix. Throws if there is none, or if one has a step that a hit would skip. */
function unguardedRoutes(application: INestApplicationContext, prefix: string): readonly CachedRoute[] {
  const survey = application.get(RouteSurvey, { strict: false });
  const all = survey.cachedRoutes();
  const routes = all.filter(({ paths }) => paths.some((path) => isPrefixWithOneParameter(prefix, path)));
  if (routes.length === 0)
    throw new UnknownFastRouteError(
      prefix,
      all.flatMap(({ paths }) => paths),
    );
  for (const route of routes) {
    const skipped = [...survey.stepsBefore(route), ...declarations(route)];
    if (skipped.length > 0) throw new FastPathRefusedError(route.name, skipped);
  }
  return routes;
}

/** Returns whether the path consists of the prefix followed by one parameter. */
function isPrefixWithOneParameter(prefix: string, path: string): boolean {
  return path.startsWith(prefix) && /^:[^/]+$/.test(path.slice(prefix.length));
}

function declarations({ declared }: CachedRoute): readonly SkippedStep[] {
  const { status, contentType, headers } = declared;
  const names = [
    ...(status === 200 ? [] : [`@HttpCode(${status})`]),
    ...(contentType === undefined ? [] : ['@Header(content-type)']),
    ...headers.map(([name]) => `@Header(${name})`),
  ];
  return names.map((name) => ({ kind: 'decorator', name, where: 'on the handler' }));
}

function nameIn(url: string, start: number): string | undefined {
  const query = url.indexOf('?', start);
  const name = query === -1 ? url.slice(start) : url.slice(start, query);
  // Leave a path with a semicolon or a fragment to the framework's router, which decides how to interpret it.
  if (name === '' || name.includes('/') || name.includes(';') || name.includes('#')) return undefined;
  if (!name.includes('%')) return name;
  try {
    return decodeURIComponent(name);
  } catch (error) {
    if (error instanceof URIError) return undefined;
    throw error;
  }
}
