import type { GroupMember } from '../../primitives/member.js';

/** The options of a membership change. */
export interface ChangeOptions {
  /**
   * A point in time in ms, on the scale of `performance.now()`. Defaults to `limits.deadlineMs` (5 s) after the call.
   */
  readonly deadline?: number;
}

/**
 * Lists and changes the members of a group. Inject it with `@InjectMembership(group)`.
 *
 * A membership change is stored in the log like a command. It includes the member's address, so every member knows how
 * to reach the others. When the promise of a change resolves, the change is committed.
 *
 * Members change one at a time (Raft dissertation §4.1), so any majority before a change overlaps with any majority
 * after it. Adding a voter does not always improve fault tolerance: four voters survive no more failures than three.
 *
 * `members()` works on any member. The other methods work only on the leader, and reject with these errors:
 *
 * - `NotLeaderError` or `MembershipRefusedError`: nothing was changed.
 * - `IndeterminateError`: the change may still take effect. Check `members()`, and then repeat the change if necessary.
 *
 * On PostgreSQL and etcd, `members()` lists only this instance and the leaders that it has seen, and changes are
 * rejected.
 */
export abstract class Membership {
  /**
   * Returns the voters and learners of the newest configuration in this member's log, which may not be committed yet.
   */
  abstract members(): readonly GroupMember[];
  /**
   * Adds a learner, which is a member that receives the log but does not vote or count towards a majority. Start the
   * new member's process with the `joining` option.
   */
  abstract addLearner(
    member: { readonly id: string; readonly url: string; readonly priority: number },
    options?: ChangeOptions,
  ): Promise<void>;
  /**
   * Turns a learner that has caught up into a voter.
   *
   * @throws `MembershipRefusedError` with the reason `notCaughtUp` if the learner's log is too far behind. Retry later.
   */
  abstract promote(id: string, options?: ChangeOptions): Promise<void>;
  /** Turns a voter into a learner. */
  abstract demote(id: string, options?: ChangeOptions): Promise<void>;
  /**
   * Removes a member from the group. The leader can also remove itself, and then transfers leadership. Stop the removed
   * member's process afterwards.
   */
  abstract remove(id: string, options?: ChangeOptions): Promise<void>;
}
