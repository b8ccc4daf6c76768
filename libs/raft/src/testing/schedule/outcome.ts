import type { TraceEvent } from '../../trace.js';
import type { FaultKind } from './fault.js';

/** The statistics of one simulated run. Times are virtual milliseconds. */
export interface ScheduleReport {
  readonly seed: number;
  /** A hash of the run. Runs of the same plan have the same hash. */
  readonly hash: string;
  readonly virtualMs: number;
  readonly eventsRun: number;
  readonly messages: number;
  /** The number of entries that any replica reported as committed. */
  readonly committed: number;
  /** The number of client operations that received a response. */
  readonly operations: number;
  /** The number of commands that their clients abandoned without learning the outcome. */
  readonly unknown: number;
  readonly reads: number;
  readonly highestTerm: number;
  /** The time from the end of the faults until all clients had finished and all replicas had converged. */
  readonly recoveryMs: number;
  readonly faults: Readonly<Partial<Record<FaultKind, number>>>;
  /** The number of trace events of each kind, across all replicas. */
  readonly events: Readonly<Partial<Record<TraceEvent['kind'], number>>>;
}

/** The violation with which a simulated run failed. */
export interface ScheduleFailure {
  /**
   * The name of the violated property, such as that of a checker, `Liveness` or `Linearizability`. If the core or the
   * user's code threw an error, it is the name of that error.
   */
  readonly property: string;
  readonly detail: string;
  readonly atMs: number;
}

/** The result of `runPlan`. */
export interface ScheduleOutcome {
  readonly report: ScheduleReport;
  readonly failure: ScheduleFailure | undefined;
  /** The events of the run, one per line. The list is empty unless the option `record` is set. */
  readonly sequence: readonly string[];
  readonly error: unknown;
}
