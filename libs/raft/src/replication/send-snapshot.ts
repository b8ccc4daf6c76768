import type { LogIndex, ReplicaId } from '../ids.js';
import { invariant } from '../invariant.js';
import type { SnapshotResponse } from '../message.js';
import { adoptReportedTerm } from '../roles.js';
import type { RaftState } from '../state.js';
import type { Follower } from '../state/follower.js';
import { outgoing } from '../state/outgoing-snapshot.js';
import { recordStore } from './record-store.js';

/** Starts sending a snapshot to a follower whose next entry has been compacted (Raft §7). */
export function startSnapshot(raft: RaftState, follower: Follower): void {
  const { snapshot } = raft.log;
  invariant(
    snapshot !== undefined,
    () => `entry ${follower.nextIndex} may only be missing from the log if a snapshot covers it`,
  );
  follower.state = 'snapshot';
  follower.stopWaiting();
  follower.outgoingSnapshot = outgoing(snapshot);
  raft.trace({ kind: 'snapshotSent', peer: follower.peer, index: snapshot.index });
}

export function sendSnapshotChunk(raft: RaftState, follower: Follower): void {
  const sending = follower.outgoingSnapshot;
  if (sending === undefined) return;
  const { snapshot, checksum, offset } = sending;
  const requestId = raft.nextRequestId();
  const { matchIndex } = follower;
  follower.requestSent({
    requestId,
    sentAt: raft.now,
    prevIndex: matchIndex,
    lastIndex: matchIndex,
    followsMatch: false,
  });
  raft.send(follower.peer, {
    kind: 'snapshotRequest',
    requestId,
    term: raft.term,
    snapshotIndex: snapshot.index,
    snapshotTerm: snapshot.term,
    offset,
    totalBytes: snapshot.data.byteLength,
    checksum,
    chunk: snapshot.data.subarray(offset, offset + raft.options.snapshotChunkBytes),
    configuration: snapshot.configuration,
  });
}

export function receiveSnapshotResponse(raft: RaftState, from: ReplicaId, response: SnapshotResponse): void {
  if (response.term > raft.term) return adoptReportedTerm(raft, from, response.term);
  const follower = response.term === raft.term ? raft.leadership?.followerOf(from) : undefined;
  if (
    follower?.outgoingSnapshot === undefined ||
    follower.mayBeReplaced(response) ||
    follower.takeInflight(response.requestId, raft.now) === undefined
  ) {
    raft.drop(from, response, 'no snapshot chunk is waiting for this response');
    return;
  }
  recordStore(raft, follower, response);
  // `recordStore` clears `outgoingSnapshot` if the response shows that the follower has replaced its log store. The
  // leader then first probes which entries the new store needs.
  const sending = follower.outgoingSnapshot;
  if (sending === undefined) return;
  if (response.nextOffset < sending.snapshot.data.byteLength) {
    // Continue at the offset that the follower reports. It is further ahead normally, further back after a lost chunk,
    // or 0 after a checksum mismatch.
    sending.offset = response.nextOffset;
    return;
  }
  follower.outgoingSnapshot = undefined;
  follower.state = 'probe';
  follower.nextIndex = Math.max(follower.nextIndex, sending.snapshot.index + 1) as LogIndex;
  follower.matched(sending.snapshot.index, raft.now);
}
