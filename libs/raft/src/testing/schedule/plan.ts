import type { RaftOptions } from '../../options.js';
import type { NetworkConditions } from '../simulated-network.js';
import type { ClientBehavior } from '../workload/simulated-client.js';
import type { TimedFault } from './fault.js';

/**
 * The complete description of one simulated run (a schedule), as plain data that can be saved as JSON. Running the same
 * plan with the same workload produces the same run.
 */
export interface SchedulePlan {
  /**
   * The seed for the random choices during the run: network delays, disk latencies, timeouts and the clients'
   * operations.
   */
  readonly seed: number;
  readonly group: GroupPlan;
  readonly clients: ClientBehavior & {
    readonly count: number;
    /** Proposals that reach a process within this time, in virtual ms, are passed to the core in one input. */
    readonly gatherMs: number;
  };
  /** The duration of the phase with faults and client load, in virtual ms. */
  readonly faultsMs: number;
  /** The time within which the group must recover after the faults end, in virtual ms. */
  readonly recoveryMs: number;
  /** The faults to inject, ordered by time. */
  readonly faults: readonly TimedFault[];
  /**
   * An optional permanent failure after the recovery. The largest possible minority of the voters fails, with or
   * without the leader. The remaining voters must commit a command within `recoveryMs`.
   */
  readonly outage?: { readonly fault: 'kill' | 'partition'; readonly includesLeader: boolean };
}

/** The part of a plan that describes the simulated group. */
export interface GroupPlan {
  /** The priorities of the initial voters, one per replica. */
  readonly priorities: readonly number[];
  /**
   * The number of additional replicas that can be added to the group. They are numbered after the initial voters. The
   * default is 0.
   */
  readonly spares?: number;
  readonly noticesGoneProcesses: boolean;
  /** The conditions of all links when no fault is active. */
  readonly network: NetworkConditions;
  /** The number of entries between two snapshots of a replica. The value 0 disables snapshots. */
  readonly snapshotEvery: number;
  readonly raft: Partial<Omit<RaftOptions, 'id' | 'voters' | 'seed'>>;
}
