import { isObservable, Observable, tap } from 'rxjs';

import { currentScopes, enter } from './call-context.js';

/**
 * One run of a cached method or of a `wrap` function, which the application has declared to be a read. Unlike a route's
 * load, it excludes interceptors and pipes, and it exists even if the request bypasses the cache.
 */
class DeclaredRead {}

/** Returns the runs that the calling code is part of. */
export function currentDeclaredReads(): ReadonlySet<object> {
  return currentScopes((scope) => scope instanceof DeclaredRead);
}

/** Runs the function as a declared read, which ends with its first result. Code that receives the result is outside. */
export function runDeclaredRead<T>(read: () => T): T {
  const scope = new DeclaredRead();
  return enter(scope, (end) => {
    const follow = (result: unknown): unknown => {
      if (isObservable(result)) return observeUntilResult(scope, result, end);
      end();
      return result;
    };
    const fail = (error: unknown): never => {
      end();
      throw error;
    };
    try {
      const result = read();
      return (isThenable(result) ? Promise.resolve(result).then(follow, fail) : follow(result)) as T;
    } catch (error) {
      return fail(error);
    }
  });
}

/** An observable may start its work when it is created, or only when it is subscribed to. */
function observeUntilResult(
  scope: DeclaredRead,
  result: Observable<unknown>,
  endCall: () => void,
): Observable<unknown> {
  return new Observable((subscriber) =>
    enter(scope, (endSubscription) => {
      const end = (): void => {
        endCall();
        endSubscription();
      };
      return result.pipe(tap({ next: end, error: end, complete: end, unsubscribe: end })).subscribe(subscriber);
    }),
  );
}

export function isThenable(value: unknown): value is PromiseLike<unknown> {
  return typeof (value as Partial<PromiseLike<unknown>> | undefined)?.then === 'function';
}
