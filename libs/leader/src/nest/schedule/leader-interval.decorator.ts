import { markMethod } from '../decorators/method-marks.js';
import type { JobDecorator } from './job-method.js';
import type { JobOptions } from './job-options.js';

export const leaderIntervalMetadata = Symbol.for('@quorumkit/leader:leader-interval');

export type LeaderIntervalOptions = JobOptions;

export interface LeaderIntervalMetadata {
  readonly group: string | undefined;
  readonly intervalMs: number;
  readonly options: LeaderIntervalOptions;
}

/**
 * Calls a provider's method every `intervalMs` while this replica serves as leader, first one interval after it began;
 * never twice at once. Any number of milliseconds above 0, also months; others are refused at the start. An error is
 * logged, and the interval goes on.
 *
 * The method gets the fence of the term and a signal that is aborted when leadership ends. Non-promise: exactly once per
 * interval across a change of leaders. With `record: true` it is due at fixed steps whoever leads, like a `@LeaderCron`.
 */
export function LeaderInterval(intervalMs: number, options?: LeaderIntervalOptions): JobDecorator;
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
  return markMethod(leaderIntervalMetadata, {
    group,
    intervalMs,
    options: options ?? {},
  } satisfies LeaderIntervalMetadata);
}
