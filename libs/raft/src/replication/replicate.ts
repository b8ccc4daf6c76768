import type { LogIndex } from '../ids.js';
import { invariant } from '../invariant.js';
import type { RaftState } from '../state.js';
import type { Follower } from '../state/follower.js';
import type { Leadership } from '../state/leadership.js';
import { sendSnapshotChunk, startSnapshot } from './send-snapshot.js';

/**
 * Sends each follower the entries or snapshot chunk that it can receive now. It runs once at the end of a step, so that
 * the entries of one step form one batch.
 */
export function replicate(raft: RaftState, leadership: Leadership): void {
  for (const follower of leadership.followers) replicateTo(raft, follower);
}

function replicateTo(raft: RaftState, follower: Follower): void {
  while (mayAppend(raft, follower)) sendAppend(raft, follower);
  if (follower.state !== 'snapshot' && follower.nextIndex < raft.log.firstIndex) startSnapshot(raft, follower);
  if (follower.state === 'snapshot' && follower.inflight.length === 0) sendSnapshotChunk(raft, follower);
}

function mayAppend(raft: RaftState, follower: Follower): boolean {
  const { firstIndex, lastIndex } = raft.log;
  if (follower.nextIndex < firstIndex) return false;
  switch (follower.state) {
    case 'probe':
      // Send a request even if there are no new entries. A follower leaves the `probe` state only after a successful
      // response, and it is not offered leadership until then.
      return follower.inflight.length === 0;
    case 'replicate':
      return (
        (follower.nextIndex <= lastIndex || needsProbe(follower)) &&
        follower.inflight.length < raft.options.maxInflightBatches &&
        !follower.isPaused
      );
    case 'snapshot':
      return false;
  }
}

/**
 * Returns whether a follower that has reconnected needs an empty request to verify its log. Otherwise, a disk that was
 * rolled back while the process was down would go unnoticed until the next write.
 */
function needsProbe({ needsCheckAfterReconnect, inflight }: Follower): boolean {
  return needsCheckAfterReconnect && inflight.length === 0;
}

function sendAppend(raft: RaftState, follower: Follower): void {
  const { log, options } = raft;
  const entries = log.batch(follower.nextIndex, { entries: options.maxBatchEntries, bytes: options.maxBatchBytes });
  const prevLogIndex = (follower.nextIndex - 1) as LogIndex;
  const prevLogTerm = log.termAt(prevLogIndex);
  invariant(
    prevLogTerm !== undefined,
    () => `the entry before ${follower.nextIndex} must be known to send what follows it`,
  );
  const requestId = raft.nextRequestId();
  const lastIndex = (prevLogIndex + entries.length) as LogIndex;
  follower.requestSent({
    requestId,
    sentAt: raft.now,
    prevIndex: prevLogIndex,
    lastIndex,
    followsMatch: prevLogIndex <= follower.matchIndex,
  });
  if (follower.state === 'replicate') follower.nextIndex = (lastIndex + 1) as LogIndex;
  follower.commitSent = Math.max(follower.commitSent, Math.min(raft.commitIndex, lastIndex));
  raft.send(follower.peer, {
    kind: 'appendRequest',
    requestId,
    term: raft.term,
    prevLogIndex,
    prevLogTerm,
    entries,
    commitIndex: raft.commitIndex,
  });
}

/**
 * Treats requests whose responses are overdue as lost. The driver does not report lost requests, so they are detected
 * by timeout.
 */
export function retransmitLost(raft: RaftState, leadership: Leadership): void {
  for (const follower of leadership.followers) {
    if (raft.now >= follower.retransmitAt(raft.options.retransmitAfterMs)) follower.timeOutInflight();
  }
}
