import { markMethod, type HookDecorator } from './method-marks.js';

export const fitToLeadMetadata = Symbol.for('@quorumkit/leader:fit-to-lead');

type FitnessMethod = () => boolean | Promise<boolean>;

/**
 * Marks a provider's method as a fitness check, which reports whether this replica can currently do a leader's work.
 * For example, it can check the connection to a database that only the leader writes to. If several methods are
 * decorated, all of them must return `true`.
 *
 * The leader runs its checks once a second. If a check fails, the leader transfers leadership to the member with the
 * highest priority that has caught up and is fit. A leader never transfers leadership automatically to an unfit member.
 *
 * Fitness is a preference, not a guarantee. With embedded Raft, the leader keeps its leadership if no member is fit,
 * fitness does not affect votes, and the winner of an election leads until its checks have run. On PostgreSQL and etcd,
 * an unfit instance resigns and does not take over, so the group has no leader if no instance is fit.
 *
 * The check fails if the method returns anything but `true`, throws, or takes longer than `limits.fitnessTimeoutMs`.
 * The method must have no side effects, because it can be called at any time on leaders and followers, and concurrent
 * queries share one call. It should also have its own timeout: while eight calls are unfinished, no further call is
 * made and the check fails.
 *
 * @param group - The group's name. Omit it if only one group is configured.
 */
export function FitToLead(group?: string): HookDecorator<FitnessMethod> {
  return markMethod(fitToLeadMetadata, { group });
}
