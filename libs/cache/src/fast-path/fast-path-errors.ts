import type { SkippedStep } from './route-survey.js';

/**
 * Thrown at startup when a route requires a fast path, but has a step that the fast path would skip: a guard, another
 * interceptor, a response decorator, a Fastify hook or a custom serializer. `skipped` lists those steps.
 *
 * A route requires a fast path if it has `fastPath: true`, or if {@link createRawFastPath} serves it. Remove the steps,
 * or disable the fast path for that route.
 */
export class FastPathRefusedError extends Error {
  override readonly name = 'FastPathRefusedError';
  readonly code = 'cache_fast_path_refused';
  readonly definite = true;

  constructor(
    readonly route: string,
    readonly skipped: readonly SkippedStep[],
  ) {
    super(
      `${route} cannot be served on a fast path, because it has ${skipped.map(({ kind, where, name }) => `${articled[kind]} (${name}, ${where})`).join(', ')}. ` +
        "The fast path responds before Nest's pipeline runs and would skip it. Disable the fast path for this route, or remove the " +
        `${[...new Set(skipped.map(({ kind }) => kind))].join(' and the ')}.`,
    );
  }
}

const articled = {
  guard: 'a guard',
  interceptor: 'an interceptor',
  decorator: 'a response decorator',
  hook: 'a Fastify hook',
  serializer: 'a custom serializer',
} as const;

/**
 * Thrown by {@link createRawFastPath} when no route with `@Cached` has a path that consists of `prefix` followed by one
 * parameter.
 */
export class UnknownFastRouteError extends Error {
  override readonly name = 'UnknownFastRouteError';
  readonly code = 'cache_fast_route_unknown';
  readonly definite = true;

  constructor(
    /** The prefix that matched no route. */
    readonly prefix: string,
    /** The paths of all routes with `@Cached`. */
    readonly paths: readonly string[],
  ) {
    super(
      `No route with @Cached has the path ${prefix} followed by one parameter, so the fast path would never serve a hit. ` +
        `Paths with @Cached: ${paths.length === 0 ? 'none' : paths.join(', ')}. Set prefix to one of them, up to its last slash, ` +
        "and call this after the application's setGlobalPrefix and enableVersioning.",
    );
  }
}
