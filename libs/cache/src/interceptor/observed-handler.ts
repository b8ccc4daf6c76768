import type { CallHandler } from '@nestjs/common';
import { Observable, Subscription, type Subscriber } from 'rxjs';

/** A lookup between a route's interceptors and its handler. */
export interface InnerLookUp {
  serve(handler: CallHandler): Observable<unknown>;
  /** Returns the error that ends the load, because the result is a stream or the interceptors no longer want it. */
  abandon(because: 'stream' | 'unsubscribed'): Error;
}

/**
 * Returns what a route's interceptors observe in place of `handler`. Only a result that emits one value and completes at
 * once passes through the lookup. The interceptors receive any other directly, because they may depend on its timing or
 * end it early. If they unsubscribe, so does the load.
 */
export function observeThrough(lookUp: InnerLookUp, handler: Observable<unknown>): Observable<unknown> {
  return new Observable((interceptors) => {
    const served = new Subscription();

    const run = (load: Subscriber<unknown>): void => {
      let first: { readonly value: unknown } | undefined;
      const abandon = (because: 'stream' | 'unsubscribed'): void => {
        if (load.closed) return;
        served.unsubscribe();
        load.error(lookUp.abandon(because));
        if (first !== undefined) interceptors.next(first.value);
      };
      interceptors.add(() => abandon('unsubscribed'));
      if (interceptors.closed) return;
      const subscription = handler.subscribe({
        next: (value) => {
          if (first === undefined) {
            first = { value };
            void Promise.resolve().then(() => abandon('stream'));
          } else {
            abandon('stream');
            interceptors.next(value);
          }
        },
        error: (error: unknown) => {
          if (first === undefined) return load.error(error);
          abandon('stream');
          interceptors.error(error);
        },
        complete: () => {
          if (first !== undefined && !load.closed) {
            load.next(first.value);
            load.complete();
          } else {
            abandon('stream');
            interceptors.complete();
          }
        },
      });
      interceptors.add(subscription);
    };

    served.add(
      lookUp.serve({ handle: () => new Observable(run) }).subscribe({
        next: (value) => interceptors.next(value),
        error: (error: unknown) => interceptors.error(error),
        complete: () => interceptors.complete(),
      }),
    );
    return served;
  });
}
