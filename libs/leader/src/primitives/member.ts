/** The identity, address and priority of one member of a group. */
export interface MemberOptions {
  /**
   * The member's id: 1–128 visible ASCII characters, excluding `;` and `,`. It must be unique in the group and stay the
   * same across restarts.
   */
  readonly id: string;
  /**
   * The base URL of the listener that serves this package's routes, such as `http://127.0.0.1:8091`. Include the
   * application's base path, if it has one. If the URL has no path, the application's global prefix is appended.
   */
  readonly url: string;
  /**
   * An integer from 0 to 1000. A member with a higher priority starts an election earlier. Priority is never a reason
   * to deny a vote.
   *
   * With embedded Raft, the leader transfers leadership to a member with a higher priority once that member has been in
   * stable contact for `priorityTakeoverStableMs` (10 s).
   */
  readonly priority: number;
}

/** One member as listed in the group's current configuration. */
export interface GroupMember {
  readonly id: string;
  /** The base URL of the member's listener. */
  readonly url: string;
  readonly priority: number;
  /**
   * A `learner` receives the log but does not count towards a quorum. A `returning` member is a voter that has lost its
   * stored log and is catching up.
   */
  readonly kind: 'voter' | 'learner' | 'returning';
}
