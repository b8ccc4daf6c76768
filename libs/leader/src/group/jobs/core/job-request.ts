import type { JobDraft } from './job-draft.js';
import type { JobLedger } from './job-ledger.js';
import type { StoredRow } from './job-record.js';

/** Each change of a job carries all its open rows. */
const openRowsMax = 16;

/** Each may be repeated when its answer was lost. */
export type JobRequest =
  | { readonly kind: 'run'; readonly job: string; readonly key: string; readonly trace?: StoredRow['trace'] }
  | { readonly kind: 'pause' | 'resume'; readonly job: string };

export type JobAnswer =
  | { readonly kind: 'recorded'; readonly dueAt: number; readonly replayed: boolean }
  | { readonly kind: 'refused'; readonly why: 'unknown' | 'paused' | 'tooManyWaiting' | 'notLeader' }
  /** The term ended while the request's entry was on its way. */
  | { readonly kind: 'indeterminate' };

/** What a leader answers to a request that it has recorded. */
export interface JobReceipt {
  /** The request is at or before this index. */
  readonly index: number;
  readonly dueAt: number;
  readonly replayed: boolean;
}

/** The answer holds once the draft is applied. */
export function decideRequest(draft: JobDraft, request: JobRequest, ledger: JobLedger): JobAnswer {
  const { now, state } = draft;
  if (request.kind === 'run') {
    const { key, trace } = request;
    const dueAt = ledger.dueAtOf(request) ?? [...state.open, ...draft.rows].find((row) => row.key === key)?.dueAt;
    if (dueAt !== undefined) return { kind: 'recorded', dueAt, replayed: true };
    if (state.absentSince !== undefined) return { kind: 'refused', why: 'unknown' };
    if (state.paused) return { kind: 'refused', why: 'paused' };
    if (state.open.length >= openRowsMax) return { kind: 'refused', why: 'tooManyWaiting' };
    draft.enqueue({ dueAt: now, key, trace });
  } else {
    if (state.paused) draft.miss(now, 'paused');
    draft.set({ paused: request.kind === 'pause' });
    if (request.kind === 'pause') draft.endWaiting(() => true);
  }
  return { kind: 'recorded', dueAt: now, replayed: false };
}
