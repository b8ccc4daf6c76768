import type { Fence } from '../../group/election/election.js';
import type { JobRun } from '../job-views.js';

/**
 * The signature of a method decorated with `@LeaderInterval` or `@LeaderCron`. The signal is aborted when leadership
 * ends (after `graceMs`), when the attempt times out, or when the run is cancelled. The fencing token shows other
 * services the term in which the run started.
 */
export type JobMethod = (fence: Fence, signal: AbortSignal, run: JobRun) => unknown;

/** A method decorator whose type makes a method with incompatible parameters a compile error. */
export type JobDecorator = <M extends JobMethod>(
  target: object,
  property: string | symbol,
  descriptor: TypedPropertyDescriptor<M>,
) => void;

/** Like `JobDecorator`, for a method that takes a `JobRun` with any payload. */
export type HandlerDecorator = <
  M extends (fence: Fence, signal: AbortSignal, run: JobRun & { id: string; data: never }) => unknown,
>(
  target: object,
  property: string | symbol,
  descriptor: TypedPropertyDescriptor<M>,
) => void;
