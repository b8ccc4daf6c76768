import type { GroupReplica } from '../../group/runtime/group-replica.js';
import type { MemberOptions } from '../../primitives/member.js';
import type { ExpectedJobs } from '../core/expected-jobs.js';
import type { JobLedger } from '../core/job-ledger.js';
import type { JobReceipt, JobRequest } from '../core/job-request.js';
import type { Delivery } from './request-batch.js';
import type { RequestSource } from './request-feed.js';
import type { RequestInbox } from './request-inbox.js';

export interface DeliveryHints {
  /** Whether the callers need not wait for the leader's result. See `CertainSchedules`. */
  readonly areCertain: boolean;
  /** Whether the limit on schedules is near, so that a result depends on the earlier requests for all schedules. */
  readonly isNearLimit: boolean;
}

/** Carries job requests to the leader: `RequestLog` on PostgreSQL and etcd, and `DirectRequests` with embedded Raft. */
export interface RequestChannel {
  /** The stored requests, if the leader must read them from this channel. */
  readonly stored?: RequestSource;
  /** Only a channel on PostgreSQL has it. */
  readonly inbox?: RequestInbox | undefined;
  /** Why this process may send no request, however long it waits. */
  readonly refusal?: Error | undefined;
  deliver(requests: readonly JobRequest[], deadline: number, hints: DeliveryHints): Promise<readonly Delivery[]>;
  /** Waits briefly until this process has applied the requests that were stored before the call. False if time ran out. */
  settle?(): Promise<boolean>;
  /** Returns the records of these requests' jobs as they will be after every request that was delivered earlier. */
  expectedJobs(deadline: number, requests: readonly JobRequest[]): Promise<ExpectedJobs>;
  /** Queries a log index that covers every write that was acknowledged before the call. */
  readIndex(leader: MemberOptions, timeoutMs: number): Promise<number>;
  /** Queries how many stored requests no leader has applied yet. */
  waitingCount?(): Promise<number>;
  ledgerChanged?(): void;
  close(): Promise<void>;
}

export interface RequestChannelPorts {
  readonly replica: GroupReplica;
  readonly ledger: JobLedger;
  /** Handles a request locally. It is called when this process is the leader. */
  take(request: JobRequest, timeoutMs: number): Promise<JobReceipt>;
  warn(text: string): void;
}
