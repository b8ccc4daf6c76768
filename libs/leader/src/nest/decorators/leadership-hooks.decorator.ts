import { markMethod, type HookDecorator } from './method-marks.js';
import type { Fence } from '../../group/election/election.js';

export const onElectedMetadata = Symbol.for('@quorumkit/leader:on-elected');
export const onDeposedMetadata = Symbol.for('@quorumkit/leader:on-deposed');

export interface LeadershipHookMetadata {
  readonly group: string | undefined;
}

type ElectedMethod = (fence: Fence, signal: AbortSignal) => void | Promise<void>;
type DeposedMethod = () => void | Promise<void>;

/**
 * Calls a provider's method when this replica starts serving as leader. This happens after the first entry of the term
 * has been committed *and* applied, and by default not before the application is listening (see the `serveFrom`
 * option).
 *
 * The method receives the term's fencing token and a signal that is aborted when leadership ends. If the method throws
 * or takes longer than `limits.hookTimeoutMs`, the replica resigns. Start long-running work without awaiting it.
 *
 * The time in which the method waits for its own changes through `LeaderJobs` does not count towards that limit, for
 * up to 10 minutes. No job starts in the meantime.
 *
 * On PostgreSQL and etcd, an instance that is starting or shutting down becomes the leader only if no other instance
 * does, so that its startup code can propose commands. It runs no jobs, and transfers leadership as soon as another
 * instance is ready.
 *
 * @param group - The group's name. Omit it if only one group is configured.
 */
export function OnElected(group?: string): HookDecorator<ElectedMethod> {
  return markMethod(onElectedMetadata, { group } satisfies LeadershipHookMetadata);
}

/**
 * Calls a provider's method when this replica's leadership ends, but only if the `@OnElected` methods were called for
 * that term. If the replica gives up leadership voluntarily, in a transfer, a resignation or a shutdown, it awaits the
 * method before it releases leadership.
 *
 * @param group - The group's name. Omit it if only one group is configured.
 */
export function OnDeposed(group?: string): HookDecorator<DeposedMethod> {
  return markMethod(onDeposedMetadata, { group } satisfies LeadershipHookMetadata);
}
