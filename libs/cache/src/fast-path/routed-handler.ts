import type { ControllerMethod } from './route-survey.js';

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

/** Whether the routed handler (see `routedHandlerOf`) has the same metadata as the method of the controller's class. */
export function isRoutedAsDeclared(route: ControllerMethod): boolean {
  const routed = routedHandlerOf(route);
  return [routed, route.handler]
    .flatMap((each): unknown[] => Reflect.getMetadataKeys(each))
    .every((key) => Object.is(Reflect.getMetadata(key, routed), Reflect.getMetadata(key, route.handler)));
}

/** Whether the controller's instance has its own function in place of the method. This does not read the method. */
export function isReplacedOnInstance(route: ControllerMethod): boolean {
  return Object.hasOwn(instanceOf(route), route.methodName);
}

function instanceOf({ host, controller }: ControllerMethod): object {
  return Object(host?.controllers.get(controller as never)?.instance) as object;
}
