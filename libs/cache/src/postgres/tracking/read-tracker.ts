import { AsyncLocalStorage, executionAsyncResource } from 'node:async_hooks';
import { promiseHooks } from 'node:v8';

import { ReadScope } from './read-scope.js';

/** Records that a promise awaits one from another `ReadScope` (`lender`), and so depends on its SQL reads. */
interface Loan {
  readonly lender: ReadScope;
  /** The logical time at which the awaited promise was created, or undefined if it had already settled. */
  readonly since: number | undefined;
}

/**
 * Tracks the request or load on whose behalf code is running.
 *
 * The async context alone is not enough. A data loader runs one query, in the context of one request, for many
 * requests. Its result reaches the others through promises: either the query's context settles a promise that another
 * request created, or another request awaits a promise of the query's context. In both cases, the other request borrows
 * the reads.
 */
export class ReadTracker {
  /** Collects the database reads of code that runs outside all requests and cache loads. */
  readonly background = new ReadScope(0);
  /** Holds the collector of the running code's SQL reads, or null where `runDetached` has turned tracking off. */
  private readonly storage = new AsyncLocalStorage<ReadScope | null | undefined>();
  private readonly stopHooks: () => void;
  private isInDriverCallback = false;

  /** @param clock - The logical clock of the cache. The tracker only reads it. */
  constructor(clock: { readonly tick: number }) {
    const owner = Symbol('read scope');
    const pendingSince = Symbol('pending since');
    const loan = Symbol('awaited read scope');
    type Marked = { [owner]?: ReadScope; [pendingSince]?: number | undefined; [loan]?: Loan };
    const { storage, background } = this;
    this.stopHooks = promiseHooks.createHook({
      init: (promise: object, parent: object | undefined) => {
        const store = storage.getStore();
        if (store === null) return;
        const scope = store ?? background;
        (promise as Marked)[owner] = scope;
        (promise as Marked)[pendingSince] = clock.tick;
        if (parent === undefined || scope === background) return;
        const { [owner]: lender, [pendingSince]: since } = parent as Marked;
        if (lender === undefined || lender === scope) return;
        // A promise that awaits another one depends on the same SQL reads. The exception is an awaited promise that was
        // created outside all requests and has already settled, such as that of a one-time initialization.
        if (lender !== background || since !== undefined) (promise as Marked)[loan] = { lender, since };
      },
      settled: (promise: object) => {
        const { [owner]: scope, [loan]: awaited } = promise as Marked;
        if (scope === undefined) return;
        (promise as Marked)[pendingSince] = undefined;
        if (scope === background) return;
        if (awaited !== undefined) scope.borrow(awaited.lender, awaited.since);
        const { current } = this;
        if (current !== scope && !this.isInSocketEvent())
          scope.borrow(current, current.isRunning() ? current.since : undefined);
      },
    }) as () => void;
  }

  get current(): ReadScope {
    return this.storage.getStore() ?? this.background;
  }

  /** The `ReadScope` of the current request or load, or undefined outside of both. */
  get open(): ReadScope | undefined {
    return this.storage.getStore() ?? undefined;
  }

  run<T>(scope: ReadScope, work: () => T): T {
    return this.storage.run(scope, work);
  }

  /** Runs `work` outside every `ReadScope`. Code that awaits the promises of `work` inherits no database reads. */
  runDetached<T>(work: () => T): T {
    return this.storage.run(null, work);
  }

  /** Runs a callback of the database driver, and attributes its SQL reads to `scope`, that of the driver's caller. */
  runCallback<T>(scope: ReadScope | undefined, callback: () => T): T {
    const before = this.isInDriverCallback;
    this.isInDriverCallback = true;
    try {
      return this.storage.run(scope, callback);
    } finally {
      this.isInDriverCallback = before;
    }
  }

  /** Attributes database reads to `scope` for the rest of the current call and all async work that it starts. */
  enter(scope: ReadScope): void {
    this.storage.enterWith(scope);
  }

  stop(): void {
    this.stopHooks();
    this.storage.disable();
  }

  /**
   * Whether the running code is the listener of a socket to another service, such as Redis. It runs in the async
   * context of the request that opened the socket, but its data does not come from that request's SQL reads.
   */
  private isInSocketEvent(): boolean {
    return !this.isInDriverCallback && 'readStart' in executionAsyncResource();
  }
}
