import type { NetworkConditions } from '@quorumkit/raft/internal/testing';

/**
 * The process that a fault targets: a name, `leader`, or `serving catalog` (`catalog in office` in older replay files).
 * `leader` is the order replica that leads when the fault is injected, or the first replica if none does.
 */
export type Victim = string;

/** One fault with all of its random choices already made. Times are virtual milliseconds. */
export type OrderFault =
  | { readonly kind: 'kill leader'; readonly downMs: number }
  | { readonly kind: 'kill replica'; readonly victim: Victim; readonly downMs: number }
  | { readonly kind: 'kill catalog'; readonly downMs: number }
  | { readonly kind: 'kill frontend'; readonly victim: Victim; readonly downMs: number }
  | { readonly kind: 'kill group'; readonly downMs: number }
  | { readonly kind: 'pause'; readonly victim: Victim; readonly forMs: number }
  | { readonly kind: 'cut'; readonly from: Victim; readonly to: Victim; readonly forMs: number }
  | { readonly kind: 'cut one way'; readonly from: Victim; readonly to: Victim; readonly forMs: number }
  /**
   * Refuses new connections from `from` to `to`, and resets the open ones. `replicas` means all other replicas. With
   * `isMutual`, the same applies in the other direction.
   */
  | {
      readonly kind: 'refuse';
      readonly from: Victim;
      readonly to: Victim;
      readonly isMutual: boolean;
      readonly forMs: number;
    }
  | { readonly kind: 'isolate'; readonly victim: Victim; readonly forMs: number }
  /** Loss, delay, repetition and reordering on every link, until the next change or the end. */
  | { readonly kind: 'bad links'; readonly conditions: NetworkConditions }
  /** Adds a lasting delay to the links of `victims`, or to all links between the store's processes. */
  | { readonly kind: 'slow links'; readonly victims?: readonly Victim[]; readonly roundTripMs: number }
  /** Each catalog needs this long for a read, until the end. */
  | { readonly kind: 'slow reads'; readonly readMs: number }
  /** The catalog responds to this share of the batches with the status, without selling them. */
  | { readonly kind: 'refuse batches'; readonly status: number; readonly share: number; readonly forMs: number }
  /** No message is lost, but many are duplicated and delayed. */
  | { readonly kind: 'echoes'; readonly conditions: NetworkConditions }
  /** Delivers an earlier request to the catalog again. `which`, from 0 to 1, selects among those sent so far. */
  | { readonly kind: 'old debits'; readonly which: number }
  /** Sets the wall clock to the true time plus `hours`. */
  | { readonly kind: 'clock jump'; readonly victim: Victim; readonly hours: number }
  /** Transfers leadership as a shutdown does. Without `to`, the best successor is chosen. */
  | { readonly kind: 'hand over'; readonly to?: string }
  /** Transfers the leadership of the catalog group, if there are several catalogs. */
  | { readonly kind: 'hand the catalog over'; readonly to?: string }
  | { readonly kind: 'slow disk'; readonly victim: Victim; readonly syncMs: number; readonly forMs: number }
  /** The next sync fails, which ends the process. With `isWritten`, the batch reaches the disk anyway. */
  | { readonly kind: 'sync error'; readonly victim: Victim; readonly isWritten: boolean; readonly downMs: number }
  | { readonly kind: 'disk full'; readonly victim: Victim; readonly forMs: number }
  /** Replaces a replica's disk by an empty one, unless the group could not survive that. */
  | { readonly kind: 'lost store'; readonly victim: Victim; readonly downMs: number }
  /** Requests a membership change from the current leader. If the leader rejects it, the simulation goes on. */
  | { readonly kind: 'add learner'; readonly member: string }
  | { readonly kind: 'promote'; readonly member: string }
  | { readonly kind: 'demote'; readonly member: string }
  | { readonly kind: 'remove'; readonly member: string };

export type OrderFaultKind = OrderFault['kind'];

export type MembershipFaultKind = 'add learner' | 'promote' | 'demote' | 'remove';

export interface TimedOrderFault {
  /** The time since the shoppers started. */
  readonly atMs: number;
  readonly fault: OrderFault;
}

export function describeOrderFault({ atMs, fault }: TimedOrderFault): string {
  const { kind, ...about } = fault;
  const details = Object.entries(about).map(([name, value]) => `${name} ${JSON.stringify(value)}`);
  return `${atMs.toFixed(1).padStart(9)} ms  ${kind}  ${details.join(', ')}`.trimEnd();
}
