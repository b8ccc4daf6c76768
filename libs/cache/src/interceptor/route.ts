import type { CachedOptions } from './cached.decorator.js';
import type { RouteStores } from './route-stores.js';

/** A handler with `@Cached` in one controller, and what the cache knows about the code around it. */
export interface Route {
  /** The name of the route, in the form `Controller.method`. */
  readonly name: string;
  /** Distinguishes the route's entries from all others in this process. */
  readonly number: number;
  readonly options: CachedOptions;
  /** What the method can use besides its arguments, such as `@Req()`, unless the option `inputs` declares it. */
  readonly hiddenInput: string | undefined;
  /** Whether several modules have the controller, each with its own providers. */
  readonly hasSeveralMounts: boolean;
  /** The request-scoped providers in which the method can leave a value for an interceptor. */
  readonly sharedProviders: readonly string[];
  /** The positions of the arguments that come from custom decorators. */
  readonly customArguments: readonly number[];
  readonly hasOtherInterceptors: boolean;
  readonly hasLaterInterceptors: boolean;
  /** Whether the latest load returned an observable that did not complete immediately after one value. */
  isStreaming: boolean;
  hitCount: number;
  readonly stores: RouteStores;
  /** Returns the stores of nestjs-cls and of each `AsyncLocalStorage` that is a provider, by provider. */
  asyncStores(): readonly (readonly [name: string, store: unknown, isOfTracer: boolean])[];
}
