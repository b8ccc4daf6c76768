import type { RequestPosition } from '../core/job-record.js';
import type { JobRequest } from '../core/job-request.js';

/** The limits of a batch. It must fit into one log entry, and into the body limit of an application's JSON parser. */
export const batchRequestsMax = 64;
const batchCharactersMax = 24_000;
/** The estimated size of a request's field names, schedule and trace headers, in characters. */
const charactersPerRequest = 200;

/** A batch of job requests, as stored at one position (slot) of the `RequestLog`. */
export interface StoredBatch extends RequestPosition {
  /** The slot's id, by which the caller finds its results. */
  readonly id: string;
  readonly requests: readonly JobRequest[];
  /** When the batch was stored, by the caller's wall clock. It only determines whether a rejection is logged. */
  readonly storedAt: number;
}

/**
 * Returns how many requests from the start of the list a leader can decide in one entry, with the same effect as
 * deciding them one after the other. The decision about a schedule reads its handler's record, so a batch never has
 * requests for both a handler and its schedules.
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
