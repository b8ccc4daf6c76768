import { AsyncLocalStorage, AsyncResource } from 'node:async_hooks';
import type { JobAttempt } from './job-views.js';

export type AroundJobMethod = (job: JobAttempt, next: () => Promise<void>) => unknown;

/** An `@AroundJob` method. */
export interface JobWrapper {
  /** The name as `Class.method`, for error messages. */
  readonly name: string;
  readonly run: AroundJobMethod;
}

type Step = () => Promise<unknown>;

/** Calls a job's method inside its wrappers, for one attempt. */
export class WrappedAttempt {
  /** Runs a function in the async context of the innermost `next` call so far, or else in that of the caller. */
  inContext: (work: () => void) => void = (work) => work();

  /** @param wrappers - The first is the outermost. */
  constructor(
    private readonly wrappers: readonly JobWrapper[],
    private readonly job: JobAttempt,
  ) {}

  run(method: Step): Promise<unknown> {
    if (this.wrappers.length === 0) return method();
    const outermost = this.wrappers.reduceRight<Step>((inner, wrapper) => () => this.call(wrapper, inner), method);
    // Without a resource of its own, a wrapper's `enterWith` would reach the caller, and so `@OnJobEnded` methods.
    return new AsyncResource('AroundJob').runInAsyncScope(outermost);
  }

  /** Whatever the wrapper does, `inner` runs at most once, is awaited, and cannot have its failure hidden. */
  private async call({ name, run }: JobWrapper, inner: Step): Promise<void> {
    let state: 'waiting' | 'called' | 'returned' = 'waiting';
    let started: Promise<void> | undefined;
    const start = async (): Promise<void> => {
      state = 'called';
      this.inContext = AsyncLocalStorage.snapshot();
      await inner();
    };
    const reject = (when: string): Promise<void> =>
      Promise.reject(new Error(`@AroundJob on ${name} called next() ${when}. That call did not run the job's method`));
    const next = (): Promise<void> => {
      const result =
        state === 'waiting' ? (started = start()) : reject(state === 'called' ? 'twice' : 'after it had returned');
      // A wrapper that drops this promise must not crash the process.
      result.catch(() => undefined);
      return result;
    };
    try {
      const result = run({ ...this.job }, next);
      if (isThenable(result)) await result;
    } finally {
      state = 'returned';
      await Promise.allSettled([started]);
    }
    if (started === undefined)
      throw new Error(
        `@AroundJob on ${name} returned without calling next(), so the job's method did not run. Return or await next() on every path`,
      );
    await started;
  }
}

function isThenable(value: unknown): value is PromiseLike<unknown> {
  return typeof (value as Partial<PromiseLike<unknown>> | null | undefined)?.then === 'function';
}
