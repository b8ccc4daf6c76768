import type { Exposure } from './response/representation.js';

export const INSPECTED_APPLICATION = Symbol.for('@quorumkit/cache:inspected-application');

/** What the cache knows about the application's code around a cached route. */
export interface InspectedApplication {
  /** Returns what the application can still change in this response of the route, after the cache. */
  readonly exposureOf: (route: object, response: unknown) => Exposure;
  /** Returns the objects in which the application's providers store values for the current request, by provider. */
  readonly contextsOf: (request: object) => readonly (readonly [name: string, context: unknown])[];
  /** Whether the interceptor may return an entry's stored JSON instead of its value without changing the response. */
  readonly acceptsJson: (route: object, response: unknown) => boolean;
}

/** The assumptions of a cache that was created outside an application. */
export const uninspected: InspectedApplication = {
  exposureOf: () => 'value',
  contextsOf: () => [],
  acceptsJson: () => false,
};
