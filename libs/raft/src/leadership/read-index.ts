import { broadcastHeartbeats } from '../replication/heartbeat.js';
import type { RaftState } from '../state.js';
import type { Leadership } from '../state/leadership.js';

/** Queues a ReadIndex request (dissertation §6.4). Reads that arrive during a heartbeat round share the next round. */
export function readIndex(raft: RaftState, id: number): void {
  const { leadership } = raft;
  if (leadership === undefined || leadership.reads.size >= raft.options.maxPendingReads) {
    raft.out.resolveRead({ id, index: undefined, term: raft.term });
    return;
  }
  leadership.reads.add(id);
}

/**
 * Completes the heartbeat round that confirms leadership for pending reads, and starts the next one, if possible. A
 * response to a *later* request also confirms the earlier ones. A round therefore survives lost heartbeats, because the
 * next periodic heartbeat replaces them.
 */
export function advanceReads(raft: RaftState, leadership: Leadership): void {
  if (!leadership.committedInTerm) return;
  resolveConfirmedReads(raft, leadership);
  if (!leadership.reads.wantsRound) return;
  const firstRequestId = raft.nextRequestId();
  leadership.reads.beginRound({ index: raft.commitIndex, firstRequestId });
  // A leader that is the only voter needs no confirmation from other replicas.
  if (leadership.voters.length === 0) resolveConfirmedReads(raft, leadership);
  else broadcastHeartbeats(raft, leadership);
}

/**
 * Lets the periodic heartbeat that is about to be sent confirm the queued reads. On a slow link, they would otherwise
 * wait a whole round trip for the round in progress before their own began.
 */
export function attachReadsToHeartbeat(raft: RaftState, { committedInTerm, reads }: Leadership): void {
  if (committedInTerm && reads.hasWaiting)
    reads.beginRound({ index: raft.commitIndex, firstRequestId: raft.nextRequestId() });
}

function resolveConfirmedReads(raft: RaftState, leadership: Leadership): void {
  for (;;) {
    const confirmed = leadership.reads.takeConfirmed(leadership.quorumConfirmedRequest());
    if (confirmed === undefined) return;
    for (const id of confirmed.ids) raft.out.resolveRead({ id, index: confirmed.index, term: raft.term });
  }
}
