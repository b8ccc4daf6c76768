import type { JobRow } from '@quorumkit/leader';

export interface MemberSetup {
  readonly nodeId: string;
  readonly members: readonly { readonly id: string; readonly url: string }[];
  readonly dataDir: string;
  /** The URL of the PostgreSQL or etcd server that stores the log, or undefined for embedded Raft. */
  readonly server: string | undefined;
  readonly group: string;
  /** The number of jobs. With 1, the job is due every second. With more, each is due once a minute. */
  readonly jobCount: number;
  readonly clockAheadMs: number;
  /** Runs a named workload from `job-workloads.ts` instead of the jobs that `jobCount` would create. */
  readonly workload?: 'deployments' | 'schedules' | 'cache';
  readonly leaseMs?: number;
  /** The file to which the workload `deployments` appends a `CallEvent` per line. */
  readonly callLog?: string;
}

export interface Call {
  readonly dueAt: number;
  readonly attempt: number;
  readonly at: number;
}

export interface CallEvent extends Call {
  readonly job: string;
  readonly pid: number;
  readonly event: 'start' | 'end';
}

export interface MemberRequests {
  status(): { readonly serving: boolean; readonly isReady: boolean; readonly term: number };
  history(): Promise<readonly JobRow[]>;
  /** Returns the recorded runs of every job and schedule. */
  histories(): Promise<readonly (JobRow & { readonly job: string })[]>;
  /** Creates `count` job schedules that are each due once a minute. Resolves to how long creating them took. */
  addMinutely(count: number): Promise<number>;
  addEverySecond(count: number): Promise<number>;
  addYearly(count: number): Promise<number>;
  pauseAll(): Promise<void>;
  usage(): { readonly cpuMs: number; readonly runs: number };
  listMs(): Promise<number>;
  /** Makes a write through the cache. Resolves to how long that took. */
  mutateMs(): Promise<number>;
  setClock(aheadMs: number): void;
  /**
   * Waits until no job is due or running. Resolves to the time since the member's election and its longest event loop
   * delay, or to undefined if the member was deposed.
   */
  settle(): Promise<{ readonly servedMs: number; readonly stallMs: number } | undefined>;
  weigh(): { readonly heapBytes: number; readonly snapshotBytes: number; readonly snapshotMs: number };
}

export type Question = readonly [name: keyof MemberRequests, argument: number];
export type MemberMessage = { readonly call: Call } | { readonly result: unknown };
