/** A numbered command of the test's state machine. A client proposes the next when the previous is acknowledged. */
export interface Step {
  readonly by: string;
  readonly number: number;
}

/** A member's state. It is equal on all members that have applied the same number of commands. */
export interface Ledger {
  readonly applied: number;
  /** A hash of all applied commands, in order. */
  readonly digest: string;
  /** The number of the last applied command, by client name. */
  readonly last: Readonly<Record<string, number>>;
  /** Descriptions of commands that were applied twice, or that follow an acknowledged command that is missing. */
  readonly faults: readonly string[];
}

/**
 * The client name under which the leader's scheduled job proposes commands. The job stops once a command of the client
 * named `closing` has been applied.
 */
export const jobName = 'job';
export const closing = 'closing';
