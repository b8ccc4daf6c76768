import type { RequestPosition } from '../core/job-record.js';
import type { JobReceipt, JobRequest } from '../core/job-request.js';
import { jobRequestProblem } from '../request-rules.js';

/** The limits of a batch. It must fit into one log entry, and into the body limit of an application's JSON parser. */
export const batchRequestsMax = 64;
const batchCharactersMax = 24_000;
/** The estimated size of a request's field names, schedule and trace headers, in characters. */
const charactersPerRequest = 200;

/** A batch of requests to run or schedule jobs, as stored in one entry of the `RequestLog`. */
export interface StoredBatch extends RequestPosition {
  /** The unique id of this batch's log entry. The caller uses it to find the results of its requests. */
  readonly id: string;
  readonly requests: readonly JobRequest[];
  /** When the batch was stored, by the caller's wall clock. Its requests take effect as of this time. */
  readonly storedAt: number;
}

/**
 * The outcome of delivering one job request. A `receipt` means that later requests can no longer overtake this one,
 * even if the promise has not resolved yet.
 */
export type Delivery = { readonly receipt: Promise<JobReceipt> } | { readonly error: unknown };

/** Unreadable data becomes an invalid request, which the leader rejects instead of crashing. */
export function requestIn(stored: unknown): JobRequest {
  return (typeof (stored as Partial<JobRequest> | undefined)?.job === 'string' ? stored : { job: '' }) as JobRequest;
}

/** Returns why a stored request cannot be applied, for example because a later release has stored it. */
export function storedRequestProblem(request: JobRequest): string | undefined {
  // Skip validating the schedule's timing: if this Node.js version cannot evaluate it, a later leader's may.
  const isSchedule = request.kind === 'schedule' && typeof request.schedule?.kind === 'string';
  return jobRequestProblem(isSchedule ? { ...request, schedule: { kind: 'once', at: 1 } } : request);
}

/**
 * Returns how many requests from the start of the list fit into one log entry, with the same effect as processing them
 * one by one. A request about one of a job's schedules depends on the job's own state, so it never shares a batch with
 * a request about the job itself.
 */
export function batchLength(requests: Iterable<JobRequest>): number {
  const isForSchedules = new Map<string, boolean>();
  let length = 0;
  let characters = 0;
  for (const request of requests) {
    const { job, id } = request;
    const data = request.kind === 'schedule' ? request.data : undefined;
    characters += charactersPerRequest + job.length + (id?.length ?? 0) + (data?.length ?? 0);
    const isFull = length === batchRequestsMax || (length > 0 && characters > batchCharactersMax);
    if (isFull || isForSchedules.get(job) === (id === undefined)) break;
    isForSchedules.set(job, id !== undefined);
    length++;
  }
  return length;
}
