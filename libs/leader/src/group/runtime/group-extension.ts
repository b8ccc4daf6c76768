import type { Measurements } from '../../wire/calls/measurements.js';
import type { ExtensionState } from '../replicated-log/applied-state.js';
import type { GroupReplica } from './group-replica.js';

/**
 * The handlers of `POST /leader/<name>`, by name. Each receives the parsed body, and returns the response. For a batch,
 * a handler returns one promise for each item, and the response lists each item's result or error.
 */
export type ExtensionCalls = Readonly<Record<string, (body: unknown) => unknown>>;

/** A call of a job's method that has neither settled nor timed out. */
export interface ActiveRun {
  readonly name: string;
  /** The time on the monotonic clock. */
  readonly startedAt: number;
}

/** The work that a handover to a better placed member must neither abandon nor interrupt. */
export interface Workload {
  readonly hasJobs: boolean;
  /** It is `unknown` until the leader has published its jobs, which a leader without jobs may never do. */
  readonly leaderJobs: Measurements['leaderJobs'];
  /** Oldest first. */
  readonly activeRuns: ReadonlySet<ActiveRun>;
}

/** A feature, such as jobs, that is built on a group. The replica calls it, and knows nothing else about it. */
export interface GroupExtension {
  readonly state: ExtensionState;
  readonly calls?: ExtensionCalls;
  readonly workload?: Workload;
  /** Called once, when the replica has been created. */
  attach?(replica: GroupReplica): void;
  /** Called when the replica's status has changed, and when it has applied entries. */
  update?(): void;
  /** The extension's shutdown step. It runs after leadership has been handed over, while the replica still runs. */
  finish?(): Promise<void>;
  /** Called after the replica has stopped. */
  close?(): Promise<void>;
}
