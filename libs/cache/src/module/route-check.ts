import { Injectable, Logger, type OnModuleInit } from '@nestjs/common';
import { RESPONSE_PASSTHROUGH_METADATA, SSE_METADATA } from '@nestjs/common/constants.js';

import { handlerOf, hasPathKey, pathCollection } from '../interceptor/path-key.js';
import { declaredPaths } from './route-predictor.js';
import { parametersOf, RouteSurvey, type CachedMethod } from '../interceptor/route-survey.js';

/**
 * Thrown at startup if routes with {@link Cached} cannot be cached. This applies to a route that uses `@Sse`, that
 * sends its response itself, or that needs the `key` option and has none. `problems` lists every such route.
 */
export class UncacheableRouteError extends Error {
  override readonly name = 'UncacheableRouteError';
  readonly code = 'cache_route_uncacheable';
  readonly definite = true;

  constructor(readonly problems: readonly string[]) {
    super(`These routes cannot have @Cached:\n${problems.map((problem) => `  - ${problem}`).join('\n')}`);
  }
}

/**
 * Checks at startup for cached routes that would hang, or that would be cached under a key that no write can
 * invalidate.
 */
@Injectable()
export class RouteCheck implements OnModuleInit {
  constructor(private readonly survey: RouteSurvey) {}

  onModuleInit(): void {
    const routes = this.survey.cachedMethods();
    const problems = routes.flatMap((route) => {
      const problem = problemOf(route);
      return problem === undefined ? [] : [`${route.name} ${problem}`];
    });
    if (problems.length > 0) throw new UncacheableRouteError(problems);
    for (const route of routes.filter(isWrappedWithoutKey))
      new Logger('CoherentCache').warn(`${route.name} is not cached, because it ${missingKey(route)}`);
  }
}

function problemOf(route: CachedMethod): string | undefined {
  if (Reflect.hasMetadata(SSE_METADATA, route.handler))
    return 'is an @Sse stream, which stays open for as long as the client is connected. Remove @Cached.';
  if (sendsByItself(route))
    return 'sends its response itself (@Res or @Next without passthrough), so there is no result to cache. Return the body, and set headers with @Header or in an interceptor.';
  if (route.options.key !== undefined || hasPathKey(route.options, route.controller)) return undefined;
  return isWrappedWithoutKey(route) ? undefined : missingKey(route);
}

function missingKey(route: CachedMethod): string {
  return `has no key, and its path (${declaredPaths(route).join(', ')}) cannot be used as one. A path can be the key only if each segment is a literal or a whole parameter, the first segment is a literal, and the handler is not inherited. Give @Cached a key.`;
}

/** A route above a wrapping decorator starts even if its path cannot be a key, and runs uncached. */
function isWrappedWithoutKey({ options, handler }: CachedMethod): boolean {
  return (
    options.key === undefined && handlerOf(options)?.decorated !== handler && pathCollection(options) === undefined
  );
}

/**
 * Whether the handler sends the response itself. This is the same check by which Nest's router decides to send nothing.
 * RESPONSE and NEXT are 1 and 2 in Nest's `RouteParamtypes`.
 */
function sendsByItself({ controller, methodName }: CachedMethod): boolean {
  const isPassedThrough = Reflect.getMetadata(RESPONSE_PASSTHROUGH_METADATA, controller, methodName) === true;
  return !isPassedThrough && parametersOf(controller, methodName).some(({ type }) => type === '1' || type === '2');
}
