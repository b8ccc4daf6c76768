import type { IncomingMessage, ServerResponse } from 'node:http';

import type { INestApplicationContext } from '@nestjs/common';

import type { CacheKey } from '../core/cache-key.js';
import { keyForHost } from '../interceptor/host-key.js';
import { credentialIn } from '../interceptor/request-key.js';
import type { CoherentCache } from '../serving/coherent-cache.service.js';
import { FastPathRefusedError, UnknownFastRouteError } from './fast-path-errors.js';
import { findHit, writeHit, type RouteAnswer, type WrittenHit } from './hit.js';
import { RouteSurvey, type CachedRoute, type SkippedStep } from './route-survey.js';

export interface RawFastRoute {
  /**
   * Everything before the name, such as `/products/` or, with a global prefix and versions in URIs, `/api/v1/products/`.
   * The name is the rest of the path: one segment, percent-decoded.
   */
  readonly prefix: string;
  /** The key that the route's `@Cached` makes of the same name. */
  readonly key: (name: string) => CacheKey | undefined;
  /** Answer requests that carry `Authorization` or `Cookie` too. Default false. */
  readonly public?: boolean;
  /**
   * The application it stands before: refused at once when the cached route behind `prefix` has a guard, another
   * interceptor, `@Header` or `@HttpCode`, which it would skip. Give the application its global prefix and versioning
   * first. Middleware and hooks of the framework are skipped unseen. `unchecked`: there is no such application, or you
   * know better.
   */
  readonly before: INestApplicationContext | 'unchecked';
  /** Called after an answer, for a log: no hook of the framework sees it. */
  readonly answered?: (request: IncomingMessage, response: ServerResponse, hit: WrittenHit) => void;
}

/**
 * Answers hits in front of the framework, in the `request` handler of the HTTP server (a `serverFactory`): the shortest
 * way there is. Returns whether it answered; everything else is for the framework.
 * Skips all of it: routing, hooks, guards, the request log. Use it for routes that are open to everybody.
 * It serves nothing from a cache that follows a database, because it cannot wait for a poll.
 * @throws FastPathRefusedError, UnknownFastRouteError when nothing may be answered there
 */
export function createRawFastPath(
  cache: CoherentCache,
  route: RawFastRoute,
): (request: IncomingMessage, response: ServerResponse) => boolean {
  const { prefix, key: keyOf, answered } = route;
  if (route.before !== 'unchecked') refuseWhatIsGuarded(route.before, prefix);
  const { runtime } = cache;
  if (runtime.database !== undefined) return () => false;
  return (request, response) => {
    const { method, url, headers } = request;
    if (method !== 'GET' || url === undefined || !url.startsWith(prefix)) return false;
    if (credentialIn(headers, route) !== undefined) return false;
    const name = nameIn(url, prefix.length);
    const shared = name === undefined ? undefined : keyOf(name);
    const key = shared === undefined ? undefined : keyForHost(runtime, shared, headers);
    const hit = key === undefined ? undefined : findHit(runtime, request, key);
    if (hit === undefined) return false;
    const written = writeHit(runtime, response, hit, plainAnswer);
    answered?.(request, response, written);
    return true;
  };
}

const plainAnswer: RouteAnswer = { moreHeaders: [] };

function refuseWhatIsGuarded(application: INestApplicationContext, prefix: string): void {
  const survey = application.get(RouteSurvey, { strict: false });
  const all = survey.cachedRoutes();
  const routes = all.filter(({ paths }) => paths.some((path) => isNameBehind(prefix, path)));
  if (routes.length === 0)
    throw new UnknownFastRouteError(
      prefix,
      all.flatMap(({ paths }) => paths),
    );
  for (const route of routes) {
    const skipped = [...survey.stepsBefore(route), ...declarations(route)];
    if (skipped.length > 0) throw new FastPathRefusedError(route.name, skipped);
  }
}

/** Is the path the prefix, and then one parameter? */
function isNameBehind(prefix: string, path: string): boolean {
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
  // A semicolon or a fragment is for the framework's router to judge.
  if (name === '' || name.includes('/') || name.includes(';') || name.includes('#')) return undefined;
  if (!name.includes('%')) return name;
  try {
    return decodeURIComponent(name);
  } catch (error) {
    if (error instanceof URIError) return undefined;
    throw error;
  }
}
