/** The ledger's command. A client proposes its next numbered step when the previous one is acknowledged. */
export interface Step {
  readonly by: string;
  readonly number: number;
}

/** A member's state. It is equal on all members that have applied the same number of commands. */
export interface Ledger {
  readonly applied: number;
  /** A hash of all applied steps, in order. */
  readonly digest: string;
  /** The number of the last step, by client name. */
  readonly last: Readonly<Record<string, number>>;
  /** Descriptions of steps that were applied twice, or that follow an acknowledged step that is missing. */
  readonly faults: readonly string[];
}

/**
 * The client name under which the leader's job proposes steps. The job stops once a step of the client named `closing`
 * has been applied.
 */
export const jobName = 'job';
export const closing = 'closing';
