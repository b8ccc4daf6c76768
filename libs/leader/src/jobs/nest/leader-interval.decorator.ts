import { type JobDecorator, markJob } from './job-method.js';
import type { JobOptions } from './job-options.js';

export const leaderIntervalMetadata = Symbol.for('@quorumkit/leader:leader-interval');

/** The options of `@LeaderInterval`. All options except `name` and `record` require a recorded job. */
export type LeaderIntervalOptions = JobOptions;

export interface LeaderIntervalMetadata {
  readonly group: string | undefined;
  readonly intervalMs: number;
  readonly options: LeaderIntervalOptions;
}

/**
 * Calls a provider's method every `intervalMs` milliseconds on the serving leader. Calls do not overlap. If the method
 * throws, the error is logged and the interval continues.
 *
 * The interval can be any number above 0, even several months. Other values stop the startup with an
 * `InvalidOptionsError`.
 *
 * The method receives a `JobRun`, whose signal is aborted when leadership ends.
 *
 * An interval of one hour or more is recorded, like a `@LeaderCron` job. It is first due one interval after a leader
 * has first had the job, and then at fixed times, regardless of restarts. A shorter interval is not recorded, and starts
 * again under each leader. The option `record` overrides both defaults.
 */
export function LeaderInterval(intervalMs: number, options?: LeaderIntervalOptions): JobDecorator;
/**
 * Declares an interval job that runs on the leader of the named group. Use this form if several groups are configured.
 */
export function LeaderInterval(group: string, intervalMs: number, options?: LeaderIntervalOptions): JobDecorator;
export function LeaderInterval(
  ...parts: [number, LeaderIntervalOptions?] | [string, number, LeaderIntervalOptions?]
): JobDecorator {
  const namesGroup = parts.length > 1 && typeof parts[1] !== 'object';
  const [group, intervalMs, options] = (namesGroup ? parts : [undefined, ...parts]) as [
    string | undefined,
    number,
    LeaderIntervalOptions?,
  ];
  return markJob(leaderIntervalMetadata, {
    group,
    intervalMs,
    options: options ?? {},
  } satisfies LeaderIntervalMetadata);
}
