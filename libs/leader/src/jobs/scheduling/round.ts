import type { DecidingLeader, JobDecision } from '../core/decide-job.js';
import type { AppliedRequests, JobState, JobsEntry } from '../core/job-record.js';
import type { JobResponse, TimedRequest } from '../core/job-request.js';
import type { Take } from '../requests/inbox-queue.js';
import type { ReadMark } from './request-barrier.js';

/** Job requests from the `RequestLog` or from its inbox whose effects go into a single log entry. */
export interface StoredRequests {
  readonly requests: readonly TimedRequest[];
  /** Set if these are the last of the requests that were stored before that mark. */
  readonly completes?: ReadMark | undefined;
  /** Set for requests from the inbox. */
  readonly take?: Take;
  /** Returns what to record in the log entry: these job requests' position in the request log, and the responses. */
  receipt?(responses: readonly JobResponse[]): AppliedRequests;
  applied(responses: readonly JobResponse[]): void;
  /** Called instead of `applied` if another process has moved one of the rows into the log. */
  gone?(): void;
}

/** The entry that is being appended. */
export interface PendingEntry {
  readonly entry: JobsEntry;
  readonly decided: readonly Decided[];
  readonly stored: StoredRequests | undefined;
  readonly responses: readonly JobResponse[];
}

export interface PendingRequest {
  readonly request: TimedRequest;
  readonly respond: (response: JobResponse) => void;
}

export type Decided = JobDecision & { readonly name: string; readonly pendingRequests: readonly PendingRequest[] };

/** The job changes that are being collected for one log entry. */
export interface Round {
  readonly leader: DecidingLeader;
  /**
   * The job handlers that had a queued request when the scheduler began to build this log entry. No run of these
   * handlers starts in this entry, because the request may be to pause the handler.
   */
  readonly held: ReadonlySet<string>;
  readonly take: Take | undefined;
  readonly decided: Decided[];
  /** The new states of the records that have changed. */
  readonly states: Map<string, JobState | null>;
  bytes: number;
}

export function responsesTo(
  pendingRequests: readonly PendingRequest[],
  decided: readonly Decided[],
): readonly JobResponse[] {
  if (pendingRequests.length === 0) return [];
  const responses = new Map(
    decided.flatMap((each) => each.pendingRequests.map((one, offset) => [one, each.responses[offset]])),
  );
  return pendingRequests.map((one) => responses.get(one) as JobResponse);
}
