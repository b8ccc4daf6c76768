import { AsyncLocalStorage, AsyncResource } from 'node:async_hooks';

import { replaceMethod } from '../integrations/replace-method.js';

export type Storage = AsyncLocalStorage<unknown>;

const watches = new AsyncLocalStorage<FetchWatch>();
const running = new Set<FetchWatch>();
let restore: (() => void) | undefined;

/**
 * Reports each `AsyncLocalStorage` whose store a load fetches. `getStore` is wrapped only while a load runs, so it
 * costs a hit nothing, and a closed application leaves nothing behind.
 */
export class FetchWatch {
  private readonly start = new AsyncResource('CoherentCacheLoad');
  private readonly fetched = new Set<Storage>().add(watches);

  /** @param onFetch - Called once for each storage, in the async context in which this object was created. */
  constructor(private readonly onFetch: (storage: Storage) => void) {
    if (running.add(this).size > 1) return;
    const original = AsyncLocalStorage.prototype.getStore;
    restore = replaceMethod(AsyncLocalStorage.prototype, 'getStore', function getStore(this: Storage): unknown {
      const store: unknown = original.call(this);
      (original.call(watches) as FetchWatch | undefined)?.note(this);
      return store;
    });
  }

  /** Runs the application's code. What the cache itself fetches before or after that is not reported. */
  run<T>(work: () => T): T {
    return watches.run(this, work);
  }

  /** Runs `work` with the stores that existed when this object was created. */
  runAtStart<T>(work: () => T): T {
    return this.start.runInAsyncScope(work);
  }

  stop(): void {
    if (running.delete(this) && running.size === 0) restore?.();
  }

  private note(storage: Storage): void {
    if (this.fetched.has(storage) || !running.has(this)) return;
    this.fetched.add(storage);
    this.runAtStart(() => this.onFetch(storage));
  }
}
