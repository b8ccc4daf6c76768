import type { InboxRow } from '../../log-store/inbox.js';
import { parseJsonFields } from '../../primitives/parse-json.js';
import { calendarOf } from '../calendar/schedule.js';
import type { JobRequest } from '../core/job-request.js';
import { requestIn } from './request-batch.js';

const soonMs = 5000;

export interface InboxRequest {
  readonly position: number;
  readonly request: JobRequest;
  /** When the call was made, by the caller's wall clock. */
  readonly calledAt: number;
  /** Whether the call had no `transaction`, so that its caller may expect the next read to show it. */
  readonly isPlain: boolean;
}

export function encodeInboxRecord(request: JobRequest, calledAt: number, { isPlain = false } = {}): Uint8Array {
  const caller = { ...request.caller, isInTransaction: true };
  return Buffer.from(JSON.stringify({ calledAt, isPlain: isPlain || undefined, request: { ...request, caller } }));
}

export function decodeInboxRow({ position, record }: InboxRow): InboxRequest {
  const { request, calledAt, isPlain } = parseJsonFields(Buffer.from(record).toString());
  return { position, request: requestIn(request), calledAt: Number(calledAt) || 0, isPlain: isPlain === true };
}

/** Returns a text that occurs in every record whose order relative to this request matters. */
export function conflictTextOf({ job, id }: JobRequest): string {
  return id === undefined ? `"job":${JSON.stringify(job)}` : `"id":${JSON.stringify(id)}`;
}

/** Whether a valid request creates a run that is due within a few seconds. */
export function isDueSoon(request: JobRequest, now: number): boolean {
  if (request.kind !== 'schedule') return false;
  const { schedule } = request;
  return (schedule.kind === 'once' ? schedule.at : calendarOf(schedule, now).next(now)) <= now + soonMs;
}
