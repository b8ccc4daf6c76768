import type { Entry } from '../entry.js';
import { toLogIndex, toReplicaId, toTerm } from '../ids.js';
import type { Input } from '../input.js';
import type { AppendRequest, AppendResponse, Message } from '../message.js';

/** Identifies a request. A response repeats both values. */
interface Request {
  readonly requestId: number;
  readonly term: number;
}

export function messageFrom(from: string, message: Message): Input {
  return { kind: 'message', from: toReplicaId(from), message };
}

/** Creates an AppendEntries request. By default, its entries start the log, and nothing is committed. */
export function appendRequest(
  { requestId, term }: Request,
  entries: readonly Entry[],
  [prevIndex, prevTerm]: readonly [index: number, term: number] = [0, 0],
  commitIndex = 0,
): AppendRequest {
  return {
    kind: 'appendRequest',
    requestId,
    term: toTerm(term),
    prevLogIndex: toLogIndex(prevIndex),
    prevLogTerm: toTerm(prevTerm),
    entries,
    commitIndex: toLogIndex(commitIndex),
  };
}

export function appendSuccess({ requestId, term }: Request, matchIndex: number): AppendResponse {
  return {
    kind: 'appendResponse',
    requestId,
    term: toTerm(term),
    matchIndex: toLogIndex(matchIndex),
    conflict: undefined,
  };
}

export function appendConflict(
  { requestId, term }: Request,
  at: { readonly index: number; readonly term?: number },
): AppendResponse {
  const conflict = { index: toLogIndex(at.index), term: at.term === undefined ? undefined : toTerm(at.term) };
  return { kind: 'appendResponse', requestId, term: toTerm(term), matchIndex: undefined, conflict };
}
