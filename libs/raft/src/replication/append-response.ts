import type { LogIndex, ReplicaId, Term } from '../ids.js';
import { invariant } from '../invariant.js';
import type { AppendResponse } from '../message.js';
import { adoptReportedTerm } from '../roles.js';
import type { RaftState } from '../state.js';
import type { Follower, InflightRequest } from '../state/follower.js';
import { recordStore } from './record-store.js';

/** Handles an AppendEntries response on the leader (Raft §5.3). */
export function receiveAppend(raft: RaftState, from: ReplicaId, response: AppendResponse): void {
  if (response.term > raft.term) return adoptReportedTerm(raft, from, response.term);
  const follower = response.term === raft.term ? raft.leadership?.followerOf(from) : undefined;
  if (follower === undefined) {
    raft.drop(from, response, `it belongs to the leadership of term ${response.term}`);
    return;
  }
  if (follower.mayBeReplaced(response)) {
    raft.drop(from, response, 'the responding store may have been replaced by another one');
    return;
  }
  const request = follower.takeInflight(response.requestId, raft.now);
  const isKnownStore = recordStore(raft, follower, response);
  if (response.matchIndex !== undefined) {
    invariant(
      response.matchIndex <= raft.log.lastIndex,
      () => `${from} cannot match entry ${response.matchIndex} of a log that ends at ${raft.log.lastIndex}`,
    );
    // The response's `matchIndex` counts even if its request has timed out, because a follower never removes matched
    // entries within a term.
    follower.matched(response.matchIndex, raft.now);
  } else if (request === undefined || response.conflict === undefined) {
    raft.drop(from, response, 'no append is waiting for this response');
  } else {
    resolveConflict(raft, follower, { request, conflict: response.conflict, isKnownStore });
  }
}

interface Conflict {
  readonly request: InflightRequest;
  /**
   * False if the response has a new `storeId`, which means that the follower has lost its log store. The follower is
   * then expected to lack entries that it acknowledged, and the new id already reveals the loss.
   */
  readonly isKnownStore: boolean;
  readonly conflict: NonNullable<AppendResponse['conflict']>;
}

function resolveConflict(raft: RaftState, follower: Follower, { request, conflict, isKnownStore }: Conflict): void {
  if (request.followsMatch && isKnownStore) {
    raft.trace({
      kind: 'followerRegressed',
      peer: follower.peer,
      matchIndex: follower.matchIndex,
      conflictIndex: conflict.index,
    });
    follower.lostItsLog();
  }
  const hasEarlierInFlight = follower.inflight.some((other) => other.requestId < request.requestId);
  if (hasEarlierInFlight && follower.state === 'replicate') {
    // The rejected request overtook an earlier AppendEntries request, because they used different connections. Resend
    // it after the response to the earlier request has arrived.
    follower.nextIndex = Math.min(follower.nextIndex, request.prevIndex + 1) as LogIndex;
    follower.isPaused = true;
  } else {
    follower.probeAt(nextIndexAfter(raft, { request, conflict }));
  }
}

/**
 * Returns the index at which to probe after a conflict (Raft §5.3, last paragraph). If the follower's entry has a newer
 * term than the leader's entry at that index, the logs conflict back to the start of that term. If it has an older
 * term, the logs may match up to the leader's last entry of that term.
 */
function nextIndexAfter(raft: RaftState, { request, conflict }: Pick<Conflict, 'request' | 'conflict'>): number {
  const { log } = raft;
  const ownTerm = log.termAt(request.prevIndex);
  if (conflict.term === undefined || ownTerm === undefined || conflict.term > ownTerm) {
    return Math.min(conflict.index, request.prevIndex);
  }
  const lastOfTerm = log.firstIndexFromTerm((conflict.term + 1) as Term) - 1;
  const isHere = log.termAt(lastOfTerm) === conflict.term;
  return Math.min(isHere ? lastOfTerm + 1 : conflict.index, request.prevIndex);
}
