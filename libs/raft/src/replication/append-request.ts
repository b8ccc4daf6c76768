import type { Entry } from '../entry.js';
import type { LogIndex, ReplicaId } from '../ids.js';
import type { AppendRequest, AppendResponse } from '../message.js';
import { followLeader } from '../roles.js';
import type { RaftState } from '../state.js';

type Conflict = NonNullable<AppendResponse['conflict']>;

/** Handles an AppendEntries request on the receiver (Raft §5.3 and figure 2). */
export function handleAppend(raft: RaftState, from: ReplicaId, request: AppendRequest): void {
  if (request.term < raft.term) {
    respond(raft, from, request, {});
    return;
  }
  if (!isContiguous(request)) {
    raft.drop(from, request, `its entries are not contiguous after position ${request.prevLogIndex}`);
    return;
  }
  followLeader(raft, from, request.term);
  const conflict = findConflict(raft, request);
  if (conflict !== undefined) {
    respond(raft, from, request, { conflict });
    return;
  }
  acceptEntries(raft, request.entries);
  const matchIndex = (request.prevLogIndex + request.entries.length) as LogIndex;
  // Commit only up to the last entry that this request verified. Later entries may come from another leader and be
  // about to be truncated.
  raft.commitThrough(Math.min(request.commitIndex, matchIndex) as LogIndex);
  respond(raft, from, request, { matchIndex });
}

/**
 * Performs the consistency check. The entry before the new ones must match the leader's, or the log would have a gap or
 * mix two histories.
 */
function findConflict(raft: RaftState, request: AppendRequest): Conflict | undefined {
  const { log } = raft;
  // Compacted positions are committed, and committed entries are the same on the leader (Leader Completeness).
  if (request.prevLogIndex < log.firstIndex - 1) return undefined;
  const ownTerm = log.termAt(request.prevLogIndex);
  if (ownTerm === undefined) return { index: (log.lastIndex + 1) as LogIndex, term: undefined };
  if (ownTerm === request.prevLogTerm) return undefined;
  // Report the first index of the conflicting term, so that the leader skips the whole term instead of probing each
  // entry.
  const firstOfTerm = Math.max(log.firstIndexFromTerm(ownTerm), raft.commitIndex + 1) as LogIndex;
  return { index: firstOfTerm, term: ownTerm };
}

/**
 * Appends the new entries, and truncates the log only at an actual conflict. A request that arrives after a later one
 * carries entries that the log already has. Truncating after them would remove entries that this replica has
 * acknowledged.
 */
function acceptEntries(raft: RaftState, entries: readonly Entry[]): void {
  let known = 0;
  for (const entry of entries) {
    if (entry.index >= raft.log.firstIndex && raft.log.termAt(entry.index) !== entry.term) break;
    known += 1;
  }
  const first = entries[known];
  if (first === undefined) return;
  if (first.index <= raft.log.lastIndex) raft.truncateLog(first.index);
  raft.appendEntries(known === 0 ? entries : entries.slice(known));
}

function respond(
  raft: RaftState,
  from: ReplicaId,
  request: AppendRequest,
  outcome: Pick<Partial<AppendResponse>, 'matchIndex' | 'conflict'>,
): void {
  const { matchIndex, conflict } = outcome;
  const response: AppendResponse = {
    kind: 'appendResponse',
    requestId: request.requestId,
    term: raft.term,
    matchIndex,
    conflict,
  };
  // Only a successful response acknowledges entries. A conflict can be reported without waiting for the disk.
  if (conflict === undefined)
    raft.send(from, response, matchIndex === undefined ? 0 : raft.durability.sequenceFor(matchIndex));
  else raft.sendImmediately(from, response);
}

function isContiguous(request: AppendRequest): boolean {
  let index: number = request.prevLogIndex;
  let term: number = request.prevLogTerm;
  for (const entry of request.entries) {
    index += 1;
    if (entry.index !== index || entry.term < term || entry.term > request.term) return false;
    term = entry.term;
  }
  return true;
}
