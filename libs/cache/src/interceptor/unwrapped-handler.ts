import { defer, finalize, isObservable, map, Observable } from 'rxjs';

import { currentScope, enter } from '../serving/call-context.js';
import { Absent, Versioned } from '../serving/loaded.js';

export interface CallingRequest {
  /** The options of the route's `@Cached`. */
  readonly options: object;
}

/**
 * One call of a cached route's handler by the interceptor. If the handler wraps its result in `versioned()` or
 * `absent()`, this object keeps the wrapper's version and invalidation groups, so that a serializer between the cache
 * and the handler sees only the plain value.
 */
export class HandlerCall {
  readonly route: object;
  private wrapper: Versioned<unknown> | Absent | undefined;

  constructor({ options }: CallingRequest) {
    this.route = options;
  }

  run(handle: () => Observable<unknown>): Observable<unknown> {
    return observeIn(this, handle);
  }

  /** Runs the method at the position of `@Cached`. */
  invoke(method: () => unknown, _parameters: readonly unknown[]): unknown {
    return method();
  }

  unwrap(result: unknown): unknown {
    this.wrapper = result instanceof Versioned || result instanceof Absent ? result : undefined;
    return result instanceof Versioned ? (result.value as unknown) : this.wrapper === undefined ? result : undefined;
  }

  rewrap(result: unknown): unknown {
    const { wrapper } = this;
    if (wrapper === undefined || result instanceof Versioned || result instanceof Absent) return result;
    return wrapper instanceof Absent ? wrapper : new Versioned(result, wrapper.version, wrapper.groups);
  }
}

/** Subscribes to the result of `handle` with `scope` as the innermost scope of the async context. */
export function observeIn(scope: object, handle: () => Observable<unknown>): Observable<unknown> {
  return new Observable((subscriber) => enter(scope, (end) => defer(handle).pipe(finalize(end)).subscribe(subscriber)));
}

/**
 * Returns a proxy of the handler, with the same metadata, that unwraps `versioned()` and `absent()` when the
 * interceptor calls it. Any other caller receives the handler's result unchanged.
 */
export function unwrappingHandler<H extends (...parameters: never[]) => unknown>(handler: H, route: object): H {
  return intercepted(handler, (method, parameters) => {
    const call = currentScope((scope) => scope instanceof HandlerCall);
    if (call?.route !== route) return method();
    const result = call.invoke(method, parameters);
    const unwrap = (value: unknown): unknown =>
      isObservable(value) ? value.pipe(map((each) => call.unwrap(each))) : call.unwrap(value);
    return isThenable(result) ? result.then(unwrap) : unwrap(result);
  });
}

/** Returns a proxy of the function, with the same metadata, that passes each call to `around`. */
export function intercepted<H extends (...parameters: never[]) => unknown>(
  handler: H,
  around: (method: () => unknown, parameters: readonly unknown[]) => unknown,
): H {
  const proxy = new Proxy(handler, {
    apply: (target, self, parameters) => around(() => Reflect.apply(target, self, parameters), parameters),
  });
  for (const key of Reflect.getOwnMetadataKeys(handler))
    Reflect.defineMetadata(key, Reflect.getOwnMetadata(key, handler), proxy);
  return proxy;
}

export function isThenable(value: unknown): value is PromiseLike<unknown> {
  return typeof (value as Partial<PromiseLike<unknown>> | undefined)?.then === 'function';
}
