import type { JobEnded } from '../job-views.js';
import { markMethod, type HookDecorator } from '../../nest/decorators/method-marks.js';

export const onJobEndedMetadata = Symbol.for('@quorumkit/leader:on-job-ended');

export type JobEndedMethod = (ended: JobEnded) => unknown;

/**
 * Calls a provider's method after each attempt of a job, on the instance that made the attempt. The method receives a
 * `JobEnded` with the outcome and the original error. The method is not awaited, and any error that it throws is
 * logged.
 *
 * The method is called for both recorded and unrecorded jobs. It is not called for a missed due time, or for an attempt
 * whose process died. It runs outside the context that `@AroundJob` wrappers gave the attempt.
 *
 * @param group - The group whose jobs to observe. Default: all groups.
 * @example
 * ```ts
 * @OnJobEnded()
 * report({ name, attempt, outcome, error }: JobEnded) {
 *   if (outcome === 'failed') Sentry.captureException(error, { tags: { job: name }, extra: { attempt } });
 * }
 * ```
 */
export function OnJobEnded(group?: string): HookDecorator<JobEndedMethod> {
  return markMethod(onJobEndedMetadata, { group });
}
