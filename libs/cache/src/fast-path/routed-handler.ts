import {
  GUARDS_METADATA,
  HEADERS_METADATA,
  HTTP_CODE_METADATA,
  INTERCEPTORS_METADATA,
  REDIRECT_METADATA,
  RENDER_METADATA,
} from '@nestjs/common/constants.js';

import { cachedMetadata } from '../interceptor/cached.decorator.js';
import type { CachedRoute, ControllerMethod } from './route-survey.js';

/**
 * Returns the function from which Nest has read the route's metadata. Nest takes it from the controller's instance,
 * whose proxy may return a wrapper with a copy of the metadata from the time at which the method was first read.
 *
 * Call this only after Nest has registered the routes. An earlier call may be that first read, and the route would lose
 * every guard that is added afterwards.
 */
export function routedHandlerOf(route: ControllerMethod): object {
  return Object(Reflect.get(instanceOf(route), route.methodName)) as object;
}

/** The metadata from which `RouteSurvey` learns what Nest does for a hit. Guards may read any other key. */
const surveyedKeys: readonly unknown[] = [
  cachedMetadata,
  GUARDS_METADATA,
  INTERCEPTORS_METADATA,
  HTTP_CODE_METADATA,
  HEADERS_METADATA,
  REDIRECT_METADATA,
  RENDER_METADATA,
];

/**
 * Returns the handler that Nest passes to the route's guards (see `routedHandlerOf`). Returns undefined if that handler
 * is uncertain, or if the survey, which reads the method of the controller's class, does not describe it.
 */
export function handlerForGuards(route: CachedRoute): object | undefined {
  // Nest may have registered the route before or after the replacement.
  if (isReplacedOnInstance(route) && (route.guards ?? []).length > 0) return undefined;
  const routed = routedHandlerOf(route);
  const isSame = (key: unknown): boolean =>
    Object.is(Reflect.getMetadata(key, routed), Reflect.getMetadata(key, route.handler));
  return surveyedKeys.every(isSame) ? routed : undefined;
}

/** Whether the controller's instance has its own function in place of the method. This does not read the method. */
export function isReplacedOnInstance(route: ControllerMethod): boolean {
  return Object.hasOwn(instanceOf(route), route.methodName);
}

function instanceOf({ host, controller }: ControllerMethod): object {
  return Object(host?.controllers.get(controller as never)?.instance) as object;
}
