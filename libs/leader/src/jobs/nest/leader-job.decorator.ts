import { inspect } from 'node:util';
import { isJobId } from '../request-rules.js';
import { type HandlerDecorator, markJob } from './job-method.js';
import { type JobOptions, isWholeWithin } from './job-options.js';

export const leaderJobMetadata = Symbol.for('@quorumkit/leader:leader-job');

/** The options of `@LeaderJob`. Except for `concurrency`, they apply to each schedule of the handler separately. */
export interface LeaderJobOptions extends Omit<JobOptions, 'name' | 'record'> {
  /**
   * The maximum number of the handler's schedules that run concurrently in the whole group. Range: 1–1000. Default: 8.
   *
   * Handlers take turns, so a burst does not delay other jobs.
   *
   * Runs above the limit wait for a slot, and start in the order in which they became due. A waiting run is `missed`
   * with the reason `too late` if its schedule is due again, or if the handler sets `catchUpMs` and the run is later
   * than that. Retries and manual runs are not limited by `catchUpMs`. If a run has waited for 10 s, the leader logs
   * the cause, at most once every five minutes for each handler and cause.
   *
   * An attempt that exceeds `timeoutMs` frees its slot, even if the method ignores its signal. Up to 100 such calls per
   * handler take no slot, or up to `concurrency` if that is larger. Each further one occupies a slot until it ends.
   */
  readonly concurrency?: number;
}

export interface LeaderJobMetadata {
  readonly group: string | undefined;
  readonly options: LeaderJobOptions & { readonly name: string; readonly record: true };
}

/**
 * Declares a handler, which is a job without a schedule of its own. Create its schedules at run time with
 * `LeaderJobs.schedule`. Each of their due times gets one recorded outcome, as with `@LeaderCron`.
 *
 * The method receives a `JobRun` with the schedule's `id` and `data`.
 *
 * Runs of the same schedule do not overlap, unless a process is silent for 30 s, or an attempt outlasts both its
 * `timeoutMs` and its leadership.
 *
 * If the leader lacks the handler or cannot evaluate a schedule, for example because it does not know the time zone,
 * the schedule stays stored and runs under a leader that can run it. After you delete a handler from the code, delete
 * its schedules with `LeaderJobs.remove`.
 */
export function LeaderJob(name: string, options?: LeaderJobOptions): HandlerDecorator;
/** Declares a handler that runs on the leader of the named group. Use this form if several groups are configured. */
export function LeaderJob(group: string, name: string, options?: LeaderJobOptions): HandlerDecorator;
export function LeaderJob(
  ...parts: [string, LeaderJobOptions?] | [string, string, LeaderJobOptions?]
): HandlerDecorator {
  const [group, name, options] = (typeof parts[1] === 'string' ? parts : [undefined, ...parts]) as [
    string | undefined,
    string,
    LeaderJobOptions?,
  ];
  return markJob(leaderJobMetadata, {
    group,
    options: { ...options, name, record: true },
  } satisfies LeaderJobMetadata);
}

/** Validates the options of a `@LeaderJob`. The caller prefixes each problem with the decorator and its method. */
export function handlerProblems({ options }: { readonly options: LeaderJobOptions & JobOptions }): readonly string[] {
  const { name, concurrency = 1 } = options;
  return [
    ...(isJobId(name) ? [] : [`needs a name without control characters, got ${inspect(name)}`]),
    ...(isWholeWithin(concurrency, 1, 1000)
      ? []
      : [`needs concurrency to be an integer from 1 to 1000, got ${inspect(concurrency)}`]),
  ];
}
