import { routeVariantOf, type CacheKey } from '../core/cache-key.js';
import type { CacheRuntime } from '../serving/cache-runtime.js';
import type { CachedOptions } from './cached.decorator.js';
import type { HeaderKey } from './header-key.js';
import { handlerOf } from './path-key.js';

/** Controllers that inherit a handler share its options, so it takes both to identify a route. */
export interface Route {
  readonly options: CachedOptions;
  readonly controller: object;
}

const numbers = new WeakMap<CachedOptions, WeakMap<object, number>>();
let routeCount = 0;

/**
 * Returns a variant of the key that only this route uses, so that it serves nothing that a service or another route has
 * produced. A default key needs none, because it contains the URL. A route that ignores all headers has declared that
 * the key alone determines the value, but a followed database would not invalidate a value from elsewhere.
 */
export function keyForRoute(
  runtime: CacheRuntime,
  { options, controller }: Route,
  headerKey: HeaderKey,
  key: CacheKey,
): CacheKey {
  if (options.key === undefined || (headerKey.ignoresAll && !runtime.mode.learnsOfWritesLate)) return key;
  let byController = numbers.get(options);
  if (byController === undefined) numbers.set(options, (byController = new WeakMap()));
  let number = byController.get(controller);
  if (number === undefined) byController.set(controller, (number = ++routeCount));
  return routeVariantOf(key, number);
}

/** Whether a decorator above `@Cached`, or one of the controller, has replaced the method. It must run on hits too. */
export function isWrapped({ options, controller }: Route): boolean {
  const found = handlerOf(options);
  const { prototype } = controller as { readonly prototype?: Readonly<Record<string | symbol, unknown>> };
  return found !== undefined && (prototype?.[found.methodName] ?? found.handler) !== found.decorated;
}
