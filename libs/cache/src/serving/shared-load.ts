import { joinSuffices } from '../core/coherent-cache.js';
import type { CacheRuntime } from './cache-runtime.js';
import type { LoadScope } from './call-context.js';
import { SupersededError } from './load-in-time.js';
import type { LoadOutcome, ReadRequest } from './read-request.js';
import { errorCopierOf } from './response/error-copy.js';
import { UnshareableResponse } from './response/unshareable-response.js';

/** A load that other requests may wait for. */
export interface SharedLoad {
  readonly outcome: Promise<LoadOutcome>;
  /** A promise if the load is queued. */
  readonly start: LoadStart | Promise<LoadStart>;
  /** Each of these functions makes one waiting request look its key up again. */
  readonly waiters: Set<() => void>;
}

export interface LoadStart {
  /** The request whose load function runs. */
  readonly runner: ReadRequest;
  readonly at: number;
  /** How long other requests wait for this load, if that is not `slowLoadMs`. */
  readonly waitMs: number | undefined;
}

/** The error of a load, with the keys and groups that it depends on. It never leaves `ReadThrough`. */
export class FailedLoad {
  private readonly copy: (() => unknown) | undefined;

  /** @param runner - The request whose load function ran, if others may have waited for it. */
  constructor(
    readonly error: unknown,
    readonly scope?: LoadScope,
    private readonly runner?: ReadRequest,
  ) {
    const isSignal = error instanceof UnshareableResponse || error instanceof SupersededError;
    // The runner's filter may change the error before a waiting request has received it.
    this.copy = runner === undefined || isSignal ? () => error : errorCopierOf(error);
  }

  /** Returns a function that gives the request its own error, or undefined if the error cannot be copied for it. */
  errorFor({ load, since }: ReadRequest): (() => unknown) | undefined {
    return load === this.runner?.load && since === this.runner.since ? () => this.error : this.copy;
  }
}

/** Ends a request's wait for a load that may be hung. It never leaves `ReadThrough`. */
export class Overdue {
  constructor(
    private readonly outcome: Promise<LoadOutcome>,
    private readonly nextWaitMs: number,
  ) {}

  /** Returns the request for another lookup. It still accepts a result of the overdue load, but not its error. */
  retry(request: ReadRequest): ReadRequest {
    const earlier = new Promise<LoadOutcome>((resolve) => {
      const accept = (outcome: LoadOutcome): void => {
        if (!outcome.isUncacheable && joinSuffices(outcome.entry.version, request.terms.minimum)) resolve(outcome);
      };
      void request.earlier?.then(resolve);
      this.outcome.then(accept, () => undefined);
    });
    return { ...request, earlier, waitMs: this.nextWaitMs };
  }
}

/** Returns the result that can replace the request's own load. A route's method must not outlive its interceptors. */
export function replacementFor({ earlier, terms }: ReadRequest): Promise<LoadOutcome> | undefined {
  return terms.routeOptions === undefined ? earlier : undefined;
}

export function waitForOwn(outcome: Promise<LoadOutcome>, request: ReadRequest): Promise<LoadOutcome> {
  const replacement = replacementFor(request);
  return replacement === undefined ? outcome : Promise.race([outcome, replacement]);
}

/**
 * Waits for a load that has no deadline. If another request runs it for too long, this function calls `setAside` with
 * the time that the next load gets, and rejects with `Overdue`.
 */
export async function waitForShared(
  { scheduler, config }: CacheRuntime,
  { outcome, start, waiters }: SharedLoad,
  request: ReadRequest,
  setAside: (nextWaitMs: number) => void,
): Promise<LoadOutcome> {
  const { runner, at, waitMs: loadWaitMs = 0 } = await start;
  if (runner === request) return waitForOwn(outcome, request);
  const waitMs = Math.max(config.slowLoadMs, loadWaitMs, request.waitMs ?? 0);
  const { promise: left, resolve: leave } = Promise.withResolvers<void>();
  waiters.add(leave);
  const cancel = scheduler.after(Math.max(0, Math.ceil(at + waitMs - scheduler.now())), leave);
  const first = await Promise.race([outcome, request.earlier ?? outcome, left]).finally(cancel);
  if (first !== undefined) return first;
  setAside(2 * waitMs);
  throw new Overdue(outcome, 2 * waitMs);
}
